package io.balsa.raft.internal.value;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.LatencyHistogram;
import io.balsa.raft.status.NodeMetrics;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link NodeMetrics}. */
public record NodeMetricsRecord(
    long elections,
    LeaderChanges leaderChanges,
    long storageFailures,
    long rejectedRequests,
    long requestsWithoutLeader,
    long slowRequests,
    LatencyHistogram queue,
    LatencyHistogram leaderDisk,
    LatencyHistogram fsync,
    LatencyHistogram replication,
    LatencyHistogram apply,
    LatencyHistogram commit,
    LatencyHistogram read,
    LatencyHistogram leaseRead,
    LatencyHistogram staleRead,
    LatencyHistogram readAfter,
    LatencyHistogram snapshot,
    long differentResults,
    long freeDiskBytes,
    long logBytes,
    int logSegments,
    List<SendQueue> sendQueues,
    int sessions,
    int clients,
    int busyThreads,
    @Nullable Instant certificateExpiry,
    long skippedCommands)
    implements NodeMetrics {

  public NodeMetricsRecord {
    // Messages between processes have the time 0 in place of null.
    if (Instant.EPOCH.equals(certificateExpiry)) {
      certificateExpiry = null;
    }
  }

  @Override
  public Map<NodeId, Long> sendQueueBytes() {
    Map<NodeId, Long> all = new TreeMap<>();
    sendQueues.forEach(queue -> all.put(queue.peer, queue.bytes));
    return all;
  }

  /** The size of the messages that wait for the network to a peer. */
  public record SendQueue(NodeId peer, long bytes) {}

  /** The implementation of {@link LeaderChanges}. */
  public record LeaderChangesRecord(long start, long transfer, long connection, long silence)
      implements LeaderChanges {}
}
