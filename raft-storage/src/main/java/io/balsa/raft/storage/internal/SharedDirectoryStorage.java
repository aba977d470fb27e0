package io.balsa.raft.storage.internal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Departure;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.internal.support.Interrupts;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.storage.file.DirectoryLock;
import io.balsa.raft.storage.snapshot.FileSnapshots;
import io.balsa.raft.storage.wal.AbstractLogStore;
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.HostLog;
import io.balsa.raft.storage.wal.Owner;
import io.balsa.raft.storage.wal.SharedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A data directory with the log that its groups share: a {@link SharedLog}, or a {@link RecordLog}
 * on the application's {@link LogStorage}. This class locks the directory, and opens the log at its
 * first use and again after a failure.
 */
public final class SharedDirectoryStorage implements SharedStorage {
  private static final int MAX_NAME = 255;

  private final DataDirectory directory;
  private final Environment environment;

  /** The application's storage for the log; null if the log is a {@link SharedLog}. */
  private final @Nullable LogStorage logStorage;

  /**
   * Whether the directory belongs to a standalone node. It is then refused as a whole if its only
   * group is corrupt.
   */
  private final boolean isStandalone;

  /** The names of the groups whose stores are open. A store closes without the monitor. */
  private final Set<String> open = ConcurrentHashMap.newKeySet();

  /** Why the latest attempt of a group to open the log has failed; null after a success. */
  private @Nullable StorageException failure;

  /** The groups to which {@link #failure} has been thrown. Their next call is a new attempt. */
  private final Set<String> notified = new HashSet<>();

  private @Nullable DirectoryLock lock;
  private @Nullable HostLog log;

  /** The records of the groups that were deleted or have moved away; null before {@link #claim}. */
  private @Nullable DepartureFile departures;

  @SuppressWarnings("NullAway.Init") // set before the log opens
  private Owner owner;

  private volatile boolean closed;

  public SharedDirectoryStorage(
      DataDirectory directory,
      @Nullable LogStorage logStorage,
      Environment environment,
      boolean isStandalone) {
    this.logStorage = logStorage;
    this.directory = directory;
    this.environment = environment;
    this.isStandalone = isStandalone;
  }

  /** Returns the storage of a host with the bundled log. Changes no file. */
  public static SharedDirectoryStorage open(Path directory, Environment environment)
      throws IOException {
    return new SharedDirectoryStorage(new DataDirectory(directory), null, environment, false);
  }

  @Override
  public synchronized void claim(NodeId host) throws IOException {
    boolean interrupted = Thread.interrupted(); // it would close the log of all groups
    try {
      usableLog(host, false);
      DepartureFile found = new DepartureFile(directory.departures());
      found.repair();
      departures = found;
    } finally {
      Interrupts.restore(interrupted);
    }
  }

  @Override
  public synchronized void addDeparture(Departure departure) throws IOException {
    checkName(departure.group());
    boolean interrupted = Thread.interrupted(); // it would close the file
    try {
      claimedDepartures().add(departure);
    } finally {
      Interrupts.restore(interrupted);
    }
  }

  @Override
  public synchronized List<Departure> departures() throws IOException {
    return claimedDepartures().all();
  }

  private DepartureFile claimedDepartures() throws StorageException {
    checkOpen();
    if (departures == null) {
      throw new IllegalStateException(directory.path() + " has no host. Call claim first");
    }
    return departures;
  }

  @Override
  public NodeStorage group(String name) throws IOException {
    checkName(name);
    checkOpen();
    return new DirectoryStorage(directory, logStorage, this, name);
  }

  public static void checkName(String group) {
    if (group.isEmpty() || group.length() > MAX_NAME) {
      throw new IllegalArgumentException(
          "group name must have 1 to " + MAX_NAME + " characters, not " + group.length());
    }
    if (group.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("group name must not have control characters");
    }
  }

  private void checkOpen() throws StorageException {
    if (closed) {
      throw new StorageException(directory.path() + ": the storage is closed");
    }
  }

  /**
   * {@inheritDoc}
   *
   * <p>Needs no disk access and no copy while the log works. The set can reflect later changes.
   */
  @Override
  public Set<String> groups() throws IOException {
    HostLog current = usableLog(null, false);
    return current == null ? Set.of() : current.names();
  }

  @Override
  public synchronized void invalidate(String name) throws IOException {
    boolean interrupted = Thread.interrupted(); // it would close the files
    try {
      checkOpen();
      checkIsClosed(name);
      int number = log == null ? 0 : log.numberOf(name);
      if (number > 0) {
        directory.invalidate(number);
      }
    } finally {
      Interrupts.restore(interrupted);
    }
  }

  @Override
  public synchronized boolean isInvalidated(String name) throws IOException {
    int number = log == null ? 0 : log.numberOf(name);
    return number > 0 && FileSnapshots.isInvalidated(directory.snapshots(number));
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    boolean interrupted = Thread.interrupted(); // it would close the log of all groups
    try {
      checkIsClosed(name);
      int known = log == null || !log.hasFailed() ? 0 : log.numberOf(name);
      if (known > 0) {
        // Frees space first: on a full disk, the log could not reopen to record the deletion.
        directory.truncateSnapshots(known);
      }
      int deleted = deleteInLog(name);
      if (deleted > 0) {
        DataDirectory.removeAll(directory.group(deleted));
      }
    } finally {
      Interrupts.restore(interrupted);
    }
  }

  /** Deletes the records of a group. Returns its number, 0 if there is no such group. */
  public synchronized int deleteInLog(String name) throws IOException {
    checkIsClosed(name);
    HostLog current = usableLog(null, false);
    int number = current == null ? 0 : current.numberOf(name);
    if (number > 0) {
      Objects.requireNonNull(current).delete(name);
    }
    return number;
  }

  private void checkIsClosed(String group) throws StorageException {
    if (open.contains(group)) {
      throw new StorageException(
          directory.path()
              + ": group "
              + group
              + " is already open. Close it first. If it is closed, the disk does not respond yet");
    }
  }

  /**
   * Opens the log of a group.
   *
   * @param isReopen whether the same node has opened the log before
   */
  AbstractLogStore open(String name, Identity node, boolean isReopen) throws IOException {
    beginUse(name);
    try {
      HostLog shared = usableLog(name, node, isReopen);
      if (isReopen && shared.numberOf(name) == 0) {
        // A new log with the old identity could vote again in the same term.
        throw new StorageException(
            ("%s: group %s has lost its data. If its other members have a majority, run"
                    + " \"balsa groups rebuild GROUP HOST\", or restart a node that has no"
                    + " RaftHost: the cluster adds it as a new node")
                .formatted(directory.path(), name));
      }
      return shared.open(name, node, () -> open.remove(name));
    } catch (Throwable e) {
      open.remove(name);
      throw e;
    }
  }

  private synchronized void beginUse(String group) throws StorageException {
    checkOpen();
    checkIsClosed(group);
    open.add(group);
  }

  /**
   * Returns a log that accepts writes. After a disk failure, all groups of a host try to reopen it.
   * An attempt reads the whole log, so a failed attempt is reported once to each group before the
   * next one is made.
   */
  private synchronized HostLog usableLog(String group, Identity node, boolean isReopen)
      throws IOException {
    if (isReopen && failure != null && notified.add(group)) {
      throw new StorageException(Objects.requireNonNull(failure.getMessage()), failure);
    }
    failure = null;
    notified.clear();
    try {
      // If this is the only open group, recover the whole log again: the group's failure may
      // concern the whole directory, and no other group is disturbed.
      return Objects.requireNonNull(usableLog(node.nodeId(), isReopen && open.size() == 1));
    } catch (CorruptDataException e) {
      throw e;
    } catch (StorageException e) {
      failure = e;
      notified.add(group);
      throw e;
    }
  }

  /**
   * Returns a log that accepts writes.
   *
   * @param node must be the owner of the directory; null to accept any owner
   * @param reread whether to read and check all data again, also if the log works
   * @return null if no node is given and the directory has no data
   */
  private synchronized @Nullable HostLog usableLog(@Nullable NodeId node, boolean reread)
      throws IOException {
    checkOpen();
    try {
      if (log == null && node == null && !directory.isInUse()) {
        return null;
      }
      if (log == null) {
        lock = directory.lock();
        // After locking, because this call hangs as long as the disk of the lock's owner does.
        directory.checkFileSystem();
        Owner found = directory.owner();
        owner = found == null ? Owner.create(node, environment.random()) : found;
      }
      if (node != null) {
        owner.check(directory.path(), node);
      }
      if (log == null) {
        log = openLog(true);
      } else if (!log.isUsable() || reread) {
        log.close();
        directory.checkIsStillOf(owner);
        log = openLog(false);
      }
      return log;
    } catch (StorageException e) {
      throw e;
    } catch (IOException e) {
      throw directory.couldNotOpen(e);
    } finally {
      if (log == null) {
        unlock();
      }
    }
  }

  private HostLog openLog(boolean first) throws IOException {
    return logStorage == null
        ? SharedLog.open(directory, owner, environment, first, isStandalone)
        : RecordLog.open(logStorage, directory, owner, environment);
  }

  private void unlock() throws IOException {
    DirectoryLock held = lock;
    lock = null;
    if (held != null) {
      held.close();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    try {
      if (log != null) {
        log.close();
      }
    } finally {
      unlock();
    }
  }
}
