package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * Thrown for data of a request that is malformed or exceeds a limit, such as a command that is too
 * large or the text of a {@link ReadToken}. Nothing was sent to the cluster. Such data often comes
 * from the application's own callers, so the Spring Boot starter responds with the status 400.
 */
public final class InvalidInputException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message what is wrong
   */
  public InvalidInputException(String message) {
    super(message);
  }

  /**
   * Creates the exception with a cause.
   *
   * @param message what is wrong
   * @param cause the failure of a parser or an encoder
   */
  public InvalidInputException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
