package io.balsa.raft.internal.host;

import io.balsa.raft.internal.support.CallerLock;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The runners that are due, in order. Thread-safe.
 *
 * <ul>
 *   <li>Slow runners have their own line, and both lines get about the same time. So a fast runner
 *       does not wait for all slow ones.
 *   <li>Each runner is in the queue at most once.
 * </ul>
 */
final class RunnerQueue {
  private static final long SLOW_NANOS = 5_000_000;

  /** The least time that a poll counts for, because a clock may be coarse. */
  private static final long MIN_NANOS = 10_000;

  /** The most time that a poll counts for, because the other slow runners wait as long. */
  private static final long MAX_NANOS = 100_000_000;

  private final CallerLock lock = new CallerLock();
  private final Queue<PooledRunner> fast = new ArrayDeque<>();
  private final Queue<PooledRunner> slow = new ArrayDeque<>();

  /** The time that fast runners get before the next slow one. */
  private long fastNanos;

  private volatile int size;

  /** Makes a runner due and adds it, if it has the expected state. */
  void add(PooledRunner runner, PooledRunner.State expected) {
    try (var _ = lock.hold()) {
      if (PooledRunner.STATE.compareAndSet(runner, expected, PooledRunner.State.DUE)) {
        (runner.recentNanos >= SLOW_NANOS ? slow : fast).add(runner);
        size = fast.size() + slow.size();
      }
    }
  }

  /** Removes the next runner. Returns null if the queue is empty. */
  PooledRunner poll() {
    try (var _ = lock.hold()) {
      Queue<PooledRunner> line =
          !slow.isEmpty() && (fast.isEmpty() || fastNanos <= 0) ? slow : fast;
      PooledRunner polled = line.poll();
      size = fast.size() + slow.size();
      if (polled != null) {
        long nanos = Math.clamp(polled.recentNanos, MIN_NANOS, MAX_NANOS);
        fastNanos = line == slow ? nanos : Math.max(0, fastNanos - nanos);
      }
      return polled;
    }
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }
}
