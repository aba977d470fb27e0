package io.balsa.raft.internal.support;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Thrown for data that an application typically takes from its own callers, if it is malformed or
 * exceeds a limit. The type lets the Spring Boot starter tell such input from the application's own
 * {@link IllegalArgumentException}s.
 */
@NullMarked
public final class InvalidInputException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public InvalidInputException(String message) {
    super(message);
  }

  public InvalidInputException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
