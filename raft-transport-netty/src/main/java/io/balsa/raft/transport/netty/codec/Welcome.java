package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.NodeId;

/**
 * The response of a node to the {@link Hello} of a new connection: its process, or a refusal.
 *
 * @param version the chosen protocol version, 0 with a refusal
 * @param refusal the refusal
 * @param reason the reason for log files, empty without a refusal
 * @param node the node id of the sender, null with a refusal
 * @param process the number of the sender's process, 0 with a refusal
 */
public record Welcome(int version, Refusal refusal, String reason, NodeId node, long process) {
  public Welcome {
    reason = Wire.printable(reason);
    if (refusal == Refusal.NONE && (version < 1 || node == null || process <= 0)) {
      throw new IllegalArgumentException("incomplete Welcome message");
    }
  }

  public static Welcome accepted(int version, ProcessId sender) {
    return new Welcome(version, Refusal.NONE, "", sender.node(), sender.number());
  }

  public static Welcome refused(Refusal refusal, String reason) {
    return new Welcome(0, refusal, reason, null, 0);
  }

  /** Returns the process that has accepted the connection. */
  public ProcessId sender() {
    return new ProcessId(node, process);
  }

  public boolean isRefusal() {
    return refusal != Refusal.NONE;
  }
}
