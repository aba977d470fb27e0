package io.balsa.raft.coordination;

/**
 * Thrown if this process has lost a {@link Grant}, so that another process may have the lock.
 * Acquire the lock again before you continue.
 */
public final class GrantLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  GrantLostException(String message) {
    super(message);
  }
}
