package io.balsa.raft.internal.fakes;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Waits for another thread by spinning, with a time limit that suits a busy machine. JUnit's
 * timeout only interrupts a test, so a plain spin loop would hang the build without naming the
 * test.
 */
public final class Spin {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private Spin() {}

  /**
   * Returns once the condition holds. The thread stays runnable, and keeps its interrupt status.
   */
  public static void until(String condition, BooleanSupplier holds) {
    long start = System.nanoTime();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new AssertionError("condition not met within " + LIMIT + ": " + condition);
      }
      Thread.yield();
    }
  }
}
