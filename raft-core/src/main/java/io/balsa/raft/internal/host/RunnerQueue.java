package io.balsa.raft.internal.host;

/**
 * The runners that are due, in order. Thread-safe.
 *
 * <ul>
 *   <li>Slow runners have their own line, and both lines get about the same time. So a fast runner
 *       does not wait for all slow ones.
 *   <li>The lines are linked lists, so that no runner is lost when memory is exhausted. Each runner
 *       is in the queue at most once.
 * </ul>
 */
final class RunnerQueue {
  private static final long SLOW_NANOS = 5_000_000;

  /** The least time that a poll counts for, because a clock may be coarse. */
  private static final long MIN_NANOS = 10_000;

  /** The most time that a poll counts for, because the other slow runners wait as long. */
  private static final long MAX_NANOS = 100_000_000;

  private static final class Line {
    PooledRunner first;
    PooledRunner last;
    volatile int size;
  }

  private final Line fast = new Line();
  private final Line slow = new Line();

  /** The time that fast runners get before the next slow one. */
  private long fastNanos;

  /**
   * Makes a runner due and adds it, if it has the expected state. No call follows the change of the
   * state, because a stack overflow in a thread of the service would then lose the runner.
   */
  synchronized void add(PooledRunner runner, PooledRunner.State expected) {
    Line line = runner.recentNanos >= SLOW_NANOS ? slow : fast;
    if (!PooledRunner.STATE.compareAndSet(runner, expected, PooledRunner.State.DUE)) {
      return;
    }
    if (line.first == null) {
      line.first = runner;
    } else {
      line.last.next = runner;
    }
    line.last = runner;
    line.size++;
  }

  /** Removes the next runner. Returns null if the queue is empty. */
  synchronized PooledRunner poll() {
    Line line = slow.size > 0 && (fast.size == 0 || fastNanos <= 0) ? slow : fast;
    PooledRunner polled = line.first;
    if (polled != null) {
      line.first = polled.next;
      line.size--;
      polled.next = null;
      long nanos = Math.max(MIN_NANOS, Math.min(polled.recentNanos, MAX_NANOS));
      fastNanos = line == slow ? nanos : Math.max(0, fastNanos - nanos);
    }
    return polled;
  }

  int size() {
    return fast.size + slow.size;
  }

  boolean isEmpty() {
    return fast.size == 0 && slow.size == 0;
  }
}
