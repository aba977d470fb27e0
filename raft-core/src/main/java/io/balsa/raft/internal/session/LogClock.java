package io.balsa.raft.internal.session;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clock that a leader writes into entries. Thread-safe. The clock continues from the log time
 * of the last applied entry, at the speed of the leader's monotonic clock.
 *
 * <ul>
 *   <li>It does not compare clocks of different machines. The wall clock only confirms a pause or
 *       quiescence, because a faulty monotonic clock can jump forward.
 *   <li>Log time stops while there is no leader, because clients cannot send keep-alives then. For
 *       the same reason, a pause of the leader counts as one election timeout at most.
 *   <li>Between two entries, no more log time passes than real time. Otherwise, a session could
 *       expire before its client expects it.
 *   <li>A new leader may still have to apply its log. The clock never falls behind the applied
 *       entries.
 * </ul>
 */
public final class LogClock {
  private final LongSupplier logTime;
  private final LongSupplier nanoTime;
  private final LongSupplier wallClockMillis;
  private final long maxPauseNanos;
  private boolean isQuiescent;
  private long readAt;
  private long readAtOfDay;
  private long term;
  private long base;
  private long passedNanos;

  /**
   * Creates the clock.
   *
   * @param logTime the time of the last applied entry, in milliseconds
   * @param nanoTime the monotonic clock
   * @param wallClockMillis the wall clock; it may be wrong
   * @param maxPauseNanos the longest time between two ticks that counts. A tenth of it counts even
   *     if the wall clock stands still
   */
  public LogClock(
      LongSupplier logTime,
      LongSupplier nanoTime,
      LongSupplier wallClockMillis,
      long maxPauseNanos) {
    this.logTime = logTime;
    this.nanoTime = nanoTime;
    this.maxPauseNanos = maxPauseNanos;
    this.wallClockMillis = wallClockMillis;
    readAt = nanoTime.getAsLong();
    readAtOfDay = wallClockMillis.getAsLong();
  }

  /**
   * Advances the clock. Called periodically, also during quiescence, so that a step of the wall
   * clock costs only one period.
   */
  public synchronized void tick() {
    long now = nanoTime.getAsLong();
    long passed = now - readAt;
    if (passed < 0) {
      return; // log time never goes back
    }
    long ofDay = wallClockMillis.getAsLong();
    long confirmed = // the wall clock is rounded to milliseconds
        Math.max(TimeUnit.MILLISECONDS.toNanos(ofDay - readAtOfDay + 1), maxPauseNanos / 10);
    passedNanos += Math.min(passed, isQuiescent ? confirmed : Math.min(confirmed, maxPauseNanos));
    readAt = now;
    readAtOfDay = ofDay;
  }

  /** Begins or ends quiescence, which is no pause. */
  public synchronized void setQuiescent(boolean quiescent) {
    tick();
    isQuiescent = quiescent;
  }

  /** Returns the log time for the leader of a term, in milliseconds. */
  public synchronized long now(long leaderTerm) {
    tick();
    long applied = logTime.getAsLong();
    if (leaderTerm != term || applied > current()) {
      term = leaderTerm;
      base = applied;
      passedNanos = 0;
    }
    return current();
  }

  /** Returns the log time at which the leader of the latest call of {@link #now} began. */
  public synchronized long ledSince() {
    return base;
  }

  private long current() {
    return base + TimeUnit.NANOSECONDS.toMillis(passedNanos);
  }
}
