package io.balsa.raft.coordination;

import io.balsa.raft.internal.support.IsolatedFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Waits for a future whose response overtakes the queued callbacks, and runs no other task. */
final class Waits {
  private Waits() {}

  /** Returns whether the future has completed within the limit. */
  static boolean interruptibly(CompletableFuture<?> future, Duration limit)
      throws InterruptedException {
    DependentFuture.prioritize(future);
    return IsolatedFuture.await(future, TimeUnit.NANOSECONDS.convert(limit));
  }

  /** Like {@link #interruptibly}, but preserves the interrupt status instead of throwing. */
  static boolean uninterruptibly(CompletableFuture<?> future, Duration limit) {
    DependentFuture.prioritize(future);
    return IsolatedFuture.awaitUninterruptibly(future, TimeUnit.NANOSECONDS.convert(limit));
  }
}
