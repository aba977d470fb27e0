package io.balsa.raft.coordination;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes the result of one request to many callers, in their order. Unlike a callback of a future,
 * a caller that gives up needs no more memory. Thread-safe.
 */
final class SharedResult<T> {
  private final CompletableFuture<T> request;
  private final Set<CompletableFuture<T>> waiting = new LinkedHashSet<>();
  private final CallbackGuard guard = new CallbackGuard(error -> completeAll());

  SharedResult(CompletableFuture<T> request) {
    this.request = request;
    guard.whenComplete(request, (value, failure) -> completeAll());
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
    CallbackGuard.of(own).whenComplete(own, (value, failure) -> remove(own));
    return add(own) ? own : request;
  }

  private synchronized boolean add(CompletableFuture<T> caller) {
    return !request.isDone() && waiting.add(caller);
  }

  private synchronized void remove(CompletableFuture<T> caller) {
    waiting.remove(caller);
  }

  private synchronized @Nullable CompletableFuture<T> first() {
    return waiting.isEmpty() ? null : waiting.iterator().next();
  }

  private void completeAll() {
    CompletableFuture<T> next;
    while ((next = first()) != null) {
      CallbackGuard.of(next).then(request, next::complete);
      remove(next);
    }
  }
}
