package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition or a result, with a limit that suits a busy machine. */
public final class Await {
  public static final Duration LONG = Duration.ofMinutes(2);
  private static final long PAUSE_NANOS = 1_000_000;

  private Await() {}

  public static void until(String condition, BooleanSupplier holds) {
    if (!within(LONG, holds)) {
      throw new AssertionError("condition not met within " + LONG + ": " + condition);
    }
  }

  /** Works like {@link Future#get}, for at most {@link #LONG}. */
  public static <T> T result(Future<T> future)
      throws InterruptedException, ExecutionException, TimeoutException {
    return future.get(LONG.toNanos(), TimeUnit.NANOSECONDS);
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
