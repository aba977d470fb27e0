package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finds a monotonic clock that stands still or has gone back. Then no timer of Netty would fire, so
 * no timeout, lease or lock would end. A clock that only runs too slowly is a warning, because the
 * time of day may be wrong instead. Not thread-safe, except for {@link #warning}.
 */
final class ClockMonitor {
  private static final BackgroundLogger LOG = new BackgroundLogger(ClockMonitor.class);
  private static final long MAX_STEP_BACK = TimeUnit.SECONDS.toNanos(1);

  /** So many readings take longer than a step of the coarsest clock, which is 16 ms. */
  private static final int MAX_READINGS = 20_000_000;

  /** A coarse clock is tested after this time of day, because each test waits for its step. */
  private static final long COARSE_MILLIS = 1000;

  /** The number of slow periods in a row for a warning. A suspended machine has only one. */
  private static final int SLOW_PERIODS = 3;

  private static final String SLOW =
      "the monotonic clock of this machine runs at less than half the speed of the time of day, so"
          + " timeouts and elections are late, and leases and locks are not safe. Check the clocks";

  private final LongSupplier nanoTime;
  private final LongSupplier millisOfDay;
  private long last;

  /** Whether the working clock has returned the same value twice. */
  private boolean isCoarse;

  /** The time of day of the latest test. */
  private long testedAt;

  /** The start of the present period of at least a second, on both clocks. */
  private long periodMillis;

  private long periodNanos;
  private volatile int slowPeriods;

  ClockMonitor(LongSupplier nanoTime, LongSupplier millisOfDay) {
    this.nanoTime = nanoTime;
    this.millisOfDay = millisOfDay;
    last = nanoTime.getAsLong();
    periodNanos = last;
    periodMillis = millisOfDay.getAsLong();
  }

  /** Returns the fault of the clock since the previous call, or an empty string. */
  String check() {
    long before = last;
    last = nanoTime.getAsLong();
    compareSpeeds();
    if (last == before && isTestDue() && !advances()) {
      return "the monotonic clock of this machine stands still";
    }
    return before - last > MAX_STEP_BACK
        ? "the monotonic clock of this machine went back by " + (before - last) / 1_000_000 + " ms"
        : "";
  }

  private void compareSpeeds() {
    long millis = millisOfDay.getAsLong() - periodMillis;
    if (Math.abs(millis) >= 1000) {
      boolean isSlow = 2 * ((last - periodNanos) / 1_000_000) < millis;
      slowPeriods = isSlow ? slowPeriods + 1 : 0;
      periodMillis += millis;
      periodNanos = last;
      if (slowPeriods == SLOW_PERIODS) {
        LOG.warn(SLOW);
      }
    }
  }

  /** Returns that the clock is too slow, or an empty string. */
  String warning() {
    return slowPeriods >= SLOW_PERIODS ? SLOW : "";
  }

  private boolean isTestDue() {
    return !isCoarse || Math.abs(millisOfDay.getAsLong() - testedAt) >= COARSE_MILLIS;
  }

  private boolean advances() {
    for (int i = 0; i < MAX_READINGS; i++) {
      if (nanoTime.getAsLong() != last) {
        isCoarse = true;
        testedAt = millisOfDay.getAsLong();
        return true;
      }
    }
    return false;
  }
}
