package io.balsa.raft.internal.request;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the share of rollbacks at a third of the time, however many commands throw. Confined to the
 * event loop, which supplies all times.
 *
 * <p>Nobody can tell a bad command in advance, so the limit applies to its session. Each rollback
 * adds to a debt, which time pays off. A session whose command has thrown then waits for the debt
 * of that moment. So do new sessions, or a client would only have to open another one. A single
 * rollback is free, and so are several short ones.
 */
@NullMarked
public final class RollbackBudget {
  private static final int SHARE = 3;
  private static final long FREE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * For each session that waits, the end of its wait. Commands without a session share the id 0.
   */
  private final Map<Long, Long> waits = new HashMap<>();

  /** The index of the latest command that has thrown, or 0. Later sessions have higher ids. */
  private long lastIndex;

  private long paidAt;

  /** A rollback has just ended. */
  public void onRollback(long index, long session, long nanos, long now) {
    long earliest = now - nanos - SHARE * Math.max(FREE_NANOS, nanos);
    paidAt = (lastIndex == 0 || paidAt - earliest < 0 ? earliest : paidAt) + SHARE * nanos;
    lastIndex = index;
    waits.values().removeIf(end -> end - now <= 0);
    waits.put(session, paidAt);
  }

  /** Returns false if no session waits. */
  public boolean hasDebt(long now) {
    return lastIndex > 0 && paidAt - now > 0;
  }

  public boolean refuses(long session, long now) {
    long end = session > lastIndex ? paidAt : waits.getOrDefault(session, now);
    return lastIndex > 0 && end - now > 0;
  }
}
