package io.balsa.raft.internal.store;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.Storage;
import io.balsa.raft.StorageException;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.support.Handles;
import io.balsa.raft.spi.LogStorage;
import java.io.IOException;

/** The storage of one node, as the runtime uses it. Each {@link Storage} is one of these. */
public interface NodeStorage extends Storage {
  /**
   * Returns the implementation behind a handle.
   *
   * @throws IllegalArgumentException if the application has implemented the handle itself
   */
  static NodeStorage of(Storage storage) {
    return Handles.unwrap(
        storage, NodeStorage.class, LogStorage.class, "FileStorage.open(directory, log)");
  }

  /**
   * Opens the log of a group and recovers it after a crash. Blocks until recovery is complete. The
   * first call assigns an empty storage to the given node. After a failure, the node can open the
   * same storage again, which reads and checks all data again.
   *
   * <p>A storage belongs to one node and one group, and has a random id, its incarnation. The
   * storage does not store the cluster id separately, because the configurations in the log contain
   * the cluster id.
   *
   * @param group the name of the group
   * @param identity the node that opens the storage; its incarnation is used only if the storage is
   *     empty
   * @param environment the source of threads and of the maximum file size
   * @return the log, a new object for each call; close it before it is opened again
   * @throws CorruptDataException if synced data is corrupt
   * @throws StorageException if the storage belongs to another node or group, has a later format,
   *     is already open, or is not accessible
   * @throws IOException if the file system fails
   */
  LogStore open(String group, Identity identity, Environment environment) throws IOException;
}
