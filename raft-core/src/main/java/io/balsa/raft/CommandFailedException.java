package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/**
 * The command has met a bug: {@link StateMachine#apply} threw a {@link RuntimeException} on every
 * member. The cluster has undone the command, so it has no effect, and all others continue.
 *
 * <p>Each undo pauses the cluster. So a command with the same bytes fails with this exception, too,
 * without being tried: for 5 s at first, longer after each further undo, and while a member is
 * down.
 *
 * <p>The message contains the text of that exception, so do not show it to the users of a service.
 * The log of each node has the stack trace.
 */
@NullMarked
public final class CommandFailedException extends CommandRejectedException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception, for example in a test of a caller.
   *
   * @param reason the message, of which the first 1,000 characters are kept
   */
  public CommandFailedException(String reason) {
    super(reason);
  }
}
