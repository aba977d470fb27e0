package io.balsa.raft.internal.support;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A future whose {@code get} and {@code join} never run another task on the waiting thread. Nor do
 * those of its dependent stages.
 *
 * <p>A thread of a {@link ForkJoinPool} that waits for a plain {@link CompletableFuture} runs other
 * asynchronous stages meanwhile, inside all locks that it holds. So such a thread waits for a latch
 * here, and only then asks the superclass for the outcome.
 *
 * @param <T> the type of the result
 */
public class IsolatedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  /** Creates an incomplete future. */
  public IsolatedFuture() {}

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new IsolatedFuture<>();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    while (wouldWaitInPool()) {
      awaitInPool(Long.MAX_VALUE);
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (timeout <= 0 || !wouldWaitInPool()) {
      return super.get(timeout, unit);
    }
    awaitInPool(unit.toNanos(timeout));
    return super.get(0, unit);
  }

  @Override
  public T join() {
    boolean wasInterrupted = false;
    try {
      while (wouldWaitInPool()) {
        try {
          awaitInPool(Long.MAX_VALUE);
        } catch (InterruptedException _) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return super.join();
  }

  private boolean wouldWaitInPool() {
    return !isDone() && Thread.currentThread() instanceof ForkJoinWorkerThread;
  }

  /** Tells the pool of the wait, so that another thread runs its tasks. */
  private void awaitInPool(long timeoutNanos) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    CompletableFuture<@Nullable Void> waitEnds = new CompletableFuture<>();
    anyOf(this, waitEnds).whenComplete((_, _) -> done.countDown());
    try {
      ForkJoinPool.managedBlock(
          new ForkJoinPool.ManagedBlocker() {
            @Override
            public boolean block() throws InterruptedException {
              done.await(timeoutNanos, NANOSECONDS);
              return true;
            }

            @Override
            public boolean isReleasable() {
              return isDone();
            }
          });
    } finally {
      waitEnds.complete(null); // removes the dependent, so that repeated waits do not pile up
    }
  }
}
