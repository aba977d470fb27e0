package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a request fails. The subclass determines how the caller should continue:
 *
 * <ul>
 *   <li>{@link NotExecutedException}: try again, unless the refusal is permanent.
 *   <li>{@link OutcomeUnknownException}: find out first whether the command was executed. After a
 *       {@link SessionLostException}, also open another session.
 *   <li>{@link ResponseLostException}: the command was executed; read the state.
 *   <li>{@link ClosedException}: use another node.
 * </ul>
 */
public abstract sealed class RaftException extends RuntimeException
    permits NotExecutedException, OutcomeUnknownException, ResponseLostException, ClosedException {
  private static final long serialVersionUID = 1L;

  RaftException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * Returns whether the cluster may have executed the command. If this method returns true, read
   * the state before you try again.
   *
   * @return false for {@link NotExecutedException} and {@link ClosedException}
   */
  public boolean mayBeExecuted() {
    return !(this instanceof NotExecutedException || this instanceof ClosedException);
  }
}
