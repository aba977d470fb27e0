package io.balsa.raft.storage;

import io.balsa.raft.StorageException;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.support.Interrupts;
import io.balsa.raft.model.Unstable;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.GroupStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
 * <p>The directory is locked from the start of the node until {@link #close}.
 */
public final class FileStorage implements Storage {
  private final DataDirectory directory;

  /** The storage of the application for the log; null for the bundled log. */
  private final @Nullable LogStorage records;

  /** The name of the group, null if the directory has no other groups. */
  private final @Nullable String group;

  /** The directory with its groups; null before the first call of {@link #open} if alone. */
  private @Nullable FileHostStorage host;

  private @Nullable GroupStore store;
  private boolean closed;

  /** Creates the storage for one group of a host, or for a directory without other groups. */
  FileStorage(
      DataDirectory directory,
      @Nullable LogStorage records,
      @Nullable FileHostStorage host,
      @Nullable String group) {
    this.records = records;
    this.directory = directory;
    this.host = host;
    this.group = group;
  }

  /**
   * Returns the storage for a directory. The node creates and locks the directory when it starts.
   * This method changes no file.
   *
   * @param directory the data directory of the node; it need not exist
   * @return the storage, to be passed to the builder of a node
   * @throws StorageException if the path is a file
   * @throws IOException if the file system fails
   */
  public static FileStorage open(Path directory) throws IOException {
    return new FileStorage(new DataDirectory(directory), null, null, null);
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
   * @throws StorageException if the path is a file
   * @throws IOException if the file system fails
   */
  public static FileStorage open(Path directory, LogStorage log) throws IOException {
    Objects.requireNonNull(log, "log");
    return new FileStorage(new DataDirectory(directory), log, null, null);
  }

  /**
   * Creates the directory if it does not exist, locks it and opens the log.
   *
   * @throws StorageException if the directory is not writable, is corrupt, belongs to another node
   *     or group, or is already open in this or another process
   * @throws IOException if the file system fails
   * @hidden
   */
  @Unstable
  @Override
  public synchronized LogStore open(String name, Identity identity, Environment environment)
      throws IOException {
    if (closed) {
      throw new StorageException(directory.path() + ": the storage is closed");
    }
    if (host == null) {
      host = new FileHostStorage(directory, records, environment, true);
    }
    boolean interrupted = Thread.interrupted(); // it would close the log of all groups
    try {
      checkGroup(name);
      store = host.open(name, identity, store != null);
      return store;
    } finally {
      Interrupts.restore(interrupted);
    }
  }

  private void checkGroup(String name) throws IOException {
    FileHostStorage.checkName(name);
    Set<String> expected = group == null ? Objects.requireNonNull(host).groups() : Set.of(group);
    if (!expected.isEmpty() && !expected.contains(name)) {
      throw new StorageException(
          "%s belongs to group %s, not to %s. Use the storage of group %s"
              .formatted(directory.path(), String.join(", ", expected), name, name));
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    try {
      if (store != null) {
        store.close();
      }
    } finally {
      if (host != null && group == null) {
        host.close();
      }
    }
  }
}
