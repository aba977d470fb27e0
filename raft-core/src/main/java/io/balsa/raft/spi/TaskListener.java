package io.balsa.raft.spi;

import io.balsa.raft.RaftListener;

/** A listener that runs a task during the leadership. The node reports a task that does not end. */
public interface TaskListener extends RaftListener {

  /**
   * Returns whether the task of an ended leadership is still running. Thread-safe, and does not
   * block, because the event loop calls it.
   *
   * @return true from the loss of the leadership until the end of its task
   */
  boolean isStopping();
}
