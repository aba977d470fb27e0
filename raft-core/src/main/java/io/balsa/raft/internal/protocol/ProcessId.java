package io.balsa.raft.internal.protocol;

import io.balsa.raft.model.NodeId;

/**
 * One run of a node or host. Two processes can claim the same node id: after a restart, after a
 * data directory was copied, or if they belong to different clusters.
 *
 * @param node the id of the node or host
 * @param number positive; a process that started later has a higher number
 */
public record ProcessId(NodeId node, long number) implements Comparable<ProcessId> {
  public ProcessId {
    if (node == null || number <= 0) {
      throw new IllegalArgumentException("invalid process " + number + " of node " + node);
    }
  }

  @Override
  public int compareTo(ProcessId other) {
    int byNode = node.compareTo(other.node);
    return byNode != 0 ? byNode : Long.compare(number, other.number);
  }
}
