package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.UnreachablePeer;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.Welcome;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Another member of a group, with the connections that this node opens to it. Only the loop's
 * thread uses a peer, except for the methods that are thread-safe.
 */
final class Peer {
  private static final BackgroundLogger LOG = new BackgroundLogger(Peer.class);

  private final GroupLink link;
  private final NodeId id;
  private final HostPort address;
  private final OutboundLane consensus;
  private final OutboundLane bulk;
  private final List<OutboundLane> lanes;
  private final ConnectionLog connectionLog;
  private UUID pinned;

  /** The latest failure and the start of the time without a connection; null while connected. */
  private volatile Outage outage = new Outage("not connected yet", System.nanoTime());

  private record Outage(String reason, long since) {}

  Peer(GroupLink link, NodeId id, HostPort address, Reactor reactor) {
    this.link = link;
    this.id = id;
    this.address = address;
    this.consensus = new OutboundLane(this, Lane.CONSENSUS, reactor);
    this.bulk = new OutboundLane(this, Lane.BULK, reactor);
    this.lanes = List.of(consensus, bulk);
    this.connectionLog =
        new ConnectionLog(LOG, System::nanoTime, link.name(), id + " at " + address);
  }

  GroupLink link() {
    return link;
  }

  NodeId id() {
    return id;
  }

  HostPort address() {
    return address;
  }

  /** Sets the only incarnation of the peer to which this node may connect; null allows any. */
  void pin(UUID incarnation) {
    pinned = incarnation;
    if (incarnation != null) {
      lanes.forEach(lane -> lane.closeUnless(incarnation));
    }
  }

  /** Returns the only incarnation to which this node may connect, or null if any is allowed. */
  UUID pinned() {
    return pinned;
  }

  boolean mayBe(UUID incarnation) {
    return pinned == null || pinned.equals(incarnation);
  }

  /**
   * Reports the incarnation in a {@code Welcome}. Returns false if this is not the expected
   * incarnation.
   */
  boolean verify(Welcome welcome) {
    UUID incarnation = welcome.sender().identity().incarnation();
    link.reportIdentity(id, incarnation, welcome.sender().hasLog());
    boolean isExpected = mayBe(incarnation);
    if (!isExpected) {
      refuse(incarnation);
    }
    return isExpected;
  }

  /** Warns about an unexpected incarnation and returns the reason for its refusal. */
  String refuse(UUID incarnation) {
    String reason =
        ("%s has lost its data directory or uses another one: its incarnation is %s, the members'"
                + " list has %s. Start it with its former directory. If that is lost, wait: the"
                + " leader will add it again")
            .formatted(id, incarnation, pinned);
    warn(reason);
    return reason;
  }

  /** Warns about a permanent problem. */
  void warn(String problem) {
    connectionLog.warn("{}", problem);
  }

  // ---- connections

  /** Returns the sender on an open connection to the peer, or null without one. Thread-safe. */
  PacketSender sender(Lane lane) {
    return (lane == Lane.BULK ? bulk : consensus).sender();
  }

  /** Returns the incarnation to which the open connections lead, or null without any. */
  UUID connectedIncarnation() {
    return lanes.stream()
        .map(OutboundLane::connectedIncarnation)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Returns the size of the packets that wait for the connection. Thread-safe. */
  long queuedBytes() {
    return lanes.stream()
        .map(OutboundLane::sender)
        .filter(Objects::nonNull)
        .mapToLong(PacketSender::queuedBytes)
        .sum();
  }

  /** Returns the time and the reason for which there is no connection, or null. Thread-safe. */
  UnreachablePeer unreachable() {
    Outage now = outage;
    return now == null
        ? null
        : new UnreachablePeer(id, now.reason, Duration.ofNanos(System.nanoTime() - now.since));
  }

  void connect() {
    lanes.forEach(OutboundLane::connect);
  }

  /** Continues attempts to connect that an error has ended. Called periodically. */
  void checkAttempts() {
    lanes.forEach(OutboundLane::checkAttempt);
  }

  /** Closes the open connections. New attempts follow. */
  void reconnect() {
    lanes.forEach(OutboundLane::reconnect);
  }

  void opened(OutboundLane lane) {
    LOG.debug("{}: {} lane to {} at {} is open", link.name(), lane.lane(), id, address);
    if (consensus.sender() != null && bulk.sender() != null) {
      outage = null;
      connectionLog.connected();
    }
  }

  void closed(OutboundLane lane, boolean wasOpen, String reason) {
    LOG.debug("{}: {} lane to {} at {}: {}", link.name(), lane.lane(), id, address, reason);
    Outage before = outage;
    outage = new Outage(reason, before == null ? System.nanoTime() : before.since);
    connectionLog.failed(reason, unreachable().duration());
    if (wasOpen) {
      link.disconnected(id);
    }
  }

  void close() {
    boolean wasConnected = connectedIncarnation() != null;
    lanes.forEach(OutboundLane::close);
    if (wasConnected) {
      link.disconnected(id);
    }
  }
}
