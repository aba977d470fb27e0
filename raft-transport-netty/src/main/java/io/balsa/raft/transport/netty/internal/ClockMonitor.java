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

  private final LongSupplier nanoTime;
  private long last;

  /** Whether a working clock can return the same value twice. Each check would then wait. */
  private boolean isCoarse;

  ClockMonitor(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    last = nanoTime.getAsLong();
  }

  /** Returns the fault of the clock since the previous call, or an empty string. */
  String check() {
    long before = last;
    last = nanoTime.getAsLong();
    for (int i = 0; last == before && !isCoarse; i++) {
      if (i == MAX_READINGS) {
        return "the monotonic clock of this machine stands still";
      }
      last = nanoTime.getAsLong();
      isCoarse = last != before;
    }
    return before - last > MAX_STEP_BACK
        ? "the monotonic clock of this machine went back by " + (before - last) / 1_000_000 + " ms"
        : "";
  }
}
