package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.HostPort;
import io.balsa.raft.spi.Network;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Carries frames over TCP or TLS. The thread of the reactor reads and writes all sockets. */
public final class NettyNetwork implements Network {
  private static final BackgroundLogger LOG = new BackgroundLogger(NettyNetwork.class);
  private static final int MAX_CAUSES = 8;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Reads up to 64 KiB from a connection before it is the turn of the others. A process that has
   * just started decrypts slowly, so 16 reads, the default, would delay handshakes and heartbeats.
   */
  private static final RecvByteBufAllocator ONE_READ =
      new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1);

  final Security security;
  private final Reactor reactor;
  private final NameLookup names;
  private final HostPort requested;
  private final BackgroundLogger log;
  private volatile Channel server;
  private volatile InetSocketAddress bound;
  private boolean hasLoggedBug;

  /** An unused array or null. Under load, most bytes arrive in frames of the maximum size. */
  private byte[] spare;

  final byte[] sendArray = new byte[MAX_FRAME_BYTES];

  /**
   * Creates a network, which ends with the event loop.
   *
   * @param requested the address to listen on, or null for a client
   */
  public NettyNetwork(
      Reactor reactor, Security security, NameLookup.Resolver resolver, HostPort requested) {
    this.reactor = reactor;
    this.security = security;
    this.requested = requested;
    names = new NameLookup(resolver, "balsa-names-" + reactor.name());
    log = LOG.limited("transport " + reactor.name(), System::nanoTime);
    security.start(reactor::execute, check -> reactor.repeat(check, reactor.limits().keyCheck()));
    reactor.whenEnded(this::release);
  }

  @Override
  public void listen(Function<Connection, Listener> acceptor) throws IOException {
    ChannelFuture attempt =
        new ServerBootstrap()
            .group(reactor.group)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new Initializer(channel -> new NettyConnection(this).accept(channel, acceptor)))
            .bind(resolveRequested(), requested.port())
            .awaitUninterruptibly();
    if (!attempt.isSuccess()) {
      throw bindFailure(attempt.cause());
    }
    server = attempt.channel();
    bound = (InetSocketAddress) server.localAddress();
    server.pipeline().addLast(new AcceptFailures());
  }

  private InetAddress resolveRequested() throws IOException {
    try {
      return InetAddress.getByName(requested.host());
    } catch (UnknownHostException e) {
      throw bindFailure(e);
    }
  }

  private IOException bindFailure(Throwable cause) {
    String message = ConnectionErrors.describe(cause);
    if (cause instanceof BindException && message.contains("in use")) {
      return new IOException(
          "port %d on %s is already in use by another process: %s"
              .formatted(requested.port(), requested.host(), message),
          cause);
    }
    return new IOException("cannot listen on " + requested + ": " + message, cause);
  }

  /** Returns the requested address, with the actual port. */
  public HostPort address() {
    return new HostPort(requested.host(), bound.getPort());
  }

  /** Returns the IP address to which the requested host has resolved. */
  public String boundAddress() {
    return bound.getAddress().getHostAddress();
  }

  public boolean isLoopback() {
    return bound.getAddress().isLoopbackAddress();
  }

  /** Returns the listening socket, for tests. */
  public Channel server() {
    return server;
  }

  @Override
  public Connection connect(String address, Listener listener) {
    HostPort target = HostPort.parse(address);
    NettyConnection connection = new NettyConnection(this);
    connection.listener = listener;
    Future<?> timer =
        reactor.schedule(
            () -> listener.closed(new IOException("the name server does not respond")),
            reactor.limits().connectTimeout().plus(reactor.limits().handshakeTimeout()));
    BiConsumer<InetAddress[], Throwable> onResolved =
        (found, failure) -> {
          timer.cancel(false);
          if (failure != null) {
            fail(connection, ConnectionErrors.describe(failure));
          } else if (!connection.isClosed && reactor.isRunning()) {
            dial(connection, target, new ArrayList<>(List.of(found)), new TreeSet<>());
          }
        };
    CompletableFuture<InetAddress[]> lookUp = names.lookUp(target.host());
    lookUp.whenComplete((found, why) -> reactor.execute(() -> onResolved.accept(found, why)));
    return connection;
  }

  /**
   * Tries the addresses of a name, because a node may listen on only one. The order is random,
   * because a caller may give up at a silent address.
   */
  private void dial(
      NettyConnection connection, HostPort target, List<InetAddress> untried, Set<String> reasons) {
    InetAddress chosen = untried.remove(Reactor.RANDOM.nextInt(untried.size()));
    int timeout = Math.toIntExact(reactor.limits().connectTimeout().toMillis());
    ChannelFuture attempt =
        new Bootstrap()
            .group(reactor.group)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeout)
            .handler(new Initializer(connection::dial))
            .connect(chosen, target.port());
    Runnable check =
        () -> {
          if (!attempt.isSuccess()) {
            endIfFatal(attempt.cause());
            String reason = ConnectionErrors.describe(attempt.cause());
            String found = chosen.getHostAddress(); // it may be outdated
            boolean isKnown = found.equals(target.host()) || reason.contains(found);
            reasons.add(isKnown ? reason : reason + " at " + found);
            if (untried.isEmpty() || connection.isClosed || !reactor.isRunning()) {
              fail(connection, String.join(", ", reasons));
            } else {
              dial(connection, target, untried, reasons);
            }
          }
        };
    if (attempt.isDone()) {
      check.run(); // without a socket, Netty would call a listener on another thread
    } else {
      attempt.addListener(done -> check.run());
    }
  }

  /** The reason does not show a lack of descriptors: a look-up then reports an unknown host. */
  private void fail(NettyConnection connection, String reason) {
    connection.listener.closed(new IOException(reason));
    try {
      SocketChannel.open().close();
    } catch (IOException e) {
      reactor.problems.report(
          Condition.CONNECTIONS,
          "this node cannot open connections to peers: " + ConnectionErrors.describe(e));
    }
  }

  byte[] takeArray(int frameBytes) {
    if (spare == null || frameBytes != spare.length) {
      return new byte[frameBytes];
    }
    byte[] array = spare;
    spare = null;
    return array;
  }

  void returnArray(byte[] frame) {
    if (frame.length == MAX_FRAME_BYTES) {
      spare = frame;
    }
  }

  /**
   * Ends the event loop if the JVM has caused the failure of a connection. Any other failure ends
   * only the connection, because a stranger may have caused it.
   */
  void endIfFatal(Throwable failure) {
    Throwable cause = failure; // Netty and TLS wrap errors in the same exceptions as bad input
    for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError || cause instanceof LinkageError) {
        reactor.fail(cause);
        return;
      }
    }
    if (!(failure instanceof IOException || failure instanceof DecoderException) && !hasLoggedBug) {
      hasLoggedBug = true;
      LOG.error("unexpected error of a connection", failure);
    }
  }

  /** Waits, because Netty warns of a connection that it accepts while the event loop ends. */
  @Override
  public void close() {
    if (server != null && reactor.isRunning()) {
      reactor.call(server::close, CLOSE_TIMEOUT);
    }
  }

  /** Releases the port also after an error, so that clients try another node at once. */
  private void release() {
    if (server != null) {
      server.unsafe().closeForcibly();
    }
    names.close();
    security.close();
  }

  /** Prepares a new socket, and closes it if that fails. */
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

  /** Without file descriptors (TR-12), Netty pauses for a second and tries again. */
  private final class AcceptFailures extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
      endIfFatal(failure);
      String problem = "cannot accept connections: " + failure;
      reactor.problems.report(Condition.CONNECTIONS, problem);
      log.warn("{}; trying again in a second", problem);
    }
  }
}
