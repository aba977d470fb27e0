package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.protocol.LinkUsage;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.Member;
import io.balsa.raft.spi.Network;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.status.UnreachablePeer;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.internal.ConnectionLimiter;
import io.balsa.raft.transport.netty.internal.LocalProcess;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.internal.ReactorRunner;
import io.balsa.raft.transport.netty.internal.TransportContext;
import io.balsa.raft.transport.netty.tls.AccessRules;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Carries packets over a {@link Network}, on the thread of a {@link Reactor}. This class assembles
 * the parts of the transport, and hands calls from other threads to the reactor. Thread-safe.
 */
sealed class ReactorTransport implements PacketTransport permits TcpTransport {
  private static final BackgroundLogger LOG = new BackgroundLogger(NetworkTransport.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final TransportContext context;
  final Reactor reactor;
  private final ConnectionLimiter inbound;
  private final AtomicBoolean isNetworkClosed = new AtomicBoolean();
  private volatile @Nullable LocalProcess process;

  /** Starts to listen, so that others learn at once that the node is still starting. */
  ReactorTransport(Reactor reactor, Network network, AccessRules rules) throws IOException {
    this.reactor = reactor;
    BackgroundLogger log = LOG.limited("transport " + reactor.name(), System::nanoTime);
    context = new TransportContext(reactor, network, rules, log);
    inbound = new ConnectionLimiter(context, () -> process);
    try {
      network.listen(inbound::accept);
    } catch (Throwable e) {
      reactor.close(CLOSE_TIMEOUT);
      throw e;
    }
    reactor.whenEnded(this::onEnded);
  }

  static ReactorTransport of(Network network, AccessRules rules, TransportLimits limits)
      throws IOException {
    return new ReactorTransport(
        new Reactor(network.getClass().getSimpleName(), limits), network, rules);
  }

  @Override
  public synchronized void start(ProcessId self, String scope, Receiver receiver) {
    if (process != null) {
      throw new IllegalStateException(
          "the transport is in use: give each node or host its own transport");
    } else if (!reactor.isRunning()) {
      throw new IllegalStateException(reactor.isClosed() ? "the transport is closed" : failure());
    }
    process = new LocalProcess(context, self, scope, Objects.requireNonNull(receiver, "receiver"));
  }

  @Override
  public void setPeers(Collection<Member> peers) {
    LocalProcess started = started();
    List<Member> copy = List.copyOf(peers);
    reactor.execute(() -> started.peers().connectTo(copy));
  }

  final LocalProcess started() {
    LocalProcess started = process;
    if (started == null) {
      throw new IllegalStateException("the transport has not been started");
    }
    return started;
  }

  @Override
  public boolean send(ProcessId to, long channel, Packet packet) {
    return reactor.isRunning() && started().peers().send(to, channel, packet);
  }

  @Override
  public List<UnreachablePeer> unreachablePeers() {
    return started().peers().unreachable();
  }

  @Override
  public List<Problem> problems() {
    return reactor.problems();
  }

  @Override
  public LinkUsage usage() {
    return new LinkUsage(started().peers().queuedBytes(), started().clientCount(), null);
  }

  /** Returns a runner on the thread of this transport. */
  @Override
  public Runner runner(Environment environment, String name, Duration period) {
    return new ReactorRunner(reactor, period);
  }

  /**
   * Closes all connections and the network. Idempotent. Logs a failure of the network.
   *
   * <p>The call returns within a few seconds, even if a node blocks the thread of the transport.
   */
  @Override
  public void close() {
    String reason =
        "the transport was closed while this node was running. Give each node or host its own"
            + " transport, which it closes itself";
    reactor.call(() -> stop(reason), CLOSE_TIMEOUT);
    closeNetwork();
    if (!reactor.close(CLOSE_TIMEOUT)) {
      context.log().warn("closed the transport, but its thread is still busy");
    }
  }

  private void onEnded() {
    stop(failure());
    closeNetwork();
  }

  private String failure() {
    return "an error has ended the transport: " + reactor.failure() + ". Restart the process";
  }

  private void stop(String reason) {
    LocalProcess started = process;
    if (started != null) {
      started.stop(reason);
    }
    inbound.close();
  }

  private void closeNetwork() {
    try {
      if (!isNetworkClosed.getAndSet(true)) {
        context.network().close();
      }
    } catch (IOException | RuntimeException e) {
      context.log().warn("could not close the network: {}", e.toString());
    }
  }
}
