package io.balsa.raft.internal;

import java.util.function.Predicate;

/**
 * The futures of this node's service that may not be complete. Each fails at its deadline, wherever
 * its request is. Confined to the event loop.
 *
 * <p>The futures are a linked list, so that no request is lost when memory is exhausted.
 */
final class OpenRequests {
  private static final int FEW = 1024;

  /** The largest number of ticks between two checks, a fifth of an election timeout. */
  private static final int MOST_TICKS = 10;

  private RequestFuture<?> last;
  private int size;
  private int mostBeforeCleanup = FEW;
  private int ticksSinceCheck;

  /** Adds a future, unless it is known. Complete ones are removed, because they hold results. */
  void add(RequestFuture<?> future) {
    if (future.isOpen) {
      return;
    }
    while (last != null && last.isDone()) {
      unlinkLast(); // at the next tick, the cache of the processor would no longer have it
    }
    if (size >= mostBeforeCleanup) {
      removeIf(RequestFuture::isDone);
      mostBeforeCleanup = Math.max(FEW, 2 * size);
    }
    link(future);
  }

  private void link(RequestFuture<?> future) {
    future.isOpen = true;
    future.previous = last;
    last = future;
    size++;
  }

  private void unlinkLast() {
    RequestFuture<?> future = last;
    last = future.previous;
    future.previous = null;
    future.isOpen = false;
    size--;
  }

  private void removeIf(Predicate<RequestFuture<?>> isOver) {
    RequestFuture<?> next = last;
    last = null;
    size = 0;
    while (next != null) {
      RequestFuture<?> future = next;
      next = future.previous;
      future.previous = null;
      future.isOpen = false;
      if (!isOver.test(future)) {
        link(future);
      }
    }
  }

  /** Returns whether each request has a result, or is a query that waits for a later state. */
  boolean needNoTicks() {
    for (RequestFuture<?> future = last; future != null; future = future.previous) {
      if (!future.isDone() && !future.waitsForState()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the time until the first deadline of a request without a result. */
  long nanosToDeadline(long nanoTime) {
    long nanos = Long.MAX_VALUE;
    for (RequestFuture<?> future = last; future != null; future = future.previous) {
      if (!future.isDone()) {
        nanos = Math.min(nanos, future.deadline() - nanoTime);
      }
    }
    return Math.max(0, nanos);
  }

  /** Ends the requests, because the node is closed. */
  void close(String reason) {
    for (RequestFuture<?> future = last; future != null; future = future.previous) {
      if (!future.isDone()) {
        future.abandon(reason);
      }
    }
  }

  /**
   * Returns whether this tick must look for expired requests. Thousands of waiting queries are not
   * checked at each tick, because this would take longer than all other work.
   */
  boolean mustCheck() {
    ticksSinceCheck++;
    if (size > ticksSinceCheck * FEW && ticksSinceCheck < MOST_TICKS) {
      return false;
    }
    ticksSinceCheck = 0;
    return true;
  }

  /** Ends the requests that have reached their deadline, and returns how many were late. */
  int expire(long nanoTime) {
    int late = 0;
    for (RequestFuture<?> future = last; future != null; future = future.previous) {
      if (!future.isDone() && future.isExpired(nanoTime)) {
        future.timeOut();
        late += future.waitsForState() ? 0 : 1;
      }
    }
    removeIf(future -> future.isDone() || future.isExpired(nanoTime));
    return late;
  }
}
