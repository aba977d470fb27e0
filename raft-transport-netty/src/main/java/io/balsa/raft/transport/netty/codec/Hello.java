package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;

/**
 * The first message of the side that opens a connection. The {@code Hello} of a client contains
 * only its protocol versions and its role.
 *
 * @param minVersion the lowest supported protocol version
 * @param maxVersion the highest supported protocol version
 * @param role the code of the sender's role
 * @param lane the purpose of the connection, UNKNOWN for clients
 * @param target the node id that the sender wants to reach
 * @param address the address at which the sender looks for the target. A sender may know several
 * @param node the node id of the sender
 * @param process the number of the sender's process
 */
public record Hello(
    int minVersion,
    int maxVersion,
    int role,
    Lane lane,
    NodeId target,
    String address,
    NodeId node,
    long process) {
  /** The role code of nodes. */
  public static final int PEER = 1;

  /** The role code of clients, which are programs outside the cluster. */
  public static final int CLIENT = 2;

  /** The role code of clients that only send administrative requests. */
  public static final int ADMIN = 3;

  public Hello {
    boolean isComplete = role != PEER || (node != null && target != null && process > 0);
    if (!isComplete || minVersion < 1 || maxVersion < minVersion) {
      throw new IllegalArgumentException("incomplete Hello message");
    }
  }

  public static Hello ofPeer(ProcessId sender, Member target, Lane lane) {
    return new Hello(
        Wire.MIN_VERSION,
        Wire.MAX_VERSION,
        PEER,
        lane,
        target.id(),
        target.address(),
        sender.node(),
        sender.number());
  }

  /**
   * Returns the {@code Hello} of a client.
   *
   * @param role {@link #CLIENT} or {@link #ADMIN}
   */
  public static Hello ofClient(int role) {
    return new Hello(Wire.MIN_VERSION, Wire.MAX_VERSION, role, Lane.UNKNOWN, null, "", null, 0);
  }

  public boolean isOfClient() {
    return role == CLIENT || role == ADMIN;
  }

  /** Returns the process of a peer. */
  public ProcessId sender() {
    return new ProcessId(node, process);
  }

  /** Returns a description of the sender for log lines. */
  public String senderForLog() {
    return role == PEER ? node.toString() : "a client";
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
