package io.balsa.raft.spi;

import io.balsa.raft.RaftListener;

/**
 * A listener with a task for a leadership or lock. The node reports a task that fails or does not
 * end.
 */
public interface TaskListener extends RaftListener {

  /**
   * Returns whether the task of an ended leadership or lock is still running. Thread-safe, and does
   * not block, because the event loop calls it.
   *
   * @return true after the loss, until the end of the task
   */
  boolean isStopping();

  /**
   * Returns whether the task should run, but waits after an exception. Thread-safe, and does not
   * block.
   *
   * @return true until the next start of the task; always false by default
   */
  default boolean hasFailed() {
    return false;
  }
}
