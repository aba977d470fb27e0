package io.balsa.raft.internal.monitor;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent.Kind;
import java.util.Objects;

/** Notices changes of the leader, and records their causes. Confined to the event loop. */
public final class LeaderTracker {
  private final EventRecorder events;
  private final Measurements measurements;
  private NodeId leader;
  private boolean hasLostConnection;
  private long foundAt;

  public LeaderTracker(EventRecorder events, Measurements measurements) {
    this.events = events;
    this.measurements = measurements;
  }

  /** Returns whether the latest update had this leader, which may be null. */
  public boolean is(NodeId node) {
    return Objects.equals(leader, node);
  }

  /** Returns the tick at which this node learned of the latest leader. */
  public long foundAt() {
    return foundAt;
  }

  public void onDisconnected(NodeId peer) {
    hasLostConnection |= is(peer);
  }

  /** Sets the leader, or null, and returns whether it has changed. */
  public boolean update(NodeId next, boolean isThisNode, long now) {
    boolean hasChanged = !is(next);
    if (hasChanged && next == null) {
      measurements.lostLeader(hasLostConnection ? LeaderLoss.CONNECTION : LeaderLoss.SILENCE);
      events.debug(Kind.LEADER, "lost the leader, node " + leader);
    } else if (hasChanged) {
      foundAt = now;
      measurements.foundLeader(isThisNode);
      events.debug(Kind.LEADER, "the leader is node " + next);
    }
    leader = next;
    hasLostConnection = false;
    return hasChanged;
  }
}
