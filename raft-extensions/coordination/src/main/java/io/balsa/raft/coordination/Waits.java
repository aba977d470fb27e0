package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Waits for futures with a latch, because {@code get} of a plain future runs other tasks in a
 * fork-join pool. Such a task could wait for the same lock. The caller, further down the same
 * stack, would then get the lock, but never continue to release it.
 */
final class Waits {
  private Waits() {}

  /** Returns whether the future has completed within the limit. */
  static boolean interruptibly(CompletableFuture<?> future, Duration limit)
      throws InterruptedException {
    DependentFuture.prioritize(future);
    if (future.isDone()) {
      return true;
    }
    CountDownLatch end = new CountDownLatch(1);
    future.whenComplete((value, failure) -> end.countDown());
    return end.await(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
  }

  /** Like {@link #interruptibly}, but preserves the interrupt status instead of throwing. */
  static boolean uninterruptibly(CompletableFuture<?> future, Duration limit) {
    long start = System.nanoTime();
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          return interruptibly(future, limit.minusNanos(System.nanoTime() - start));
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
