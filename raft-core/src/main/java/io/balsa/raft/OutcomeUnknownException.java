package io.balsa.raft;

/**
 * Thrown if the leader was lost or did not respond in time. The cluster may have executed the
 * command, may execute it later, or may never execute it. If you propose the command again, the
 * cluster may execute it twice, also in a {@link Session}. Read the state first, or repeat only
 * idempotent commands.
 */
public sealed class OutcomeUnknownException extends RaftException permits SessionLostException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message the reason
   */
  public OutcomeUnknownException(String message) {
    super(message, null);
  }
}
