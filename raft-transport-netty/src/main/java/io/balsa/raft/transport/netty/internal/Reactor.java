package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Opens and accepts the connections of a transport or client. One thread reads and writes all of
 * them. The state of a connection needs no locks, because only this thread changes it.
 */
public final class Reactor extends TransportThread {
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(TransportLimits.LOW_WATER, TransportLimits.HIGH_WATER);

  /**
   * Reads up to 64 KiB from a connection before it is the turn of the others. A process that has
   * just started decrypts slowly, so 16 reads, the default, would delay handshakes and heartbeats.
   */
  private static final RecvByteBufAllocator ONE_READ =
      new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1);

  private static final BackgroundLogger LOG = new BackgroundLogger(Reactor.class);

  /** The random bits of a process number. The bits above them are its start time. */
  static final int RANDOM_BITS = 20;

  private static final int MAX_CAUSES = 8;

  private final TransportLimits limits;
  private final Security security;
  private final NameLookup names;
  private final RandomGenerator random;
  private final AtomicLong queuedBytes = new AtomicLong();
  private final Authorizations authorizations;
  final RecentProblems problems = new RecentProblems(System::nanoTime);
  private final long process = newProcess();
  private boolean hasLoggedBug;

  public Reactor(
      String name,
      TransportLimits limits,
      Security security,
      NameLookup.Resolver resolver,
      RandomGenerator random) {
    super(name);
    this.limits = limits;
    this.security = security;
    this.random = random;
    this.names = new NameLookup(resolver, "balsa-names-" + name);
    this.authorizations =
        new Authorizations(this, security, limits.authorizerTimeout(), "balsa-authorizer-" + name);
    security.start(this::execute, check -> repeat(check, limits.keyCheck()));
  }

  /**
   * Starts the thread of a client.
   *
   * @param tls the keys, or null for a client without TLS
   * @throws IOException if the keys cannot be loaded
   */
  public static Reactor ofClient(@Nullable Tls tls) throws IOException {
    Security security = tls == null ? Security.none() : Security.tlsOfClient(tls, LOG);
    RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
    return new Reactor(
        "client", TransportLimits.DEFAULT, security, InetAddress::getAllByName, random);
  }

  /**
   * Ends the event loop if the JVM has caused the failure of a connection. Any other failure ends
   * only the connection, because a stranger may have caused it.
   */
  void endIfFatal(Throwable failure) {
    Throwable cause = failure; // Netty and TLS wrap errors in the same exceptions as bad input
    for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError || cause instanceof LinkageError) {
        fail(cause);
        return;
      }
    }
    if (!(failure instanceof IOException || failure instanceof DecoderException) && !hasLoggedBug) {
      hasLoggedBug = true;
      LOG.error("unexpected error of a connection", failure);
    }
  }

  public TransportLimits limits() {
    return limits;
  }

  public Security security() {
    return security;
  }

  public NameLookup names() {
    return names;
  }

  public RandomGenerator random() {
    return random;
  }

  /** Returns the size of all send queues together, beyond their reserved parts, in bytes. */
  AtomicLong queuedBytes() {
    return queuedBytes;
  }

  Authorizations authorizations() {
    return authorizations;
  }

  /**
   * Returns the number of this process in handshakes. A process that started later has a higher
   * one.
   */
  long process() {
    return process;
  }

  private static long newProcess() {
    long millis = Math.max(1, Math.min(System.currentTimeMillis(), Long.MAX_VALUE >> RANDOM_BITS));
    return millis << RANDOM_BITS | new SecureRandom().nextInt(1 << RANDOM_BITS);
  }

  /**
   * Listens on an address.
   *
   * @param initializer adds the handlers of an accepted connection
   */
  public ChannelFuture listen(InetSocketAddress address, Consumer<Channel> initializer) {
    return new ServerBootstrap()
        .group(group)
        .channel(NioServerSocketChannel.class)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.SO_KEEPALIVE, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .childHandler(new Initializer(initializer))
        .bind(address);
  }

  /**
   * Connects to an address.
   *
   * @param initializer adds the handlers of the connection
   */
  ChannelFuture dial(InetSocketAddress address, Consumer<Channel> initializer) {
    return new Bootstrap()
        .group(group)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .option(
            ChannelOption.CONNECT_TIMEOUT_MILLIS,
            Math.toIntExact(limits.connectTimeout().toMillis()))
        .handler(new Initializer(initializer))
        .connect(address);
  }

  /** Closes a connection if its handlers cannot be added. */
  private final class Initializer extends ChannelInitializer<Channel> {
    private final Consumer<Channel> addHandlers;

    Initializer(Consumer<Channel> addHandlers) {
      this.addHandlers = addHandlers;
    }

    @Override
    protected void initChannel(Channel channel) {
      channel.config().setRecvByteBufAllocator(ONE_READ);
      addHandlers.accept(channel);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
      endIfFatal(failure);
      ctx.close();
    }
  }

  /** Also ends the threads for host names, permissions and keys, without waiting for them. */
  @Override
  public boolean close(Duration timeout) {
    boolean hasEnded = super.close(timeout); // first, because the event loop uses the others
    names.close();
    authorizations.close();
    security.close();
    return hasEnded;
  }
}
