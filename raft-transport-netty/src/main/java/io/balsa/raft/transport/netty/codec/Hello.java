package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.HandshakeIdentity;
import io.balsa.raft.spi.Identity;
import java.nio.charset.StandardCharsets;

/**
 * The first frame of the side that opens a connection: its identity, the node that it wants to
 * reach, and its group.
 *
 * <p>The {@code Hello} of a client contains only its protocol versions, its role and the group.
 *
 * @param minVersion the lowest supported protocol version
 * @param maxVersion the highest supported protocol version
 * @param role the code of the sender's role
 * @param lane the purpose of the connection, UNKNOWN for clients
 * @param target the node id that the sender wants to reach
 * @param process the number of the sender's process; a later process has a higher one
 * @param group the name of the group of the connection
 * @param sender the identity of the sender in the group, or null for clients
 */
public record Hello(
    int minVersion,
    int maxVersion,
    int role,
    Lane lane,
    NodeId target,
    long process,
    String group,
    HandshakeIdentity sender) {

  /** The role code of nodes. */
  public static final int PEER = 1;

  /** The role code of clients, which are programs outside the cluster. */
  public static final int CLIENT = 2;

  /** The role code of clients that only send administrative requests. */
  public static final int ADMIN = 3;

  private static final int MAX_GROUP_BYTES = 255;

  public Hello {
    sender = complete(sender);
    boolean isComplete =
        role == CLIENT || role == ADMIN || sender != null && target != null && process > 0;
    if (!isComplete || minVersion < 1 || maxVersion < minVersion) {
      throw new IllegalArgumentException("incomplete Hello message");
    }
    checkGroup(group);
  }

  /** Returns an identity, or null if one of its ids is missing. */
  static HandshakeIdentity complete(HandshakeIdentity sender) {
    Identity id = sender == null ? null : sender.identity();
    boolean isComplete =
        id != null && id.clusterId() != null && id.nodeId() != null && id.incarnation() != null;
    return isComplete ? sender : null;
  }

  /**
   * Returns the name of a group.
   *
   * @throws IllegalArgumentException if the name is empty or too long
   */
  public static String checkGroup(String name) {
    int length = name.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0 || length > MAX_GROUP_BYTES) {
      throw new IllegalArgumentException(
          "group name must have 1 to " + MAX_GROUP_BYTES + " bytes in UTF-8: " + length);
    }
    return name;
  }

  /**
   * Returns the {@code Hello} of a client that connects to a group.
   *
   * @param role {@link #CLIENT} or {@link #ADMIN}
   */
  public static Hello ofClient(int role, String group) {
    return new Hello(Wire.MIN_VERSION, Wire.MAX_VERSION, role, Lane.UNKNOWN, null, 0, group, null);
  }

  /** Returns whether the sender is a client. */
  public boolean isOfClient() {
    return role == CLIENT || role == ADMIN;
  }

  /** Returns the node id of the sender, or null for a client. */
  public NodeId node() {
    return sender == null ? null : sender.identity().nodeId();
  }

  /** Returns a description of the sender for log lines. */
  public String senderForLog() {
    return sender == null ? "a client" : node().toString();
  }

  /** Returns the highest protocol version that both sides support. */
  public int commonVersion() {
    return Math.min(maxVersion, Wire.MAX_VERSION);
  }

  /** Returns the reason why two nodes have no common protocol version, or null if they have one. */
  public String versionMismatch() {
    return minVersion <= Wire.MAX_VERSION && maxVersion >= Wire.MIN_VERSION
        ? null
        : ("this node supports the protocol versions %d to %d, and %s supports %d to %d."
                + " Upgrade or downgrade by one minor release at a time")
            .formatted(Wire.MIN_VERSION, Wire.MAX_VERSION, senderForLog(), minVersion, maxVersion);
  }
}
