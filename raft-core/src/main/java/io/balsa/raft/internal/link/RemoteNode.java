package io.balsa.raft.internal.link;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.NodeId;
import java.time.Duration;

/**
 * The node of a group in another process, as the local node knows it. The volatile fields can be
 * read by any thread. Everything else is guarded by the {@link HostLink}.
 */
final class RemoteNode {
  /**
   * How long a restarted process can seem to run beside its predecessor. A transport has closed the
   * connections of a dead process by then.
   */
  private static final long MAX_OVERLAP_NANOS = Duration.ofSeconds(6).toNanos();

  /** The time for which a duplicate is refused after it was last seen beside the original. */
  static final long EXCLUSION_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();

  /** Where to send the packets for the other node. */
  record Route(ProcessId process, long channel) {}

  final NodeId id;
  final RemovalReports removals;

  /** The process that has {@link #announced} its node, or null. */
  ProcessId process;

  /** The identity that the other node has announced, or null. */
  volatile Packet.HostedGroup announced;

  /** The identity that the local node has announced to the other one, or null. */
  Packet.HostedGroup sent;

  long sentAt;

  /** Whether the local node has been told of the announced one, and so must learn of its loss. */
  boolean isIdentified;

  /**
   * Whether the connection was lost since the other node announced itself. The other node may not
   * have noticed the loss, and then sends to a closed channel.
   */
  volatile boolean isLost;

  /** The channel for the packets of the other node, or 0 if they are refused. */
  long inbound;

  /** The latest {@link #inbound} channel, which the other node may still use, or 0. */
  long lastInbound;

  /** Null if the packets of the other node are refused. */
  volatile Route route;

  /** Whether both nodes accept each other. */
  volatile boolean isOpen;

  /** The reason why the other node is refused, or null. */
  volatile Refusal refusal;

  /** The time since which the nodes have not accepted each other. */
  volatile long closedSince;

  /** The latest time at which the other node has called the local one a duplicate, or null. */
  Long calledDuplicateAt;

  /** The latest process that has used the data directory of {@link #process} beside it. */
  private ProcessId duplicate;

  private long duplicateSince;
  private long duplicateSeenAt;

  /** The latest process that has claimed this id beside {@link #process}, with any directory. */
  private ProcessId claimant;

  private long warningDueAt;

  RemoteNode(NodeId id, long now, long electionNanos) {
    removals = new RemovalReports(electionNanos);
    this.id = id;
    closedSince = now;
  }

  /** Changes {@link #isOpen}, and remembers the time. */
  void setOpen(boolean open, long now) {
    if (isOpen && !open) {
      closedSince = now;
    }
    isOpen = open;
  }

  /**
   * Notes that a second process uses this node id. Returns whether to warn: once a minute, after
   * the overlap has lasted too long for a restart.
   */
  boolean onClaimed(ProcessId second, long now) {
    if (!second.equals(claimant)) {
      claimant = second;
      warningDueAt = now + MAX_OVERLAP_NANOS;
    }
    boolean isDue = now - warningDueAt >= 0;
    if (isDue) {
      warningDueAt = now + WARNING_NANOS;
    }
    return isDue;
  }

  /** A second process has announced the incarnation of the accepted one. */
  void onDuplicate(ProcessId second, long now) {
    if (!second.equals(duplicate)) {
      duplicateSince = now;
    }
    duplicate = second;
    duplicateSeenAt = now;
  }

  /**
   * Returns whether a process has just run beside the original, whose place it must not take during
   * a short interruption. A restarted process only seems to, for a moment.
   */
  boolean excludes(ProcessId other, long now) {
    return other.equals(duplicate)
        && duplicateSeenAt - duplicateSince >= MAX_OVERLAP_NANOS
        && now - duplicateSeenAt < EXCLUSION_NANOS;
  }
}
