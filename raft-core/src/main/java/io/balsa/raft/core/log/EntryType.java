package io.balsa.raft.core.log;

import io.balsa.raft.model.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * The type of a log entry. Do not change the order of the constants, which is part of the file and
 * wire formats.
 */
public enum EntryType {
  /** A command for the state machine. */
  COMMAND,
  /**
   * The empty entry that a leader appends at the start of its term (dissertation section 3.6.2), or
   * a readable note.
   */
  NO_OP,
  /** A {@link Configuration}, in force as soon as it is in the log (dissertation chapter 4). */
  CONFIGURATION,
  /**
   * A request of a client session: its start, a command, a keep-alive or its end (dissertation
   * section 6.3).
   */
  SESSION,
  /** The active version of the state machine from this index on. */
  VERSION,
  /** A position at which the replicas compare their states and results. */
  CHECKPOINT,
  /**
   * Stores the log time, ends expired sessions, and fires the timers of the state machine that are
   * due.
   */
  TIMER,
  /** Names an earlier command that has thrown on every member, and counts as rejected. */
  SKIP;

  private static final EntryType[] BY_CODE = values();

  /**
   * Returns the code of this type in files and on the wire.
   *
   * @return a small number, never reused
   */
  public int code() {
    return ordinal();
  }

  /**
   * Returns the entry type with the given code.
   *
   * @param code a result of {@link #code()}
   * @return the type, or null if this version does not know the code
   */
  public static @Nullable EntryType ofCode(int code) {
    return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
