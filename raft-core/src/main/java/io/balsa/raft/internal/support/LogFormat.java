package io.balsa.raft.internal.support;

/**
 * Numbers what Balsa itself may write to a log, and how replicas execute it. The state machine's
 * version does the same for the application.
 *
 * <p>Each member reports the latest format that it can read. The leader activates the latest format
 * that all of them can read by an entry, so that all replicas switch at the same index. The format
 * then stays active, also while members are down. Until then, the leader refuses commands of that
 * format, and everything else works as in the earlier release.
 */
public final class LogFormat {
  /** The format of a log without an activation. */
  public static final int FIRST = 1;

  /**
   * Checkpoints with the contents of results, timer names of any length, map updates that depend on
   * grants, limits for the memory of locks, maps and counters, and entries of type SKIP.
   */
  public static final int SECOND = 2;

  /** Rejections with a code, which snapshots store among the responses of sessions. */
  public static final int THIRD = 3;

  /** The latest format that this release can read. */
  public static final int LATEST = THIRD;

  private LogFormat() {}
}
