package io.balsa.raft.internal.host;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Packet;

/**
 * The node of a group on another host, as its local node knows it since the hosts are connected.
 * The volatile fields can be read by any thread. Everything else is guarded by the {@link
 * HostLink}.
 */
final class RemoteNode {
  final NodeId id;

  /** The identity that the other node has presented, or null. */
  Packet.HostedGroup presented;

  /** The identity that the local node has presented to the other one, or null. */
  Packet.HostedGroup sent;

  long sentAt;

  /**
   * Whether the connection was lost since the other node presented itself. The other node may not
   * have noticed the loss, and then sends to a closed channel.
   */
  volatile boolean isLost;

  /** The channel for the packets of the other node, or 0 if they are refused. */
  long inbound;

  /** The channel for packets to the other node, or 0 if its packets are refused. */
  volatile long outbound;

  /** Whether both nodes accept each other. */
  volatile boolean isOpen;

  /** The reason why the packets of the other node are refused, or an empty string. */
  volatile String refusal = "";

  /** The time since which the nodes have not accepted each other. */
  volatile long closedSince;

  RemoteNode(NodeId id, long now) {
    this.id = id;
    closedSince = now;
  }

  /** Changes {@link #isOpen}, and remembers the time. */
  void setOpen(boolean open, long now) {
    if (isOpen && !open) {
      closedSince = now;
    }
    isOpen = open;
  }
}
