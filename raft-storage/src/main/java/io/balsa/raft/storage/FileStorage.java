package io.balsa.raft.storage;

import io.balsa.raft.Storage;
import io.balsa.raft.StorageException;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.storage.internal.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Stores the log, the term, the vote and the snapshots of one node in a directory.
 *
 * <pre>{@code
 * Storage storage = FileStorage.open(Path.of("data/n1"));
 * }</pre>
 *
 * <p>A directory belongs to one node, and one process at a time can open it. Acknowledged writes
 * survive a crash, provided that the disk does not lose synced data. A node can open its directory
 * again after a crash of the process or the machine. If the directory is corrupt, the node stops
 * with a {@link io.balsa.raft.CorruptDataException} and changes no file.
 *
 * <p>Do not edit, remove or restore files in the directory: the node would forget its votes and the
 * entries that it has acknowledged. {@code docs/internals/formats.md} specifies the files.
 *
 * <p>The directory is locked from the start of the node until the storage is closed.
 */
public final class FileStorage {
  private FileStorage() {}

  /**
   * Returns the storage for a directory. The node creates and locks the directory when it starts.
   * This method changes no file.
   *
   * @param directory the data directory of the node; it need not exist
   * @return the storage, to be passed to the builder of a node
   * @throws StorageException if the path is a file or a broken link, or if it does not exist and
   *     looks like a mistake, such as {@code ~/data} or a placeholder
   * @throws IOException if the file system fails
   */
  public static Storage open(Path directory) throws IOException {
    return new DirectoryStorage(directory, null);
  }

  /**
   * Returns the storage for a directory whose log, term and vote are in your own {@link
   * LogStorage}. The directory keeps the snapshots. This method changes nothing.
   *
   * <p>The directory and the log storage belong together. The node refuses to start if only one of
   * them is empty, or if they were used with others. The log storage may keep its files in a
   * subdirectory {@code log} of the directory.
   *
   * @param directory the data directory of the node; it need not exist
   * @param log stores the log; the node opens and closes it
   * @return the storage, to be passed to the builder of a node
   * @throws StorageException if the path is a file or a broken link, or if it does not exist and
   *     looks like a mistake, such as {@code ~/data} or a placeholder
   * @throws IOException if the file system fails
   */
  public static Storage open(Path directory, LogStorage log) throws IOException {
    return new DirectoryStorage(directory, Objects.requireNonNull(log, "log"));
  }
}
