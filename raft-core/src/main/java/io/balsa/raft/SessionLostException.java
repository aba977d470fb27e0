package io.balsa.raft;

/**
 * Thrown for a command whose session expired or was closed. The cluster may have executed the
 * command before the session ended, because a command can be sent several times. The caller can
 * read the state and then open another session.
 */
public final class SessionLostException extends OutcomeUnknownException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message the session and the reason
   */
  public SessionLostException(String message) {
    super(message);
  }
}
