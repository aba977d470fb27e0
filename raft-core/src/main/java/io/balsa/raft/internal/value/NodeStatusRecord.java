package io.balsa.raft.internal.value;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.UnreachablePeer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link NodeStatus}. */
public record NodeStatusRecord(
    NodeId id,
    Health health,
    Check ready,
    Check safeToStop,
    Role role,
    long term,
    @Nullable NodeId leader,
    long lastIndex,
    long commitIndex,
    long leaderCommitIndex,
    long appliedIndex,
    Duration lag,
    long snapshotIndex,
    @Nullable DownloadProgress snapshotDownload,
    List<Follower> followers,
    List<UnreachablePeer> unreachablePeers,
    long pendingRequestBytes,
    long applyQueueBytes,
    int version,
    long configurationIndex,
    Configuration configuration,
    Duration electionTimeout,
    boolean versionHeld,
    int logFormat,
    int supportedLogFormat)
    implements NodeStatus {

  public NodeStatusRecord {
    // Messages between processes have an empty download in place of null.
    if (snapshotDownload != null && snapshotDownload.from() == null) {
      snapshotDownload = null;
    }
  }

  /** The implementation of {@link Follower}. */
  public record FollowerRecord(
      NodeId id,
      Replication replication,
      long matchIndex,
      long behind,
      long behindBytes,
      Duration silence,
      Duration replicationTime)
      implements Follower {}

  /** The implementation of {@link DownloadProgress}. */
  public record DownloadProgressRecord(NodeId from, long index, long received, long bytes)
      implements DownloadProgress {}
}
