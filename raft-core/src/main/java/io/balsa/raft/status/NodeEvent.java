package io.balsa.raft.status;

import io.balsa.raft.model.NodeId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An event in the history of a node, for operators. Merge the events of all nodes by time to see,
 * for example, why the leader changed. Only the library implements this interface, and later
 * releases add methods.
 */
public interface NodeEvent {
  /** Returns the time of the event, by the wall clock of the node. */
  Instant time();

  /** Returns the subject of the event. */
  Kind kind();

  /** Returns whether the log line of the event is a warning or an error. */
  boolean isProblem();

  /** Returns the latest term that the node knew. */
  long term();

  /** Returns the leader of this term, or null if the node did not know it. */
  @Nullable NodeId leader();

  /** Returns the first log index that the event is about, or 0. */
  long firstIndex();

  /** Returns the last log index that the event is about, or 0. */
  long lastIndex();

  /** Returns a description, as in the log line of the event. */
  String text();

  /** The subjects of events. */
  enum Kind {
    /** A subject of a later release, as an older client or tool reads it. */
    UNKNOWN,
    /**
     * The node opened its log after the start of its process, or after a failure of its storage.
     */
    START,
    /** The node failed, was closed, or waits for a condition. */
    NODE,
    /** The event loop of the node does not run, or did not run for some time. */
    PAUSE,
    /** The node changed its role. The text gives the reason. */
    ROLE,
    /** The node became a candidate, because the former leader transferred its leadership. */
    TRANSFER,
    /** The node granted or refused its vote to a candidate. */
    VOTE,
    /** The node found or lost the leader. */
    LEADER,
    /**
     * The node removed the entries from an index on, because the leader has other ones. Without an
     * index, it replaced its log with a snapshot.
     */
    LOG,
    /** The members of the cluster changed. */
    MEMBERS,
    /** A connection to another node was opened or closed. */
    CONNECTION,
    /** The node refused an invalid message. */
    REFUSAL,
    /** The node took or received a snapshot, or failed to do so. */
    SNAPSHOT,
    /** The storage failed, works again, or is slow. */
    STORAGE,
    /** The state machine or a callback blocks or failed, or the active version changed. */
    STATE_MACHINE,
    /** A request took a long time. */
    SLOW_REQUEST,
    /** Requests got no result. Their outcome may be unknown. */
    NO_RESULT
  }
}
