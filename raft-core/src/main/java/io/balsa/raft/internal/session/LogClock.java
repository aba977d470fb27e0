package io.balsa.raft.internal.session;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clock that a leader writes into entries. The clock continues from the log time of the last
 * applied entry, at the speed of the leader's ticks.
 *
 * <ul>
 *   <li>It does not compare clocks of different machines, and does not use the time of day.
 *   <li>Log time stops while there is no leader, because clients cannot send keep-alives then. For
 *       the same reason, a pause of the leader counts as one election timeout at most.
 *   <li>A new leader may still have to apply its log. The clock never falls behind the applied
 *       entries.
 * </ul>
 */
public final class LogClock {
  private final LongSupplier logTime;
  private long term;
  private long base;
  private long passedNanos;

  /**
   * Creates the clock.
   *
   * @param logTime the time of the last applied entry, in milliseconds
   */
  public LogClock(LongSupplier logTime) {
    this.logTime = logTime;
  }

  /** Advances the clock by some ticks. */
  public void pass(long nanos) {
    passedNanos += nanos;
  }

  /** Returns the log time for the leader of a term, in milliseconds. */
  public long now(long leaderTerm) {
    long applied = logTime.getAsLong();
    if (leaderTerm != term || applied > current()) {
      term = leaderTerm;
      base = applied;
      passedNanos = 0;
    }
    return current();
  }

  private long current() {
    return base + TimeUnit.NANOSECONDS.toMillis(passedNanos);
  }
}
