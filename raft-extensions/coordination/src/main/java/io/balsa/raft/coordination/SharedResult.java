package io.balsa.raft.coordination;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes the result of one request to many callers, in their order. Sharing one future would leak
 * memory during an outage, because a future keeps the callbacks even of callers that have given up.
 * Thread-safe.
 */
final class SharedResult<T> {
  private final CompletableFuture<T> request;
  private final Set<DependentFuture<T>> waiting = new LinkedHashSet<>();

  SharedResult(CompletableFuture<T> request, CallbackGuard guard) {
    this.request = request;
    guard.whenComplete(request, this::completeAll);
  }

  CompletableFuture<T> request() {
    return request;
  }

  /** Returns the result for one caller, which can cancel it. */
  CompletableFuture<T> share() {
    if (request.isDone()) {
      return request;
    }
    DependentFuture<T> own = new DependentFuture<>();
    own.dependOn(request);
    own.whenComplete((value, failure) -> remove(own));
    return add(own) ? own : request;
  }

  private synchronized boolean add(DependentFuture<T> caller) {
    return !request.isDone() && waiting.add(caller);
  }

  private synchronized void remove(DependentFuture<T> caller) {
    waiting.remove(caller);
  }

  private synchronized List<DependentFuture<T>> callers() {
    return List.copyOf(waiting);
  }

  private void completeAll(T value, @Nullable Throwable failure) {
    callers().forEach(caller -> caller.finish(value, failure));
  }
}
