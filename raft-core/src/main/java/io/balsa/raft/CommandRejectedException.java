package io.balsa.raft;

import io.balsa.raft.status.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link StateMachine#apply} to reject an invalid command, before the command has changed
 * anything. The node continues with the next command. The proposal fails with an exception of this
 * type, which has the same message and {@linkplain #withCode code}.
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
  private static final int MAX_CODE = 100;

  private final String code;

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
    this("", reason, cause);
  }

  CommandRejectedException(String code, String reason, @Nullable Throwable cause) {
    super(Reason.OTHER, true, brief(reason, MAX_REASON), cause);
    this.code = brief(code, MAX_CODE);
  }

  /**
   * Creates a rejection that a program can recognize by its {@link #code}.
   *
   * @param code a constant of the application, such as {@code INSUFFICIENT_FUNDS}, of which the
   *     caller gets the first 100 characters. The codes of Balsa itself begin with {@code balsa.}
   * @param reason the reason for the caller, who gets its first 1,000 characters
   * @return the exception
   */
  public static CommandRejectedException withCode(String code, String reason) {
    return new CommandRejectedException(code, reason, null);
  }

  /**
   * Returns the code of the rejection. Balsa itself uses {@code balsa.undecodable} for a request
   * that the codec cannot decode, {@code balsa.unstorable} for a key or a row that a table refuses,
   * and {@code balsa.skipped} for a command that an operator has skipped.
   *
   * @return the code, or an empty text if there is none. Codes of commands begin with log format 3,
   *     which becomes active when all members know it and no operator holds the version
   */
  public String code() {
    return code;
  }

  private static String brief(@Nullable String text, int maxLength) {
    String known = String.valueOf(text);
    return known.substring(0, Math.min(known.length(), maxLength));
  }
}
