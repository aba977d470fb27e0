package io.balsa.raft.model;

/** The role of a node in its term (dissertation section 3.3). */
public enum Role {
  /** A role of a later release, as an older client or tool reads it. */
  UNKNOWN,
  /** The node follows a leader, or waits for one. */
  FOLLOWER,
  /**
   * The node asks the other nodes whether it could win an election, before it starts one
   * (dissertation section 9.6).
   */
  PRE_CANDIDATE,
  /** The node requests votes in an election. */
  CANDIDATE,
  /** The node replicates its log to the other nodes. */
  LEADER,
  /** The node was closed, has failed, or waits for its storage; its health says which. */
  STOPPED
}
