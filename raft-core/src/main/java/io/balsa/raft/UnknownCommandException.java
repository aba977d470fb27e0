package io.balsa.raft;

import io.balsa.raft.status.NodeStatus;

/**
 * Thrown by a state machine for an unknown type of command, which a newer version of the
 * application has proposed.
 *
 * <p>If {@link StateMachine#checkKnown} throws it, the leader refuses the command, and the cluster
 * continues.
 *
 * <p>If {@link StateMachine#apply} throws it, the command is already in the log. The node then
 * applies no more commands, so that its state cannot diverge from the other nodes. The node has the
 * health {@link NodeStatus.State#OUTDATED}. An outdated node still replicates, votes and forwards
 * commands, but refuses reads and does not become the leader. After a restart with the newer
 * version, the node continues at the same command. For a command that no release will know, throw a
 * {@link CommandRejectedException}.
 */
public final class UnknownCommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message names the type of the command
   */
  public UnknownCommandException(String message) {
    super(message);
  }
}
