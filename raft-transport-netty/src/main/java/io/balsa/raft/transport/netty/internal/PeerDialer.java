package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.Member;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.UnreachablePeer;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.Welcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Keeps both lanes to one address of a peer open. Confined to the loop's thread, except for {@link
 * #unreachable}.
 */
final class PeerDialer {
  private static final BackgroundLogger LOG = new BackgroundLogger(PeerDialer.class);

  /** A connection that was open for this long resets the backoff. */
  private static final long RESET_AFTER = Duration.ofSeconds(1).toNanos();

  private record Outage(String reason, long since) {}

  private final LocalProcess local;
  private final Reactor reactor;
  private final Member peer;
  private final ConnectionLog log;
  private final List<OutboundLane> lanes;

  /** The latest failure and the start of the time without a connection; null while connected. */
  private volatile Outage outage = new Outage("not connected yet", System.nanoTime());

  /** The latest process of the peer that has connected to this one. */
  private ProcessId caller;

  private boolean isClosed;

  /** Starts to connect. */
  PeerDialer(LocalProcess local, Member peer) {
    this.local = local;
    this.reactor = local.context.reactor();
    this.peer = peer;
    log =
        new ConnectionLog(LOG, System::nanoTime, local.name(), peer.id() + " at " + peer.address());
    lanes = List.of(new OutboundLane(Lane.CONSENSUS), new OutboundLane(Lane.BULK));
    lanes.forEach(OutboundLane::connect);
  }

  /** Returns the time and the reason for which there is no connection, or null. Thread-safe. */
  UnreachablePeer unreachable() {
    Outage now = outage;
    return now == null
        ? null
        : new UnreachablePeer(
            peer.id(), now.reason, Duration.ofNanos(System.nanoTime() - now.since));
  }

  /** Ends the backoff once for each new process of the peer, which has probably just restarted. */
  void onInbound(ProcessId process) {
    if (process.node().equals(peer.id()) && !process.equals(caller)) {
      caller = process;
      lanes.forEach(OutboundLane::endBackoff);
    }
  }

  /** Closes the connections after their queued packets. */
  void close() {
    isClosed = true;
    lanes.forEach(OutboundLane::close);
  }

  /** Has a {@code stream} that is open or opening, or else a {@code retry}. */
  private final class OutboundLane {
    private final Hello hello;
    private final Backoff backoff =
        new Backoff(reactor.limits().firstRetry(), reactor.limits().lastRetry(), Reactor.RANDOM);
    private MessageStream stream;
    private Future<?> retry;
    private boolean isOpen;
    private long openedAt;

    OutboundLane(Lane lane) {
      hello = Hello.ofPeer(local.id(), peer, lane);
    }

    /** Connects if the authorizer permits the peer, which can send on this connection, too. */
    void connect() {
      MessageStream next = new MessageStream(reactor);
      stream = next;
      retry = null;
      var handshake = new OutboundHandshake(local.context, next, hello, this::onOpen, this::onLost);
      handshake.begin();
      Principal principal = local.context.rules().principalOf(peer.id());
      reactor.after(
          local.authorizations.permits(principal, Authorizer.Action.PEER, local.scope),
          isPermitted -> {
            if (isPermitted) {
              handshake.connect(peer.address());
            } else {
              reactor.problems.report(
                  Condition.AUTHORIZER,
                  "the Authorizer of this node does not allow a peer; the log names it");
              next.close(
                  "the Authorizer of this node does not allow " + peer.id() + " as a peer", true);
            }
          });
    }

    private void onOpen(Welcome welcome) {
      isOpen = true;
      openedAt = System.nanoTime();
      local.peers().add(new PeerConnection(local, stream, welcome.sender(), hello, this::onLost));
      if (lanes.stream().allMatch(lane -> lane.isOpen)) {
        outage = null;
        log.connected();
      }
    }

    private void onLost(String reason) {
      if (isOpen && System.nanoTime() - openedAt > RESET_AFTER) {
        backoff.reset();
      }
      isOpen = false;
      if (!isClosed && reactor.isRunning()) {
        retry = reactor.schedule(this::connect, Duration.ofNanos(backoff.next()));
        Outage before = outage;
        outage = new Outage(reason, before == null ? System.nanoTime() : before.since);
        log.failed(reason, unreachable().duration());
      }
    }

    void endBackoff() {
      backoff.reset();
      if (retry != null && retry.cancel(false)) {
        connect();
      }
    }

    void close() {
      if (retry != null) {
        retry.cancel(false);
      }
      stream.finish("the address is no longer used");
    }
  }
}
