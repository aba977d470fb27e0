package io.balsa.raft.internal.host;

/**
 * The runners that are due, in order. Thread-safe.
 *
 * <ul>
 *   <li>Slow runners have their own line. One of them follows after each round of the others, so a
 *       fast runner waits for two slow polls at most, however many runners are slow.
 *   <li>The lines are linked lists, so that no runner is lost when memory is exhausted. Each runner
 *       is in the queue at most once.
 * </ul>
 */
final class RunnerQueue {
  private static final class Line {
    PooledRunner first;
    PooledRunner last;
    volatile int size;
  }

  private final Line fast = new Line();
  private final Line slow = new Line();

  /** The number of fast runners before the next slow one. */
  private int beforeSlow;

  /**
   * Makes a runner due and adds it, if it has the expected state. No call follows the change of the
   * state, because a stack overflow in a thread of the service would then lose the runner.
   */
  synchronized void add(PooledRunner runner, PooledRunner.State expected) {
    Line line = runner.isSlow() ? slow : fast;
    if (!runner.state.compareAndSet(expected, PooledRunner.State.DUE)) {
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
    Line line = slow.size > 0 && beforeSlow == 0 ? slow : fast;
    beforeSlow = line == slow ? fast.size : Math.max(0, beforeSlow - 1);
    PooledRunner polled = line.first;
    if (polled != null) {
      line.first = polled.next;
      line.size--;
      polled.next = null;
    }
    return polled;
  }

  boolean isEmpty() {
    return fast.size == 0 && slow.size == 0;
  }
}
