package io.balsa.raft.internal.support;

import io.balsa.raft.CommandRejectedException;
import org.jspecify.annotations.NullMarked;

/**
 * The rejections that the library creates in place of the state machine. Their reasons are meant
 * for developers and operators, not for the application's users. Only the reason travels back to
 * the caller, so its text identifies them.
 */
@NullMarked
public final class Rejections {
  private static final String UNDECODABLE = "cannot decode the request: ";
  private static final String SKIPPED = " was skipped because of balsa.skip";

  private Rejections() {}

  public static CommandRejectedException undecodable(Exception cause) {
    return new CommandRejectedException(UNDECODABLE + cause, cause);
  }

  public static CommandRejectedException skipped(long index) {
    return new CommandRejectedException("the command at index " + index + SKIPPED);
  }

  /** Returns whether a rejection, possibly from another process, is one of these. */
  public static boolean isOfLibrary(CommandRejectedException rejection) {
    String reason = String.valueOf(rejection.getMessage());
    return reason.startsWith(UNDECODABLE) || reason.endsWith(SKIPPED);
  }
}
