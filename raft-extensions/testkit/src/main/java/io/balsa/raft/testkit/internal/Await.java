package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits until a condition holds, with a limit that suits a busy machine. */
public final class Await {
  public static final Duration LONG = Duration.ofMinutes(2);
  private static final long PAUSE_NANOS = 1_000_000;

  private Await() {}

  public static void until(String condition, BooleanSupplier holds) {
    if (!within(LONG, holds)) {
      throw new AssertionError("condition not met within " + LONG + ": " + condition);
    }
  }

  /** Returns whether the condition held within the time. */
  public static boolean within(Duration time, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > time.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return true;
  }
}
