package io.balsa.raft.storage.wal;

import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;

/**
 * The bounds and the hard state of a group's log, and the rules for whether they fit a snapshot.
 */
public interface LogExtent {
  HardState hardState();

  /** Returns the position before the first entry. */
  LogPosition start();

  LogPosition last();

  long commitIndex();

  /**
   * Returns whether the log has the last entry of a snapshot, or begins after it.
   *
   * @param snapshot the latest snapshot; null if there is none
   */
  boolean reaches(SnapshotMetadata snapshot);

  /**
   * Compares the log with the latest snapshot, which covers committed entries only.
   *
   * @param snapshot the latest snapshot; null if there is none
   * @return why the log cannot be used, null if it can
   */
  default String whyUnusable(SnapshotMetadata snapshot) {
    long covered = snapshot == null ? 0 : snapshot.index();
    if (start().index() > covered) {
      return "no snapshot covers the removed entries up to " + start().index();
    }
    return covered <= commitIndex() && !reaches(snapshot)
        ? "the log is committed up to "
            + commitIndex()
            + " but does not have the last entry of the "
            + snapshot
        : null;
  }

  /**
   * Returns term and vote of a node whose log restarts after a snapshot. The snapshot can be
   * durable before the term in which the node got it. The node has not voted in that term then.
   */
  default HardState hardStateAfter(LogPosition snapshot) {
    return hardState().term() < snapshot.term()
        ? new HardState(snapshot.term(), null)
        : hardState();
  }
}
