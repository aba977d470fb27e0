package io.balsa.raft.internal.host;

/**
 * The runners that are due, in order. Thread-safe.
 *
 * <p>The runners are a linked list, so that none is lost when memory is exhausted. Each is in the
 * queue at most once.
 */
final class RunnerQueue {
  private volatile PooledRunner first;
  private PooledRunner last;

  /**
   * Makes a runner due and adds it, if it has the expected state. No call follows the change of the
   * state, because a stack overflow in a thread of the service would then lose the runner.
   */
  synchronized void add(PooledRunner runner, PooledRunner.State expected) {
    if (!runner.state.compareAndSet(expected, PooledRunner.State.DUE)) {
      return;
    }
    if (first == null) {
      first = runner;
    } else {
      last.next = runner;
    }
    last = runner;
  }

  /** Removes the first runner. Returns null if the queue is empty. */
  synchronized PooledRunner poll() {
    PooledRunner polled = first;
    if (polled != null) {
      first = polled.next;
      polled.next = null;
    }
    return polled;
  }

  boolean isEmpty() {
    return first == null;
  }
}
