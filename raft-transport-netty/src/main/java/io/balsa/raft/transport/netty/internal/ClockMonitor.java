package io.balsa.raft.transport.netty.internal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finds a monotonic clock that stands still or has gone back. Then no timer of Netty would fire, so
 * no timeout, lease or lock would end. Not thread-safe.
 */
final class ClockMonitor {
  private static final long MAX_STEP_BACK = TimeUnit.SECONDS.toNanos(1);

  /** So many readings take longer than a step of the coarsest clock, which is 16 ms. */
  private static final int MAX_READINGS = 20_000_000;

  /** A coarse clock is tested after this time of day, because each test waits for its step. */
  private static final long COARSE_MILLIS = 1000;

  private final LongSupplier nanoTime;
  private final LongSupplier millisOfDay;
  private long last;

  /** Whether the working clock has returned the same value twice. */
  private boolean isCoarse;

  /** The time of day of the latest test. */
  private long testedAt;

  ClockMonitor(LongSupplier nanoTime, LongSupplier millisOfDay) {
    this.nanoTime = nanoTime;
    this.millisOfDay = millisOfDay;
    last = nanoTime.getAsLong();
  }

  /** Returns the fault of the clock since the previous call, or an empty string. */
  String check() {
    long before = last;
    last = nanoTime.getAsLong();
    if (last == before && isTestDue() && !advances()) {
      return "the monotonic clock of this machine stands still";
    }
    return before - last > MAX_STEP_BACK
        ? "the monotonic clock of this machine went back by " + (before - last) / 1_000_000 + " ms"
        : "";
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
