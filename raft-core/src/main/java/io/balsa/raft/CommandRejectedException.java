package io.balsa.raft;

import io.balsa.raft.status.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link StateMachine#apply} to reject an invalid command, before the command has changed
 * anything. The node continues with the next command. The proposal fails with an exception of this
 * type, which has the same message.
 *
 * <p>The decision must be as deterministic as the rest of {@code apply}, and may depend on the
 * state. A node that does not reject the same commands as the majority is {@linkplain
 * NodeStatus.State#DIVERGED diverged}. So a release that changes the validation must keep the old
 * rules until its {@linkplain CommandContext#version() version} is active.
 */
public sealed class CommandRejectedException extends NotExecutedException
    permits CommandFailedException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_REASON = 1000;

  /**
   * Creates the exception.
   *
   * @param reason the reason for the caller, who gets its first 1,000 characters
   */
  public CommandRejectedException(String reason) {
    this(reason, null);
  }

  /**
   * Creates the exception for a command that cannot be decoded. The nodes log such rejections from
   * time to time, because the command may come from another release.
   *
   * @param reason the reason for the caller, who gets its first 1,000 characters
   * @param cause the failure of the decoder; it does not reach other processes
   */
  public CommandRejectedException(String reason, @Nullable Throwable cause) {
    super(brief(String.valueOf(reason)), Kind.PERMANENT, cause);
  }

  private static String brief(String reason) {
    return reason.substring(0, Math.min(reason.length(), MAX_REASON));
  }
}
