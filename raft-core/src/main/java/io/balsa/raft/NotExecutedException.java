package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * Thrown for a request that was not executed and never will be. The caller can safely send the
 * request again, unless {@link #isPermanent()} returns true.
 */
public sealed class NotExecutedException extends RaftException permits CommandRejectedException {
  private static final long serialVersionUID = 1L;

  /** The causes that a caller may treat differently. Later releases can add constants. */
  public enum Reason {
    /** No leader could be reached, or no majority has confirmed it. Try again, or another node. */
    NO_LEADER,
    /** Too many other requests are waiting. Try again after a pause. */
    OVERLOAD,
    /** The time ran out before the request had its turn, or before a waiting query had a result. */
    TIMEOUT,
    /** The request needs a version or a log format that not all members have yet. */
    VERSION_NOT_ACTIVE,
    /** The release of the leader does not know the command. */
    UNKNOWN_COMMAND,
    /** The authorizer of a node refuses this client. */
    NOT_PERMITTED,
    /** Any other cause, such as a rejection, or a cause that an older node has not named. */
    OTHER
  }

  private final Reason reason;
  private final boolean isPermanent;

  /**
   * Creates the exception, with the reason {@link Reason#OTHER}.
   *
   * @param message describes the cause
   */
  public NotExecutedException(String message) {
    this(Reason.OTHER, message);
  }

  /**
   * Creates the exception for a request that may succeed later.
   *
   * @param reason the kind of cause
   * @param message describes the cause
   */
  public NotExecutedException(Reason reason, String message) {
    this(reason, false, message, null);
  }

  NotExecutedException(
      Reason reason, boolean isPermanent, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
    this.isPermanent = isPermanent;
  }

  /**
   * Creates an exception for a request that was refused because the node is overloaded.
   *
   * @param message names the limit that was reached
   * @return the exception
   */
  public static NotExecutedException overload(String message) {
    return new NotExecutedException(Reason.OVERLOAD, message);
  }

  /**
   * Creates an exception for a request that will never be accepted.
   *
   * @param message names the mistake and the way out
   * @return the exception
   */
  public static NotExecutedException permanent(String message) {
    return permanent(Reason.OTHER, message);
  }

  /**
   * Like {@link #permanent(String)}, with a reason.
   *
   * @param reason the kind of cause
   * @param message names the mistake and the way out
   * @return the exception
   */
  public static NotExecutedException permanent(Reason reason, String message) {
    return new NotExecutedException(reason, true, message, null);
  }

  /**
   * Returns the kind of cause. Unlike the message, it stays the same in later releases.
   *
   * @return the reason
   */
  public Reason reason() {
    return reason;
  }

  /**
   * Returns whether the request was refused because too many other requests are waiting
   * (backpressure).
   *
   * @return true if a pause before the next try helps
   */
  public boolean isOverload() {
    return reason == Reason.OVERLOAD;
  }

  /**
   * Returns whether the same request will be refused again, for example because it is too large, or
   * because the state machine has {@linkplain CommandRejectedException rejected} it.
   *
   * @return true if trying again is useless
   */
  public boolean isPermanent() {
    return isPermanent;
  }
}
