package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * Thrown for a request that was not executed and never will be. The caller can safely send the
 * request again, unless {@link #isPermanent()} returns true.
 */
public sealed class NotExecutedException extends RaftException permits CommandRejectedException {
  private static final long serialVersionUID = 1L;

  enum Kind {
    UNAVAILABLE,
    OVERLOAD,
    PERMANENT
  }

  private final Kind kind;

  /**
   * Creates the exception.
   *
   * @param message the reason
   */
  public NotExecutedException(String message) {
    this(message, Kind.UNAVAILABLE, null);
  }

  NotExecutedException(String message, Kind kind, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /**
   * Creates an exception for a request that was refused because the node is overloaded.
   *
   * @param message names the limit that was reached
   * @return the exception
   */
  public static NotExecutedException overload(String message) {
    return new NotExecutedException(message, Kind.OVERLOAD, null);
  }

  /**
   * Creates an exception for a request that will never be accepted.
   *
   * @param message names the mistake and the way out
   * @return the exception
   */
  public static NotExecutedException permanent(String message) {
    return new NotExecutedException(message, Kind.PERMANENT, null);
  }

  /**
   * Returns whether the request was refused because too many other requests are waiting
   * (backpressure).
   *
   * @return true if a pause before the next try helps
   */
  public boolean isOverload() {
    return kind == Kind.OVERLOAD;
  }

  /**
   * Returns whether the same request will be refused again, for example because it is too large, or
   * because the state machine has {@linkplain CommandRejectedException rejected} it.
   *
   * @return true if trying again is useless
   */
  public boolean isPermanent() {
    return kind == Kind.PERMANENT;
  }
}
