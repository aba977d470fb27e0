package io.balsa.raft.storage.internal;

import io.balsa.raft.StorageException;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.support.Interrupts;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.storage.wal.AbstractLogStore;
import io.balsa.raft.storage.wal.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The storage of one group in a {@link SharedDirectoryStorage}. A standalone node uses the same
 * files as a host with one group, so its storage creates and closes a shared storage of its own.
 */
public final class DirectoryStorage implements NodeStorage {
  private final DataDirectory directory;

  /** The application's storage for the log; null for Balsa's own log. */
  private final @Nullable LogStorage logStorage;

  /** The name of the group; null for a standalone node. */
  private final @Nullable String group;

  /** The directory with its groups; for a standalone node, null until the first {@link #open}. */
  private @Nullable SharedDirectoryStorage host;

  private @Nullable AbstractLogStore store;
  private boolean closed;

  /** Creates the storage of a standalone node. Changes no file. */
  public DirectoryStorage(Path directory, @Nullable LogStorage logStorage) throws IOException {
    this(new DataDirectory(directory), logStorage, null, null);
  }

  /** Creates the storage for one group of a host, or for a directory without other groups. */
  DirectoryStorage(
      DataDirectory directory,
      @Nullable LogStorage logStorage,
      @Nullable SharedDirectoryStorage host,
      @Nullable String group) {
    this.logStorage = logStorage;
    this.directory = directory;
    this.host = host;
    this.group = group;
  }

  /**
   * Creates the directory if it does not exist, locks it and opens the log.
   *
   * @throws StorageException if the directory is not writable, is corrupt, belongs to another node
   *     or group, or is already open in this or another process
   * @throws IOException if the file system fails
   */
  @Override
  public synchronized LogStore open(String name, Identity identity, Environment environment)
      throws IOException {
    if (closed) {
      throw new StorageException(directory.path() + ": the storage is closed");
    }
    if (host == null) {
      host = new SharedDirectoryStorage(directory, logStorage, environment, true);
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
    SharedDirectoryStorage.checkName(name);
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
