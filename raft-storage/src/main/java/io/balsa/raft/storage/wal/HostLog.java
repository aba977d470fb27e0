package io.balsa.raft.storage.wal;

import io.balsa.raft.internal.store.Identity;
import java.io.Closeable;
import java.io.IOException;
import java.util.Set;

/**
 * The logs of all groups in a data directory: Balsa's own {@link SharedLog}, or a {@code RecordLog}
 * on the application's {@code LogStorage}. Thread-safe.
 */
public interface HostLog extends Closeable {
  /** Returns a sorted view of the names of all groups. */
  Set<String> names();

  /** Returns the number of a group, 0 if there is none. A number is never used again. */
  int numberOf(String group);

  /**
   * Opens the log of a group. Creates it durably if it does not exist: the other members know a
   * node by the random id of its data, and would not accept its votes with another one.
   *
   * @param onClose is called when the store is closed
   */
  AbstractLogStore open(String group, Identity node, Closeable onClose) throws IOException;

  /** Deletes the log of an existing group, durably. */
  void delete(String group) throws IOException;

  /** Returns whether a write has failed. */
  boolean hasFailed();

  /** Returns whether the log accepts writes. */
  boolean isUsable();
}
