package io.balsa.raft.coordination;

import io.balsa.raft.spi.ServiceFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A future that depends on one request at a time. If a thread waits for it, the responses to these
 * requests precede the waiting callbacks of the service. Thread-safe.
 */
final class DependentFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private volatile @Nullable CompletableFuture<?> source;
  private volatile boolean isUrgent;

  /** Makes another future the one that this future waits for, and returns it. */
  <S extends @Nullable Object> CompletableFuture<S> dependOn(CompletableFuture<S> next) {
    source = next;
    if (isUrgent) {
      prioritize(next);
    }
    return next;
  }

  /** Lets the present and later responses for a future precede the waiting callbacks. */
  static void prioritize(@Nullable CompletableFuture<?> future) {
    if (future instanceof DependentFuture<?> dependent) {
      dependent.isUrgent = true;
      prioritize(dependent.source);
    } else if (future instanceof ServiceFuture<?> response) {
      response.prioritize();
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    prioritizeIfPending();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    prioritizeIfPending();
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    prioritizeIfPending();
    return super.join();
  }

  /** A complete future must return its result even if memory is exhausted. */
  private void prioritizeIfPending() {
    if (!isDone()) {
      prioritize(this);
    }
  }
}
