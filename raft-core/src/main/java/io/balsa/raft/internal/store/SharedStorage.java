package io.balsa.raft.internal.store;

import io.balsa.raft.HostStorage;
import io.balsa.raft.StorageException;
import io.balsa.raft.internal.support.Handles;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.LogStorage;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * The storage that the groups of a host share, as the runtime uses it. Each {@link HostStorage} is
 * one of these. Thread-safe.
 */
public interface SharedStorage extends HostStorage {
  /**
   * Returns the implementation behind a handle.
   *
   * @throws IllegalArgumentException if the application has implemented the handle itself
   */
  static SharedStorage of(HostStorage storage) {
    return Handles.unwrap(
        storage, SharedStorage.class, LogStorage.class, "FileHostStorage.open(directory, log)");
  }

  /**
   * Takes the storage for a host, and recovers it after a crash. Called first, and blocks. An empty
   * storage belongs to this host from now on.
   *
   * @param host the id of the host
   * @throws io.balsa.raft.CorruptDataException if data that all groups need is corrupt
   * @throws StorageException if the storage belongs to another host, is in use, or cannot be used
   * @throws IOException if the file system fails
   */
  void claim(NodeId host) throws IOException;

  /**
   * Returns the storage of one group. The first {@link NodeStorage#open} creates its data.
   *
   * @param name the name of the group
   * @return the storage, which the node of this group closes
   * @throws StorageException if the storage of this host is closed
   * @throws IOException if the file system fails
   */
  NodeStorage group(String name) throws IOException;

  /**
   * Returns the names of the groups that have data.
   *
   * @return the names, sorted
   * @throws IOException if the file system fails
   */
  Set<String> groups() throws IOException;

  /**
   * Makes the data of a group count as corrupt, durably, so that it can only be deleted. If the
   * group has no data, this call has no effect.
   *
   * @param name the name of the group, whose storage is closed
   * @throws StorageException if the storage of the group is open
   * @throws IOException if the file system fails; call this method again
   */
  void invalidate(String name) throws IOException;

  /**
   * Returns whether the data of a group was invalidated, as opposed to being intact or corrupt.
   *
   * @param name the name of the group
   * @return true after {@link #invalidate}, until the data is deleted
   * @throws IOException if the disk fails
   */
  boolean isInvalidated(String name) throws IOException;

  /**
   * Deletes the data of a group, durably. If the group has no data, this call has no effect.
   *
   * @param name the name of the group, whose storage is closed
   * @throws StorageException if the storage of the group is open
   * @throws IOException if the file system fails; call this method again. Files that still remain
   *     are removed when the host starts the next time
   */
  void delete(String name) throws IOException;

  /**
   * Stores the departure of a group, durably.
   *
   * @param departure the departure
   * @throws IOException if the file system fails; the departure may be stored nevertheless
   */
  void addDeparture(Departure departure) throws IOException;

  /**
   * Returns the departures of the groups that have left.
   *
   * @return the arguments of {@link #addDeparture}, the oldest first
   * @throws IOException if the file system fails
   */
  List<Departure> departures() throws IOException;
}
