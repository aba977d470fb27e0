package io.balsa.raft.client;

import io.balsa.raft.internal.environment.CallbackExecutor;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.spi.Network;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.internal.NettyNetwork;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.internal.TransportContext;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Runs a client on the thread of a reactor. */
final class NettyClientThread implements ClientThread {
  private static final BackgroundLogger LOG = new BackgroundLogger(RaftClient.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofMillis(250);

  /** The number of ticks after which the client logs a blocked callback: 10 s. */
  private static final int BLOCKED_TICKS = 40;

  private final Reactor reactor;
  private final TransportContext context;
  private final CallbackExecutor callbacks;
  private final Map<String, HostConnection> connections = new HashMap<>();

  /** Starts the thread of a client without TLS. */
  NettyClientThread() {
    this(Security.none());
  }

  /**
   * Starts the thread of a client with TLS.
   *
   * @throws IOException if the keys cannot be loaded
   */
  NettyClientThread(Tls tls) throws IOException {
    this(Security.tlsOfClient(tls, LOG));
  }

  private NettyClientThread(Security security) {
    reactor = new Reactor("client", TransportLimits.DEFAULT);
    Network network = new NettyNetwork(reactor, security, InetAddress::getAllByName, null);
    context =
        new TransportContext(
            reactor, network, security.rules(), LOG.limited("client", System::nanoTime));
    callbacks = CallbackExecutor.ofClient(reactor::run);
    reactor.repeat(this::tickCallbacks, TICK);
  }

  @Override
  public Executor callbacks() {
    return callbacks;
  }

  private void tickCallbacks() {
    String problem = callbacks.tick(1, BLOCKED_TICKS);
    if (!problem.isEmpty()) {
      warn("{}", problem);
    }
  }

  @Override
  public boolean execute(Runnable task) {
    return reactor.execute(task);
  }

  @Override
  public void call(Runnable task) {
    reactor.call(task, CLOSE_TIMEOUT);
  }

  @Override
  public void schedule(Runnable task, Duration delay) {
    reactor.schedule(task, delay);
  }

  @Override
  public void repeat(Runnable task, Duration period) {
    reactor.repeat(task, period);
  }

  @Override
  public void whenEnded(Runnable task) {
    reactor.whenEnded(task);
  }

  @Override
  public void warn(String format, String problem) {
    context.log().warn(format, problem);
  }

  @Override
  public boolean isRunning() {
    return reactor.isRunning();
  }

  @Override
  public String failure() {
    return reactor.isClosed()
        ? "the client is closed"
        : "an error has ended the client: " + reactor.failure() + ". Restart the process";
  }

  @Override
  public RandomGenerator random() {
    return RANDOM;
  }

  @Override
  public void close() {
    reactor.close(CLOSE_TIMEOUT);
    callbacks.stop();
  }

  @Override
  public LeaderConnection.Connector connector(String group) {
    return connector(Hello.CLIENT, group);
  }

  /**
   * Returns an object that connects a group to its nodes.
   *
   * @param role {@link Hello#CLIENT} or {@link Hello#ADMIN}
   */
  HostConnection.Connector connector(int role, String group) {
    return new HostConnection.Connector(context, connections, role, group);
  }
}
