package io.balsa.raft;

/**
 * The counters and latencies of a node since its start.
 *
 * <p>The leader records the durations {@code queue}, {@code leaderDisk}, {@code replication} and
 * {@code apply} for each command that it commits, including commands that other nodes forwarded.
 * The histograms {@code diskSync}, {@code commit} and {@code snapshot}, and those of reads, cover
 * only the operations of this node.
 *
 * @param elections the number of elections that this node started, including those that ended after
 *     the pre-vote
 * @param leaderChanges how often this node became the leader. The sum over all nodes is the number
 *     of leader changes in the cluster
 * @param storageFailures how often the storage failed
 * @param rejectedRequests the number of requests that were refused because of overload
 * @param requestsWithoutLeader the number of requests that failed because this node found no leader
 *     within their timeout
 * @param slowRequests the number of requests that took longer than half an election timeout, or had
 *     no result within their timeout
 * @param queue the time from the call of {@code propose}, or the arrival of a command from another
 *     node, until the leader appends the command to its log
 * @param leaderDisk the time from the append of a command to the log until the leader has it on its
 *     own disk. The time is at most {@code replication}
 * @param diskSync the time to write and sync the entries that wait for the disk
 * @param replication the time from the append of a command to the log until a quorum has it on disk
 * @param apply the time from the commit of a command until the state machine has executed it
 * @param commit the time from the call of {@code propose} on this node to the result
 * @param read the time from the call of {@code read}, or of {@code readWhen} if the query has a
 *     result at once, to the result
 * @param leaseRead the time from the call of {@code leaseRead} to its result
 * @param staleRead the time from the call of {@code staleRead} to its result
 * @param readAfter the time from the call of {@code readAfter} to its result
 * @param snapshot the time to write a snapshot to the disk
 * @param differentResults the number of checkpoints at which this node, as the leader, found other
 *     results on another node; see {@link NodeStatus.Condition#RESULTS_DIFFER}
 */
public record NodeMetrics(
    long elections,
    LeaderChanges leaderChanges,
    long storageFailures,
    long rejectedRequests,
    long requestsWithoutLeader,
    long slowRequests,
    LatencyHistogram queue,
    LatencyHistogram leaderDisk,
    LatencyHistogram diskSync,
    LatencyHistogram replication,
    LatencyHistogram apply,
    LatencyHistogram commit,
    LatencyHistogram read,
    LatencyHistogram leaseRead,
    LatencyHistogram staleRead,
    LatencyHistogram readAfter,
    LatencyHistogram snapshot,
    long differentResults) {

  /**
   * The number of times that a node became the leader, for each reason.
   *
   * @param start the node had found no leader since its start, for example because all nodes
   *     started at the same time
   * @param transfer the former leader transferred its leadership, because it was closed, or because
   *     an operator or a priority required it
   * @param connection the connection to the former leader broke, for example because its process
   *     crashed
   * @param silence the former leader sent no heartbeats for an election timeout. The former
   *     leader's process was paused, it had lost the connection to the majority, or its disk did
   *     not respond
   */
  public record LeaderChanges(long start, long transfer, long connection, long silence) {}
}
