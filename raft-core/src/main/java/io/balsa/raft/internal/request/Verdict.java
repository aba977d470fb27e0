package io.balsa.raft.internal.request;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.internal.support.LogFormat;
import org.jspecify.annotations.NullMarked;

/** What the check has found out about a proposal. */
@NullMarked
public sealed interface Verdict {
  Verdict PASSED = new Known(LogFormat.FIRST);
  Verdict INCOMPLETE = new Incomplete();

  /** The command may enter the log if its {@link LogFormat} is active. */
  record Known(int format) implements Verdict {}

  /** The command must not enter the log. */
  record Refused(NotExecutedException why) implements Verdict {}

  /**
   * The proposal is the last part of a command whose other parts the leader does not have. They may
   * be executed, dropped, or not applied yet. The log then gets the part without its bytes, which
   * cannot complete an unchecked command, and whose response tells the session how to go on.
   */
  record Incomplete() implements Verdict {}
}
