package io.balsa.raft.internal.monitor;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Finds requests that keep failing. Uses the clock instead of ticks, because a group can rest
 * between two failures. Thread-safe.
 */
final class FailureSeries {
  /**
   * The duration of a series that is a problem, in election timeouts or seconds, whichever is
   * shorter.
   */
  private static final int LASTING = 5;

  /**
   * The smallest number of failures that is a problem. Two suffice without a success between them.
   */
  private static final int MANY = 3;

  /**
   * The pause that ends a series, in election timeouts or seconds, whichever is longer. A caller
   * may send one request at a time, which has a timeout of 10 by default.
   */
  private static final int GAP = 12;

  /** The pause is so many times as long while no request succeeds. */
  private static final int WITHOUT_SUCCESS = 10;

  private final LongSupplier nanoTime;
  private final long lastingNanos;
  private final long gapNanos;

  private long count;
  private long latestAt;

  /** The time between the two latest failures. */
  private long interval;

  private volatile boolean hasSucceeded = true;

  /** The begin of the series, then the latest change of {@link #problem}. */
  private long describedAt;

  private volatile boolean hasBegun;
  private String problem = "";

  FailureSeries(LongSupplier nanoTime, Duration electionTimeout) {
    this.nanoTime = nanoTime;
    lastingNanos = LASTING * Math.min(electionTimeout.toNanos(), Duration.ofSeconds(1).toNanos());
    gapNanos = GAP * Math.max(electionTimeout.toNanos(), Duration.ofSeconds(1).toNanos());
  }

  /**
   * Adds a failure, and returns whether it begins a series. The problem changes rarely, because
   * each change calls the listeners.
   */
  synchronized boolean add(String cause) {
    long now = nanoTime.getAsLong();
    if (!continues(now)) {
      describedAt = now;
      problem = "";
      count = 0;
      hasBegun = true;
    }
    interval = now - latestAt;
    latestAt = now;
    boolean areMany = ++count >= (hasSucceeded ? MANY : 2);
    hasSucceeded = false;
    if (areMany && now - describedAt >= lastingNanos) {
      problem = "requests of this node keep failing: " + cause;
      describedAt = now;
    }
    return count == 1;
  }

  private boolean continues(long now) {
    return hasBegun && Math.abs(now - latestAt) < gapNanos * (hasSucceeded ? 1 : WITHOUT_SUCCESS);
  }

  void addSuccess() {
    if (!hasSucceeded) { // saves a slow write for each request
      hasSucceeded = true;
    }
  }

  /** Forgets the failures so far. */
  void end() {
    if (hasBegun) {
      hasBegun = false;
    }
  }

  /** Returns why requests keep failing, or an empty string. */
  String problem() {
    if (!hasBegun) {
      return "";
    }
    synchronized (this) {
      long now = nanoTime.getAsLong();
      hasBegun = continues(now);
      boolean isRecent = now - latestAt < Math.max(gapNanos, 2 * interval);
      return hasBegun && isRecent ? problem : "";
    }
  }
}
