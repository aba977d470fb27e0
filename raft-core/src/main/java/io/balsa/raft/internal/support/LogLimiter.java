package io.balsa.raft.internal.support;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits the log lines of each kind in a period. A flood of one kind therefore neither fills the
 * disk nor hides other kinds. Thread-safe.
 */
public final class LogLimiter {
  private final int lines;
  private final long periodNanos;
  private final LongSupplier nanoTime;
  private final Map<Object, Set<Object>> permitted = new HashMap<>();
  private long periodStart;

  /**
   * Creates a limiter, whose first period begins with its first line.
   *
   * @param lines the number of lines of each kind in a period
   * @param period the period
   * @param nanoTime the monotonic clock
   */
  public LogLimiter(int lines, Duration period, LongSupplier nanoTime) {
    this.lines = lines;
    this.periodNanos = period.toNanos();
    this.nanoTime = nanoTime;
  }

  /**
   * Counts a line.
   *
   * @param kind one of a few values, which input from the network must not determine
   * @return whether the line is within the limit
   */
  public boolean permits(Object kind) {
    return permits(kind, new Object());
  }

  /** Also refuses a line that equals an earlier one of this period. */
  synchronized boolean permits(Object kind, Object line) {
    long now = nanoTime.getAsLong();
    if (permitted.isEmpty() || now - periodStart >= periodNanos) {
      periodStart = now;
      permitted.clear();
    }
    Set<Object> ofKind = permitted.computeIfAbsent(kind, first -> new HashSet<>());
    return ofKind.size() < lines && ofKind.add(line);
  }
}
