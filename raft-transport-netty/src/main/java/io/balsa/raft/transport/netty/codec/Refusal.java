package io.balsa.raft.transport.netty.codec;

/**
 * The reason why a node refuses a connection. Do not change the order of the constants, which is
 * part of the wire format.
 */
public enum Refusal {
  NONE,
  /** A refusal of a later version. */
  UNKNOWN,
  /** The nodes have no common protocol version, usually after an upgrade that skipped a release. */
  VERSION,
  /** The role or the lane is unknown. */
  ROLE,
  /** The node has not started its transport yet. */
  STARTING,
  /** The other side wants to reach another node, or has the id of this node. */
  OTHER_NODE,
  /** The certificate belongs to another node or cluster. */
  CERTIFICATE,
  /** The {@code Authorizer} refused the peer. */
  NOT_PERMITTED,
  /** Too many clients are connected. */
  FULL
}
