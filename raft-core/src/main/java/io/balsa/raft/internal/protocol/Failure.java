package io.balsa.raft.internal.protocol;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.SessionLostException;
import java.util.stream.Stream;

/**
 * The kinds of failure of a request. A kind and a reason replace an exception in messages between
 * processes. The order of the constants is part of the wire format.
 */
public enum Failure {
  /** The request may have been executed, or may be executed later. */
  UNKNOWN,
  /** The request was not executed, because the node is overloaded. Retry later. */
  BUSY,
  /** The request was not executed, because this node is unavailable. Try another node. */
  UNAVAILABLE,
  /** The request was not executed. The refusal is permanent: a retry fails on every node. */
  REFUSED,
  /**
   * The command was not executed, because its session has ended. Earlier commands of the session
   * may have been executed.
   */
  SESSION_LOST,
  /** The command was executed, but its result is not available. */
  RESPONSE_LOST,
  /** The request was not executed for another reason, for example without a leader. Retry later. */
  NOT_EXECUTED,
  /** The state machine has rejected the command. No earlier attempt has executed it. */
  REJECTED,
  /** The state machine has thrown another exception, and the cluster has undone the command. */
  UNDONE;

  /**
   * The reason with which a leader refuses the retry of a command that was undone. To a session, it
   * travels as {@link #REFUSED}, because it speaks only for one attempt, and {@link #UNDONE} is
   * final. Sessions recognize the refusal by this text, which therefore never changes.
   */
  public static final String EQUAL_COMMAND =
      "an equal command has thrown an exception and was undone, so this one is refused for a while,"
          + " and as long as a member is down. The log of each node has the stack trace";

  /**
   * Returns the kind of failure of an exception.
   *
   * @param why the exception that ended a request
   * @return the failure, from which {@link #exception} creates the same type of exception
   */
  public static Failure of(RaftException why) {
    if (why instanceof CommandFailedException) {
      return UNDONE;
    } else if (why instanceof CommandRejectedException) {
      return REJECTED;
    } else if (why instanceof NotExecutedException refusal) {
      if (refusal.isPermanent()) {
        return REFUSED;
      }
      return refusal.isOverload() ? BUSY : NOT_EXECUTED;
    } else if (why instanceof ClosedException) {
      return UNAVAILABLE;
    } else if (why instanceof SessionLostException) {
      return SESSION_LOST;
    } else if (why instanceof ResponseLostException) {
      return RESPONSE_LOST;
    }
    return UNKNOWN;
  }

  /**
   * Returns the code of a rejection, or the name of the {@link Reason} of another refusal.
   *
   * @param why the exception that ended a request
   * @return the code for {@link #exception}, or an empty text
   */
  public static String codeOf(RaftException why) {
    if (why instanceof CommandRejectedException rejection) {
      return rejection.code();
    }
    return why instanceof NotExecutedException refusal ? refusal.reason().name() : "";
  }

  /**
   * Returns the reason of a refusal.
   *
   * @param code see {@link #codeOf}
   * @return {@link Reason#OTHER} for no code, and for that of a later release
   */
  public static Reason reasonOf(String code) {
    return Stream.of(Reason.values())
        .filter(r -> r.name().equals(code))
        .findAny()
        .orElse(Reason.OTHER);
  }

  /**
   * Returns the exception with which the request fails.
   *
   * @param reason the message of the exception
   * @param code see {@link #codeOf}; empty if an older node has sent none
   * @return a new exception
   */
  public RaftException exception(String reason, String code) {
    return switch (this) {
      case UNKNOWN -> new OutcomeUnknownException(reason);
      case BUSY -> NotExecutedException.overload(reason);
      case UNAVAILABLE -> new ClosedException(reason, null);
      case REFUSED -> NotExecutedException.permanent(reasonOf(code), reason);
      case SESSION_LOST -> new SessionLostException(reason);
      case RESPONSE_LOST -> new ResponseLostException(reason);
      case NOT_EXECUTED -> new NotExecutedException(reasonOf(code), reason);
      case REJECTED -> CommandRejectedException.withCode(code, reason);
      case UNDONE -> new CommandFailedException(reason);
    };
  }
}
