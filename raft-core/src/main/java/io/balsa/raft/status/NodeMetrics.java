package io.balsa.raft.status;

import io.balsa.raft.model.NodeId;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The counters and latencies of a node since it started, and the resources that the node uses now.
 * Only the library implements this interface, and later releases add methods.
 *
 * <p>The leader records the durations {@code queue}, {@code leaderDisk}, {@code replication} and
 * {@code apply} for each command that it commits, including commands that other nodes forwarded.
 * The histograms {@code fsync}, {@code commit} and {@code snapshot}, and those of reads, cover only
 * the operations of this node.
 */
public interface NodeMetrics {
  /**
   * Returns the number of elections that this node started, including those that ended after the
   * pre-vote.
   */
  long elections();

  /**
   * Returns how often this node became the leader. The sum over all nodes is the number of leader
   * changes in the cluster.
   */
  LeaderChanges leaderChanges();

  /** Returns how often the storage failed. */
  long storageFailures();

  /** Returns the number of requests that were refused because of overload. */
  long rejectedRequests();

  /**
   * Returns the number of requests that failed because this node found no leader within their
   * timeout.
   */
  long requestsWithoutLeader();

  /**
   * Returns the number of requests that took longer than half an election timeout, or had no result
   * within their timeout.
   */
  long slowRequests();

  /**
   * Returns the time from the call of {@code propose}, or the arrival of a command from another
   * node, until the leader appends the command to its log.
   */
  LatencyHistogram queue();

  /**
   * Returns the time from the append of a command to the log until the leader has it on its own
   * disk. The time is at most {@code replication}.
   */
  LatencyHistogram leaderDisk();

  /** Returns the time to write and sync the entries that wait for the disk. */
  LatencyHistogram fsync();

  /** Returns the time from the append of a command to the log until a quorum has it on disk. */
  LatencyHistogram replication();

  /** Returns the time from the commit of a command until the state machine has executed it. */
  LatencyHistogram apply();

  /** Returns the time from the call of {@code propose} on this node to the result. */
  LatencyHistogram commit();

  /**
   * Returns the time from the call of {@code read}, or of {@code readWhen} if the query has a
   * result at once, to the result.
   */
  LatencyHistogram read();

  /** Returns the time from the call of {@code leaseRead} to its result. */
  LatencyHistogram leaseRead();

  /** Returns the time from the call of {@code staleRead} to its result. */
  LatencyHistogram staleRead();

  /** Returns the time from the call of {@code readAfter} to its result. */
  LatencyHistogram readAfter();

  /** Returns the time to write a snapshot to the disk. */
  LatencyHistogram snapshot();

  /**
   * Returns the number of checkpoints at which this node, as the leader, found different results or
   * a different state on another node; see {@link NodeStatus.Condition#RESULTS_DIFFER} and {@link
   * NodeStatus.Condition#STATES_DIFFER}.
   */
  long differentResults();

  /**
   * Returns the number of commands that have thrown an exception, and that the cluster has undone;
   * see {@link NodeStatus.Condition#COMMAND_SKIPPED}.
   */
  long skippedCommands();

  /** Returns the free space on the disk of the log, or -1 if the storage does not know it. */
  long freeDiskBytes();

  /** Returns the size of the log in bytes. */
  long logBytes();

  /** Returns the number of files of the log. */
  int logSegments();

  /** Returns the size of the messages that wait for the network, in bytes, for each peer. */
  Map<NodeId, Long> sendQueueBytes();

  /**
   * Returns the number of open sessions, according to the part of the log that this node has
   * applied.
   */
  int sessions();

  /** Returns the number of clients that are connected to this node. */
  int clients();

  /**
   * Returns the number of threads that run code of the application now: the state machine, a query,
   * or a callback of a future.
   */
  int busyThreads();

  /** Returns the time at which the certificate of this node expires, or null without TLS. */
  @Nullable Instant certificateExpiry();

  /** The number of times that a node became the leader, for each reason. */
  interface LeaderChanges {
    /**
     * Returns how often the node had found no leader since it started, for example because all
     * nodes started at the same time.
     */
    long start();

    /**
     * Returns how often the former leader transferred its leadership, because it was closed, or
     * because an operator or a priority required it.
     */
    long transfer();

    /**
     * Returns how often the connection to the former leader broke, for example because its process
     * crashed.
     */
    long connection();

    /**
     * Returns how often the former leader sent no heartbeats for an election timeout. The former
     * leader's process was paused, it had lost the connection to the majority, or its disk did not
     * respond.
     */
    long silence();
  }
}
