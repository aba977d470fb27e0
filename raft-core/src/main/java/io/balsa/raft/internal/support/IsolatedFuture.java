package io.balsa.raft.internal.support;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A future whose {@code get} and {@code join} never run another task on the waiting thread. Nor do
 * those of its dependent stages.
 *
 * <p>A thread that waits for a plain {@link CompletableFuture} helps to run its callbacks, and in a
 * {@link ForkJoinPool} also other asynchronous stages, inside all locks that it holds. So a thread
 * waits for a latch here, and only then asks the superclass for the outcome.
 *
 * @param <T> the type of the result
 */
public class IsolatedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  /**
   * Bound while a thread runs a task that must not wait any more after its end. The action throws
   * from then on, and an interrupt announces that.
   */
  public static final ScopedValue<Runnable> TASK_CHECK = ScopedValue.newInstance();

  /** Creates an incomplete future. */
  public IsolatedFuture() {}

  /** Returns a future that has this result. */
  public static <T extends @Nullable Object> CompletableFuture<T> completedFuture(
      @Nullable T result) {
    CompletableFuture<T> future = new IsolatedFuture<>();
    future.complete(result);
    return future;
  }

  /** Returns a future that has failed with this exception. */
  public static <T extends @Nullable Object> CompletableFuture<T> failedFuture(Throwable failure) {
    CompletableFuture<T> future = new IsolatedFuture<>();
    future.completeExceptionally(failure);
    return future;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new IsolatedFuture<>();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    await(this, Long.MAX_VALUE);
    checkInterruptIfFailed();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!await(this, unit.toNanos(timeout))) {
      throw new TimeoutException();
    }
    checkInterruptIfFailed();
    return super.get();
  }

  /** A loop that retries on a closed node never waits, but must notice its interrupt, too. */
  private void checkInterruptIfFailed() throws InterruptedException {
    if (isCompletedExceptionally() && Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  @Override
  public T join() {
    boolean wasInterrupted = false;
    try {
      while (!isDone()) {
        beforeJoin();
        try {
          await(this, Long.MAX_VALUE);
        } catch (InterruptedException _) {
          wasInterrupted = true;
        }
      }
    } finally {
      Interrupts.restore(wasInterrupted);
    }
    if (isCompletedExceptionally()) {
      checkTask(); // a loop that retries on a closed node never waits
    }
    return super.join();
  }

  /**
   * Runs before {@link #join} waits, and after each interrupt. A future for the application calls
   * {@link #checkTask} here. The library's own waits, for example for an fsync, must never end
   * early.
   */
  protected void beforeJoin() {}

  /** Throws if the current thread runs a task that has to end: see {@link #TASK_CHECK}. */
  protected static void checkTask() {
    if (TASK_CHECK.isBound()) {
      TASK_CHECK.get().run();
    }
  }

  /**
   * Waits for any future, and runs no other task meanwhile. In a {@link ForkJoinPool}, another
   * thread takes the place of this one, up to the limit of the pool, because the future may depend
   * on a task of the pool.
   *
   * @return whether the future is complete
   * @throws InterruptedException if the thread is interrupted before that
   */
  public static boolean await(CompletableFuture<?> future, long timeoutNanos)
      throws InterruptedException {
    if (future.isDone()) {
      return true;
    } else if (timeoutNanos <= 0) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return false; // without a dependent, which would count as a callback
    }
    Blocker blocker = new Blocker(new CountDownLatch(1), timeoutNanos);
    CompletableFuture<@Nullable Void> waitEnds = new CompletableFuture<>();
    anyOf(future, waitEnds).whenComplete((_, _) -> blocker.done.countDown());
    try {
      if (Thread.currentThread() instanceof ForkJoinWorkerThread worker
          && worker.getPool().isTerminating()) {
        blocker.block(); // this pool would report an interrupt again and again
      } else {
        ForkJoinPool.managedBlock(blocker);
      }
    } catch (RejectedExecutionException _) {
      blocker.block(); // the pool may start no more threads
    } finally {
      waitEnds.complete(null); // removes the dependent, so that repeated waits do not pile up
    }
    return future.isDone();
  }

  /** Like {@link #await}, but preserves the interrupt status instead of throwing. */
  public static boolean awaitUninterruptibly(CompletableFuture<?> future, long timeoutNanos) {
    if (future.isDone() || timeoutNanos <= 0) {
      return future.isDone();
    }
    long start = System.nanoTime();
    boolean wasInterrupted = false;
    try {
      for (long left = timeoutNanos; ; left = timeoutNanos - (System.nanoTime() - start)) {
        try {
          return await(future, left);
        } catch (InterruptedException _) {
          wasInterrupted = true;
        }
      }
    } finally {
      Interrupts.restore(wasInterrupted);
    }
  }

  private record Blocker(CountDownLatch done, long timeoutNanos)
      implements ForkJoinPool.ManagedBlocker {
    @Override
    public boolean block() throws InterruptedException {
      if (timeoutNanos == Long.MAX_VALUE) {
        done.await();
      } else {
        done.await(timeoutNanos, NANOSECONDS);
      }
      return true;
    }

    @Override
    public boolean isReleasable() {
      return done.getCount() == 0;
    }
  }
}
