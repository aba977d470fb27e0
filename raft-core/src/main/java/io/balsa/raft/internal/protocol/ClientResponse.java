package io.balsa.raft.internal.protocol;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.GroupSummary;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.status.NodeStatus;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The response of a node to a {@link ClientRequest}. */
public sealed interface ClientResponse {

  /**
   * The session is open.
   *
   * @param session the id of the session
   */
  record Opened(long session) implements ClientResponse {}

  /** The request succeeded and has no result. */
  record Done() implements ClientResponse {}

  /**
   * The command was executed, for this request or for an earlier one with the same sequence number.
   *
   * @param index the index of the command in the log
   * @param response the result of the state machine
   */
  record Executed(long index, byte[] response) implements ClientResponse {}

  /**
   * The cluster has the beginning of a large command, and waits for the next part.
   *
   * @param bytes the number of bytes that the cluster has. It is 0 if the client must start again,
   *     because the cluster has given the memory to another command
   */
  record Received(int bytes) implements ClientResponse {}

  /**
   * The request had no effect, because an earlier command of its session is missing. The client
   * sends it again when that command is executed or has failed.
   */
  record TooEarly() implements ClientResponse {}

  /**
   * The result of a query.
   *
   * @param value the result
   * @param index an index that covers the state that the client has seen
   * @param ageMicros the maximum age of the state when the query ran, in microseconds; -1 if it is
   *     not known
   * @param entries the number of committed entries that the node knew and had not applied
   */
  record Value(byte[] value, long index, long ageMicros, long entries) implements ClientResponse {
    /** Creates the result of a query that was linearizable, or did not ask for the age. */
    public Value(byte[] value, long index) {
      this(value, index, 0, 0);
    }
  }

  /**
   * The node's view of its cluster.
   *
   * @param node the node that responds
   * @param leader the leader, or null if the node knows none
   * @param version the active version of the state machine, according to the part of the log that
   *     the node has applied
   * @param configurationIndex the index of the configuration; the configuration with the highest
   *     index is the latest
   * @param configuration the members and their addresses
   */
  record Status(
      NodeId node,
      @Nullable NodeId leader,
      int version,
      long configurationIndex,
      Configuration configuration)
      implements ClientResponse {
    public Status {
      Objects.requireNonNull(node, "status without a node id");
    }
  }

  /**
   * The request was not executed, because this node is not the leader.
   *
   * @param status the node's view of the cluster, with the leader if it is known
   */
  record NotLeader(Status status) implements ClientResponse {}

  /**
   * The complete status of a node.
   *
   * @param status the status
   */
  record Report(NodeStatus status) implements ClientResponse {}

  /**
   * The latest events of a node.
   *
   * @param events the events, the oldest first
   */
  record Events(List<NodeEvent> events) implements ClientResponse {}

  /**
   * The counters and latencies of a node since its start.
   *
   * @param metrics the counters and latencies
   */
  record Metrics(NodeMetrics metrics) implements ClientResponse {}

  /**
   * A summary of the groups of a host.
   *
   * @param groups the groups, sorted by name
   */
  record Groups(List<GroupSummary> groups) implements ClientResponse {}

  /**
   * The node has a snapshot with everything that it had applied when it received the request.
   *
   * @param snapshot the snapshot
   */
  record SnapshotTaken(SnapshotMetadata snapshot) implements ClientResponse {}

  /**
   * A chunk of a snapshot.
   *
   * @param chunk the chunk with its checksum
   */
  record SnapshotChunk(Packet.SnapshotChunk chunk) implements ClientResponse {}

  /**
   * The request failed.
   *
   * @param failure the kind of failure, which determines the client's options
   * @param reason the reason in words, for the message of the exception
   * @param isFinal whether the cluster itself has refused the request when it applied its entry. A
   *     client then does not repeat the request, although a later one may succeed
   * @param code see {@link Failure#codeOf}
   */
  record Failed(Failure failure, String reason, boolean isFinal, String code)
      implements ClientResponse {
    /** Creates a failure whose kind alone tells whether the client repeats the request. */
    public Failed(Failure failure, String reason) {
      this(failure, reason, false, "");
    }

    /** Creates the failure from which {@link #exception} restores an exception. */
    public Failed(RaftException why, boolean isFinal) {
      this(Failure.of(why), Throwables.message(why), isFinal, Failure.codeOf(why));
    }

    /**
     * Returns the exception with which the request of the client fails.
     *
     * @return the exception that corresponds to the failure, with the reason
     */
    public RaftException exception() {
      return failure.exception(reason, code);
    }
  }
}
