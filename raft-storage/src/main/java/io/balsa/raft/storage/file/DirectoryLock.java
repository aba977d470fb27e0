package io.balsa.raft.storage.file;

import io.balsa.raft.StorageException;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.internal.support.Text;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;

/**
 * An exclusive lock on a data directory, within this process and among processes.
 *
 * <ul>
 *   <li>Other processes are excluded by a lock of the operating system on the file {@code LOCK}. It
 *       ends with the process. The file stays.
 *   <li>This process must not open the file while it holds that lock: on POSIX systems, closing any
 *       channel on a file releases all locks of the process on it.
 *   <li>Therefore the directory itself is locked first, with a shared lock. Java allows no two
 *       overlapping locks in one process, for any class loader and path. Other processes are not
 *       affected by a shared lock.
 *   <li>Windows cannot lock a directory, and releases a lock only with its own channel.
 * </ul>
 */
public final class DirectoryLock implements AutoCloseable {
  private static final BackgroundLogger LOG = new BackgroundLogger(DirectoryLock.class);
  private static final String FILE = "LOCK";

  private final Path directory;
  private FileChannel self;
  private FileChannel file;

  private DirectoryLock(Path directory) {
    this.directory = directory;
  }

  public static DirectoryLock acquire(Path directory) throws IOException {
    return acquire(directory, false);
  }

  /**
   * Excludes nodes, but not other readers. Creates and changes nothing. A directory without the
   * file {@code LOCK} is a copy that was never opened; it is read without that lock.
   */
  public static DirectoryLock acquireForReading(Path directory) throws IOException {
    return acquire(directory, true);
  }

  private static DirectoryLock acquire(Path directory, boolean shared) throws IOException {
    DirectoryLock lock = new DirectoryLock(directory.toRealPath());
    boolean locked = false;
    try {
      lock.lockInProcess();
      lock.lockAmongProcesses(directory.resolve(FILE), shared);
      locked = true;
      return lock;
    } catch (OverlappingFileLockException e) {
      throw new StorageException(
          directory + " is already open in this process. Close it first, or use another directory");
    } finally {
      if (!locked) {
        lock.close();
      }
    }
  }

  private void lockInProcess() {
    try {
      self = FileIo.openForReading(directory);
      self.tryLock(0, Long.MAX_VALUE, true);
    } catch (IOException e) {
      LOG.debug("{}: cannot lock the directory itself, only a file in it", directory, e);
    }
  }

  private void lockAmongProcesses(Path path, boolean shared) throws IOException {
    if (shared && !FileIo.exists(path)) {
      return;
    }
    file = shared ? FileIo.openForReading(path) : FileIo.openOrCreate(path);
    if (tryLock(shared) == null) {
      throw new StorageException(
          ("%s is open in another process. Stop that process, which \"fuser %s\" shows, or use"
                  + " another directory")
              .formatted(path.getParent(), Text.shellWord(path)));
    }
  }

  private FileLock tryLock(boolean shared) throws IOException {
    try {
      return file.tryLock(0, Long.MAX_VALUE, shared);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      throw new StorageException(
          ("%s is on a file system that cannot lock files: %s. Without a lock, two processes could"
                  + " corrupt the log. Use a local disk, or enable locks for this mount (NFS:"
                  + " version 4, or a running lock service)")
              .formatted(directory, e.getMessage()),
          e);
    }
  }

  /** Closes the file first: a thread that locks the directory may open the file at once. */
  @Override
  public void close() throws IOException {
    try {
      if (file != null) {
        file.close();
      }
    } finally {
      if (self != null) {
        self.close();
      }
    }
  }
}
