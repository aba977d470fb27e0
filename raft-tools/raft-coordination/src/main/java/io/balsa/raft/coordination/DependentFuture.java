package io.balsa.raft.coordination;

import io.balsa.raft.spi.ServiceFuture;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A future that depends on one request at a time, and can pass a priority on to it. Thread-safe.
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

  /**
   * Lets the present and later responses for a future precede the waiting callbacks. The future
   * must have no callbacks of the service, because slow ones would delay listeners and all other
   * futures.
   */
  static void prioritize(@Nullable CompletableFuture<?> future) {
    if (future instanceof DependentFuture<?> dependent) {
      dependent.isUrgent = true;
      prioritize(dependent.source);
    } else if (future instanceof ServiceFuture<?> response) {
      response.prioritize();
    }
  }
}
