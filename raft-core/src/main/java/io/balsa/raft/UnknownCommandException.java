package io.balsa.raft;

import io.balsa.raft.status.NodeStatus;

/**
 * Thrown by {@link StateMachine#apply} for an unknown type of command, which a newer version of the
 * application has proposed.
 *
 * <p>After an {@code UnknownCommandException}, the node applies no more commands, so that its state
 * cannot diverge from the other nodes. The node then has the health {@link
 * NodeStatus.State#OUTDATED}. An outdated node still replicates, votes and forwards commands, but
 * refuses reads and does not become the leader. After a restart with the newer version, the node
 * continues at the same command. For a command that no release will know, throw a {@link
 * CommandRejectedException}.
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
