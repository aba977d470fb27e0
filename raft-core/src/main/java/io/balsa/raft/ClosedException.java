package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * Thrown for a request that was not executed, because this node is closed or has failed for good.
 * The caller can send the request to another node.
 */
public final class ClosedException extends RaftException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message the node and the reason
   * @param cause the failure that stopped the node, or null
   */
  public ClosedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
