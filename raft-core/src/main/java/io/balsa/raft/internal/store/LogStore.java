package io.balsa.raft.internal.store;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.LogPosition;
import java.io.IOException;
import java.util.List;

/**
 * The durable log and hard state of one group on one node.
 *
 * <p>One thread at a time calls {@link #append}, {@link #saveHardState}, {@link #sync} and {@link
 * #close}. Any thread may call {@link #read} while the store is open.
 *
 * <p>After a failed write, every call throws a {@link io.balsa.raft.StorageException} until the
 * caller has closed the store and opened it again. A store never retries a failed fsync, because a
 * second fsync can succeed although the first one has lost data.
 */
public interface LogStore extends AutoCloseable {

  /**
   * Returns the owner of this store: the node and incarnation of the directory, and the cluster
   * with which the store was opened.
   *
   * @return the identity
   */
  Identity identity();

  /**
   * Returns where the store keeps its data, for messages.
   *
   * @return the absolute path of the data directory
   */
  String location();

  /**
   * Returns the state that the log had when the store was opened.
   *
   * @return the recovered state
   */
  RecoveredLog recovered();

  /**
   * Writes entries, which are durable after the next {@link #sync}. If the log already has an entry
   * at the index of a new entry, the new entry replaces it and removes all entries after it. The
   * caller must not modify the entries afterwards.
   *
   * @param entries the entries in the order of their effect, without a gap after the log or between
   *     each other
   * @param commitIndex a hint that is stored with the entries: the log is known to be committed up
   *     to this index
   * @throws IllegalArgumentException if there is a gap, if an entry would replace an entry at or
   *     below an earlier commit hint, or if the term of an entry is later than that of the hard
   *     state; nothing is written in this case
   * @throws IOException if the file system fails; the store accepts no further calls in this case
   */
  void append(List<Entry> entries, long commitIndex) throws IOException;

  /**
   * Replaces the hard state. The new hard state is durable after the next {@link #sync}. If an
   * entry that is appended later survives a crash, the hard state also survives.
   *
   * @param hardState the new state; later entries have at most its term
   * @throws IOException if the file system fails; the store accepts no further calls in this case
   */
  void saveHardState(HardState hardState) throws IOException;

  /**
   * Makes the hard state and all appended entries durable.
   *
   * @throws IOException if the file system fails; the store accepts no further calls in this case
   */
  void sync() throws IOException;

  /**
   * Removes entries that a durable snapshot covers. The store may keep some of these entries. An
   * index below the first entry has no effect.
   *
   * @param index the last index that is no longer needed, at most the index of the latest snapshot
   *     and of the last entry
   * @throws IllegalArgumentException if no snapshot covers the entries
   * @throws IOException if the file system fails; the store accepts no further calls in this case
   */
  void compact(long index) throws IOException;

  /**
   * Removes all entries and continues the log after the latest snapshot. The change and the hard
   * state are durable when this method returns. The node calls this method if a snapshot of the
   * leader does not match the log.
   *
   * <p>A crash can occur between the activation of the snapshot and this call. A store therefore
   * also removes all entries if it is opened and its log does not contain the position of the
   * latest snapshot.
   *
   * @param position the last position of the latest snapshot
   * @throws IllegalArgumentException if the latest snapshot has another last position, or if the
   *     log is known to be committed beyond this position
   * @throws IOException if the file system fails; the store accepts no further calls in this case
   */
  void restartAfter(LogPosition position) throws IOException;

  /**
   * Records durably that the state is wrong in a way that a restart would not notice.
   *
   * @param problem the problem and the next step, for {@link #divergence}; empty to remove the mark
   * @throws IOException if the file system fails; the store remains usable
   */
  void markDiverged(String problem) throws IOException;

  /**
   * Returns the problem that {@link #markDiverged} has recorded last. The node then applies no
   * commands.
   *
   * @return the problem, or an empty text
   * @throws IOException if the file system fails
   */
  String divergence() throws IOException;

  /**
   * Records durably that a command has thrown, so that the members may skip it.
   *
   * @param isMarked false to remove the mark
   * @throws IOException if the file system fails
   */
  void markHalt(boolean isMarked) throws IOException;

  /**
   * Returns what {@link #markHalt} has recorded last.
   *
   * @return whether the mark exists
   * @throws IOException if the file system fails
   */
  boolean hasHaltMark() throws IOException;

  /**
   * Returns the snapshots that belong to the log.
   *
   * @return the store of the snapshots, open as long as this store
   */
  SnapshotStore snapshots();

  /**
   * Reads consecutive entries, whether they are synced or not. The result contains at least one
   * entry, even if that entry exceeds the size limit.
   *
   * @param firstIndex the first index, within the log
   * @param lastIndex the last index, within the log
   * @param maxBytes the limit for the sum of {@link Entry#size}
   * @return entries from {@code firstIndex} on
   * @throws IndexOutOfBoundsException if the log does not contain these indexes
   */
  List<Entry> read(long firstIndex, long lastIndex, long maxBytes) throws IOException;

  /**
   * Returns whether the store accepts no more writes, for example because a write of another group
   * has failed. {@link #usage} then throws the cause. Thread-safe, and does not block.
   *
   * @return false, unless overridden
   */
  default boolean hasFailed() {
    return false;
  }

  /**
   * Returns a problem that does not prevent writes yet, for example a disk that is almost full.
   * Thread-safe, and does not block. The store looks for such problems in {@link #usage}, or in the
   * background.
   *
   * @return the problem and the next step in a sentence, which stays the same while the problem
   *     lasts; empty if there is none
   */
  default String warning() {
    return "";
  }

  /**
   * Returns the disk space that the log uses.
   *
   * @return the present usage
   * @throws IOException if the files of the log were removed or hidden, so that a restart would not
   *     find them; the store accepts no further calls in this case
   */
  default StorageUsage usage() throws IOException {
    return StorageUsage.UNKNOWN;
  }

  /**
   * Closes the store. Idempotent, also after a failed write.
   *
   * @throws IOException if the file system fails; the store is closed all the same
   */
  @Override
  void close() throws IOException;
}
