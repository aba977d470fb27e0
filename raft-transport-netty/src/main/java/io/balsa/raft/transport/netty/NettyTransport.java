package io.balsa.raft.transport.netty;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Runner;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.codec.Wire;
import io.balsa.raft.transport.netty.internal.ConnectionLimiter;
import io.balsa.raft.transport.netty.internal.GroupLink;
import io.balsa.raft.transport.netty.internal.GroupRegistry;
import io.balsa.raft.transport.netty.internal.NameLookup;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.internal.ReactorRunner;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.slf4j.event.Level;

/**
 * Carries packets between nodes over TCP.
 *
 * <p>A transport has one port and one thread. The thread also runs the event loop of the node, so
 * that no packet needs a switch to another thread. Each node keeps connections to each of its
 * peers, and reconnects after the loss of a connection.
 *
 * <ul>
 *   <li>{@link #bind} uses TLS 1.3, and each node authenticates itself by a certificate.
 *   <li>{@link #insecure} uses plain TCP, without encryption or authentication.
 * </ul>
 *
 * <p>With and without TLS, a transport refuses connections that use another protocol, come from
 * another cluster or an unknown node, or are meant for another node. All methods of a transport are
 * thread-safe. The transport calls the receiver of a group with one packet at a time.
 */
public final class NettyTransport implements Transport {
  private static final BackgroundLogger LOG = new BackgroundLogger(NettyTransport.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final GroupRegistry groups;
  private final Reactor reactor;
  final Channel listener;
  private final HostPort address;
  private volatile boolean closed;
  private volatile boolean hasStopped;

  private NettyTransport(HostPort requested, Reactor reactor) throws IOException {
    this.reactor = reactor;
    this.groups =
        new GroupRegistry(reactor, LOG.limited("transport " + requested, System::nanoTime));
    ConnectionLimiter limiter = new ConnectionLimiter(groups, reactor);
    InetSocketAddress at = new InetSocketAddress(resolve(requested), requested.port());
    ChannelFuture bound = reactor.listen(at, limiter::accept).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw bindFailure(requested, bound.cause());
    }
    this.listener = bound.channel();
    listener.pipeline().addLast(limiter);
    int port = ((InetSocketAddress) listener.localAddress()).getPort();
    this.address = new HostPort(requested.host(), port);
    reactor.repeat(
        () -> groups.all().forEach(GroupLink::checkConnections), reactor.limits().lastRetry());
    reactor.whenEnded(this::stopped);
  }

  /** Releases the port, so that clients try another node at once. */
  private void stopped() {
    hasStopped = true;
    listener.unsafe().closeForcibly();
    groups.all().forEach(GroupLink::stopped);
  }

  /**
   * Opens a transport with TLS and starts to listen.
   *
   * <p>Pass the address that this node has in the list of members, because other nodes connect to
   * that address. To listen on all network interfaces, use the wildcard address. Both sides of
   * every connection must present the certificate of the node that they claim to be.
   *
   * @param hostPort {@code host:port}; port 0 chooses a free port
   * @param tls the key files and the cluster they belong to
   * @return the open transport
   * @throws IllegalArgumentException if the address is not {@code host:port}
   * @throws IOException if the keys cannot be used, the host is unknown or belongs to another
   *     machine, or the port is in use; the message says which
   */
  public static NettyTransport bind(String hostPort, Tls tls) throws IOException {
    return open(hostPort, Security.tls(tls, LOG));
  }

  /**
   * Opens a transport without TLS and starts to listen.
   *
   * <p>Traffic is not encrypted and nodes are not authenticated: any program that reaches the port
   * can act as any node. Use an insecure transport for experiments and in trusted networks only. An
   * insecure transport logs a warning at its start, unless it listens on a loopback address.
   *
   * @param hostPort {@code host:port}; port 0 chooses a free port
   * @return the open transport
   * @throws IllegalArgumentException if the address is not {@code host:port}
   * @throws IOException if the host is unknown or belongs to another machine, or the port is in
   *     use; the message says which
   */
  public static NettyTransport insecure(String hostPort) throws IOException {
    NettyTransport transport = open(hostPort, Security.none());
    InetAddress bound = ((InetSocketAddress) transport.listener.localAddress()).getAddress();
    LOG.log(
        bound.isLoopbackAddress() ? Level.INFO : Level.WARN,
        "listening on {} without TLS: traffic is not encrypted and peers are not authenticated;"
            + " restrict access to trusted hosts",
        transport.address());
    return transport;
  }

  private static NettyTransport open(String hostPort, Security security) throws IOException {
    RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
    return open(hostPort, TransportLimits.DEFAULT, security, InetAddress::getAllByName, random);
  }

  static NettyTransport open(
      String hostPort,
      TransportLimits limits,
      Security security,
      NameLookup.Resolver resolver,
      RandomGenerator random)
      throws IOException {
    HostPort requested = HostPort.parse(hostPort);
    Reactor reactor = new Reactor(requested.toString(), limits, security, resolver, random);
    try {
      return new NettyTransport(requested, reactor);
    } catch (Throwable e) {
      reactor.close(CLOSE_TIMEOUT);
      throw e;
    }
  }

  private static InetAddress resolve(HostPort requested) throws IOException {
    try {
      return InetAddress.getByName(requested.host());
    } catch (UnknownHostException e) {
      throw new IOException("cannot listen on " + requested + ": " + Wire.describe(e), e);
    }
  }

  private static IOException bindFailure(HostPort requested, Throwable cause) {
    String message = Wire.describe(cause);
    if (cause instanceof BindException && message.contains("in use")) {
      return new IOException(
          "port %d on %s is already in use by another process: %s"
              .formatted(requested.port(), requested.host(), message),
          cause);
    }
    return new IOException("cannot listen on " + requested + ": " + message, cause);
  }

  /**
   * Returns the address that this transport listens on.
   *
   * @return {@code host:port} as given to {@link #bind}, with the actual port in place of 0
   */
  public String address() {
    return address.toString();
  }

  @Override
  public Link join(
      String group, Identity identity, String address, boolean hasLog, Receiver receiver) {
    Hello.checkGroup(group);
    Objects.requireNonNull(identity, "identity");
    int port = HostPort.parse(address).port();
    Objects.requireNonNull(receiver, "receiver");
    reactor.security().checkOwn(identity.nodeId());
    if (port != this.address.port()) {
      LOG.warn(
          "{}/{}: listening on port {}, but the other nodes connect to {}. Unless a proxy forwards"
              + " these connections, use the same port in the transport and in the list of members",
          group,
          identity.nodeId(),
          this.address.port(),
          address);
    }
    GroupLink link = new GroupLink(group, identity, address, hasLog, receiver, groups, reactor);
    if (!groups.add(link)) {
      throw new IllegalStateException("this transport has already joined group " + group);
    }
    if (closed || hasStopped) {
      link.close();
      throw new IllegalStateException(
          closed
              ? "the transport is closed"
              : "an error has ended the transport: " + reactor.failure());
    }
    return link;
  }

  /** Returns a runner on the thread of this transport. */
  @Override
  public Runner runner(Environment environment, String name, Duration period) {
    return new ReactorRunner(reactor, period);
  }

  /**
   * Closes all connections and releases the port. Idempotent.
   *
   * <p>The call returns within a few seconds, even if a node blocks the thread of the transport.
   */
  @Override
  public void close() {
    closed = true;
    reactor.call(this::closeConnections, CLOSE_TIMEOUT);
    if (!reactor.close(CLOSE_TIMEOUT)) {
      LOG.warn(
          "transport {}: closed all connections, but the thread of the transport is still busy",
          address);
    }
  }

  private void closeConnections() {
    listener.close();
    groups.all().forEach(GroupLink::onTransportClosed);
  }
}
