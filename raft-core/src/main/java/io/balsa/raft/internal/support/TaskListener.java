package io.balsa.raft.internal.support;

import io.balsa.raft.RaftListener;

/**
 * A listener with a task for a leadership or lock. The node reports a task that fails or does not
 * end. The node fails if a call of this listener throws.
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
   * Returns why the task does not run although it should, for the status of the node. Thread-safe,
   * and does not block.
   *
   * @return the problem and the next step, or an empty string, which is the default
   */
  default String problem() {
    return "";
  }
}
