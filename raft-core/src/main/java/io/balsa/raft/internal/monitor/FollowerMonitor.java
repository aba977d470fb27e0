package io.balsa.raft.internal.monitor;

import io.balsa.raft.core.FollowerProgress;
import io.balsa.raft.core.Raft;
import io.balsa.raft.internal.value.NodeStatusRecord.FollowerRecord;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent.Kind;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Replication;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Describes the followers of this leader for its status. Records when a follower stops responding,
 * and when it responds again.
 */
public final class FollowerMonitor {
  private final EventRecorder events;
  private final ReplicationTimes replicationTimes;
  private final long tickNanos;
  private final Set<NodeId> unreachable = new TreeSet<>();
  private List<NodeStatus.Follower> followers = List.of();

  public FollowerMonitor(EventRecorder events, ReplicationTimes replicationTimes, long tickNanos) {
    this.events = events;
    this.replicationTimes = replicationTimes;
    this.tickNanos = tickNanos;
  }

  /** Returns the followers at the last tick; an empty list unless this node is the leader. */
  public List<NodeStatus.Follower> followers() {
    return followers;
  }

  public void tick(Raft raft) {
    List<FollowerProgress> progress = raft.followers();
    followers =
        progress.isEmpty() ? List.of() : progress.stream().map(p -> describe(raft, p)).toList();
    unreachable.removeIf(id -> followers.stream().noneMatch(f -> f.id().equals(id)));
    for (NodeStatus.Follower follower : followers) {
      NodeId id = follower.id();
      if (follower.replication() != Replication.UNREACHABLE) {
        if (unreachable.remove(id)) {
          events.info(Kind.CONNECTION, "node " + id + " responds again");
        }
      } else if (unreachable.add(id)) {
        events.info(Kind.CONNECTION, "node " + id + " has not responded for an election timeout");
      }
    }
  }

  private NodeStatus.Follower describe(Raft raft, FollowerProgress p) {
    return new FollowerRecord(
        p.id(),
        replication(raft, p),
        p.matchIndex(),
        raft.lastIndex() - p.matchIndex(),
        p.missingBytes(),
        Duration.ofNanos(p.silentTicks() * tickNanos),
        replicationTimes.of(p.id()));
  }

  private static Replication replication(Raft raft, FollowerProgress p) {
    if (p.silentTicks() >= raft.electionTicks()) {
      return Replication.UNREACHABLE;
    } else if (p.needsSnapshot()) {
      return Replication.SNAPSHOT;
    }
    return p.isStreaming() ? Replication.STREAMING : Replication.PROBING;
  }
}
