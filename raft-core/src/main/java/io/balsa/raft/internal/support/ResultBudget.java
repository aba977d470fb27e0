package io.balsa.raft.internal.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Limits the large results that wait for their callbacks. All groups of a host share the budget. A
 * further quarter of it is only for groups without a backlog. Thread-safe.
 */
public final class ResultBudget {
  private final ByteBudget common;
  private final ByteBudget withoutBacklog;

  public ResultBudget(long bytes) {
    common = new ByteBudget(bytes);
    withoutBacklog = new ByteBudget(bytes / 4);
  }

  public Share share() {
    return new Share();
  }

  /** The access of one group. */
  public final class Share {
    /** The future of the group's latest result, until the result no longer counts. */
    private final AtomicReference<CompletableFuture<?>> latest = new AtomicReference<>();

    /** Counts a result until its future is complete. Returns false if the result has no room. */
    boolean take(CompletableFuture<?> future, int size, boolean mayUseReserve) {
      long bytes = Math.min(size, common.limit() / 2); // no result is too large by itself
      ByteBudget used;
      if (mayUseReserve ? common.takeReserved(bytes) : common.take(bytes)) {
        used = common;
      } else if (!hasBacklog() && withoutBacklog.takeReserved(bytes)) {
        used = withoutBacklog;
      } else {
        return false;
      }
      latest.set(future);
      future.whenComplete((delivered, failure) -> {
        latest.compareAndSet(future, null);
        used.release(bytes);
      });
      return true;
    }

    /** A caller can send its next request before all callbacks of the previous one have run. */
    private boolean hasBacklog() {
      CompletableFuture<?> previous = latest.get();
      return previous != null && !previous.isDone();
    }
  }
}
