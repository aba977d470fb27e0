package io.balsa.raft.internal.snapshot;

import io.balsa.raft.core.FollowerProgress;
import io.balsa.raft.core.Raft;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Lets followers send snapshots, so that the leader keeps its time for commands.
 *
 * <ul>
 *   <li>Members report their latest snapshot. The leader offers it to a follower that needs one,
 *       and passes the requests for its chunks on to the member that has it.
 *   <li>The leader offers only a snapshot of a committed position after which its own log
 *       continues. The leader must also know of no difference between itself and the member.
 *   <li>If no member has such a snapshot, or the follower makes no progress, the leader sends its
 *       own one.
 * </ul>
 */
public final class SnapshotSources {
  /** The time for the next chunk, in election timeouts. Then the leader sends its own snapshot. */
  private static final int CHUNK_TIMEOUT = 10;

  /** A follower loads a snapshot, and got its last chunk at a certain time. */
  private record Transfer(UUID snapshot, boolean isSentByLeader, long progressedAt) {}

  /** By member that responds, the snapshot that it can send. */
  private final Map<NodeId, SnapshotMetadata> snapshots = new TreeMap<>();

  /** By follower, the snapshot that it loads. */
  private final Map<NodeId, Transfer> transfers = new TreeMap<>();

  /**
   * A member has sent a report. {@code own} is the latest checkpoint of this node, and contains the
   * results of all commands up to {@code covered}.
   */
  public void onReport(NodeId from, Packet.ReplicaReport report, Checkpoint own, long covered) {
    boolean isEqual = own.index() > 0 && own.agreesWith(report.checkpoint());
    SnapshotMetadata before = snapshots.get(from);
    if (before != null && !report.snapshots().contains(before)) {
      snapshots.remove(from);
    }
    for (SnapshotMetadata snapshot : report.snapshots()) {
      if (isEqual && snapshot.index() <= covered) {
        snapshots.put(from, snapshot);
      }
    }
  }

  /**
   * Called regularly. Forgets the snapshots of members that do not respond, and followers that load
   * no snapshot now.
   */
  public void update(Raft raft) {
    Set<NodeId> responding = new HashSet<>();
    Set<NodeId> loading = new HashSet<>();
    for (FollowerProgress follower : raft.followers()) {
      if (follower.silentTicks() < raft.electionTicks()) {
        responding.add(follower.id());
        if (follower.needsSnapshot()) {
          loading.add(follower.id());
        }
      }
    }
    snapshots.keySet().retainAll(responding);
    transfers.keySet().retainAll(loading);
  }

  /** Forgets the snapshot of a member whose state may be wrong. */
  public void forget(NodeId member) {
    snapshots.remove(member);
  }

  /** Forgets everything, because this node does not lead. */
  public void clear() {
    snapshots.clear();
    transfers.clear();
  }

  /** Returns the snapshot to offer to a follower. It changes only if the former one is no use. */
  public SnapshotMetadata offer(NodeId follower, Raft raft, long now) {
    Transfer transfer = transfers.get(follower);
    SnapshotMetadata current = transfer == null ? null : find(transfer.snapshot, raft);
    if (current == null) {
      return choose(follower, raft);
    }
    if (now - transfer.progressedAt < (long) CHUNK_TIMEOUT * raft.electionTicks()) {
      return current;
    }
    transfers.put(follower, new Transfer(raft.snapshot().id(), true, now));
    return raft.snapshot();
  }

  /** Returns the snapshot with this id, or null if no member can send it, or it is too old. */
  private SnapshotMetadata find(UUID id, Raft raft) {
    for (SnapshotMetadata snapshot : snapshots.values()) {
      if (id.equals(snapshot.id()) && raft.continuesAfter(snapshot.last())) {
        return snapshot;
      }
    }
    SnapshotMetadata own = raft.snapshot();
    return own != null && id.equals(own.id()) ? own : null;
  }

  /** Returns the latest snapshot of the other followers, or else that of the leader. */
  private SnapshotMetadata choose(NodeId follower, Raft raft) {
    SnapshotMetadata best = null;
    for (Map.Entry<NodeId, SnapshotMetadata> other : snapshots.entrySet()) {
      SnapshotMetadata snapshot = other.getValue();
      if (!other.getKey().equals(follower)
          && raft.continuesAfter(snapshot.last())
          && (best == null || snapshot.index() > best.index())) {
        best = snapshot;
      }
    }
    return best == null ? raft.snapshot() : best;
  }

  /**
   * A follower requests a chunk, the next one or an earlier one again. Returns the member that
   * sends it, or null if only this node may have it.
   */
  public NodeId sender(NodeId follower, UUID snapshot, boolean isNext, Raft raft, long now) {
    Transfer transfer = transfers.get(follower);
    boolean isNew = transfer == null || find(transfer.snapshot, raft) == null;
    boolean isOwn = !isNew && transfer.isSentByLeader && snapshot.equals(transfer.snapshot);
    if (isNew || (isNext && snapshot.equals(transfer.snapshot))) {
      transfers.put(follower, new Transfer(snapshot, isOwn, now));
    }
    for (Map.Entry<NodeId, SnapshotMetadata> other : snapshots.entrySet()) {
      if (!isOwn && snapshot.equals(other.getValue().id())) {
        return other.getKey();
      }
    }
    return null;
  }
}
