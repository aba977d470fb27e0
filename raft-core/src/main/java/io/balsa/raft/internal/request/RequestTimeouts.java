package io.balsa.raft.internal.request;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The futures of this node's service that may not be complete. Each fails at its deadline, wherever
 * its request is. Confined to the event loop.
 */
public final class RequestTimeouts {
  private static final int FEW = 1024;

  /** The largest number of ticks between two checks, a fifth of an election timeout. */
  private static final int MOST_TICKS = 10;

  private final Deque<RequestFuture<?>> futures = new ArrayDeque<>();
  private int mostBeforeCleanup = FEW;
  private int ticksSinceCheck;

  /** Adds a future, unless it is known. Complete ones are removed, because they hold results. */
  public void add(RequestFuture<?> future) {
    if (future.isRegistered) {
      return;
    }
    while (!futures.isEmpty() && futures.getLast().isDone()) {
      futures.removeLast(); // at the next tick, the cache of the processor would no longer have it
    }
    if (futures.size() >= mostBeforeCleanup) {
      futures.removeIf(RequestFuture::isDone);
      mostBeforeCleanup = Math.max(FEW, 2 * futures.size());
    }
    future.isRegistered = true;
    futures.add(future);
  }

  /** Returns whether each request has a result, or is a query that waits for a later state. */
  public boolean needNoTicks() {
    for (RequestFuture<?> future : futures) {
      if (!future.isDone() && !future.waitsForState()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the time until the first deadline of a request without a result. */
  public long nanosToDeadline(long nanoTime) {
    long nanos = Long.MAX_VALUE;
    for (RequestFuture<?> future : futures) {
      if (!future.isDone()) {
        nanos = Math.min(nanos, future.deadline() - nanoTime);
      }
    }
    return Math.max(0, nanos);
  }

  /** Ends the requests, because the node is closed. */
  public void close(String reason) {
    for (RequestFuture<?> future : futures) {
      if (!future.isDone()) {
        future.abandon(reason);
      }
    }
  }

  /**
   * Returns whether this tick must look for expired requests. Thousands of waiting queries are not
   * checked at each tick, because this would take longer than all other work.
   */
  public boolean mustCheck() {
    ticksSinceCheck++;
    if (futures.size() > ticksSinceCheck * FEW && ticksSinceCheck < MOST_TICKS) {
      return false;
    }
    ticksSinceCheck = 0;
    return true;
  }

  /** Ends the requests that have reached their deadline, and returns how many were late. */
  public int expire(long nanoTime) {
    int late = 0;
    for (RequestFuture<?> future : futures) {
      if (future.hasMissedDeadline(nanoTime)) {
        future.timeOut();
        late += future.waitsForState() ? 0 : 1;
      }
    }
    futures.removeIf(future -> future.isDone() || future.isExpired(nanoTime));
    return late;
  }
}
