package io.balsa.raft;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes the state that {@link StateMachine#snapshot()} has captured. The state machine applies
 * more commands while the writer runs, so the captured data must not change. To capture the state,
 * use a copy, a persistent data structure, or a snapshot of a database.
 */
@FunctionalInterface
public interface SnapshotWriter extends Closeable {

  /**
   * Writes the captured state. The node calls this method at most once, on a different thread than
   * {@link StateMachine#apply}.
   *
   * <p>The snapshot is complete when this method returns. Therefore, <b>close each writer or stream
   * that you wrap around {@code out}</b>. Otherwise, the data in its buffer is lost.
   *
   * @param out the destination; buffered, need not be closed
   * @throws IOException if {@code out} throws it, or if the state cannot be read. The snapshot is
   *     abandoned, the log is kept, and the node tries again later.
   */
  void writeTo(OutputStream out) throws IOException;

  /**
   * Releases the captured state, for example a checkpoint of a database. Does nothing by default.
   *
   * <p>The node calls this method exactly once: after {@link #writeTo} has returned or failed, or
   * instead of it if the snapshot is no longer needed. The call may run concurrently with any
   * method of the state machine, and may block. A crash skips the call, so remove leftovers at
   * startup.
   *
   * @throws IOException if the state cannot be released. The node logs the exception and continues.
   */
  @Override
  default void close() throws IOException {}
}
