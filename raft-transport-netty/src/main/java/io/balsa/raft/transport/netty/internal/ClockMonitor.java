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

  /** A busy thread would lose much time if each check waited for the step of a coarse clock. */
  private static final int COARSE_REPEATS = 256;

  private final LongSupplier nanoTime;
  private long last;

  /** Whether the working clock has returned the same value twice. */
  private boolean isCoarse;

  /** The number of consecutive checks without a change of the clock. */
  private int repeats;

  ClockMonitor(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    last = nanoTime.getAsLong();
  }

  /** Returns the fault of the clock since the previous call, or an empty string. */
  String check() {
    long before = last;
    last = nanoTime.getAsLong();
    repeats++;
    for (int i = 0; last == before && (!isCoarse || repeats >= COARSE_REPEATS); i++) {
      if (i == MAX_READINGS) {
        return "the monotonic clock of this machine stands still";
      }
      last = nanoTime.getAsLong();
      isCoarse |= last != before;
    }
    repeats = last == before ? repeats : 0;
    return before - last > MAX_STEP_BACK
        ? "the monotonic clock of this machine went back by " + (before - last) / 1_000_000 + " ms"
        : "";
  }
}
