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
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.GroupStore;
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

  /** The storage of the application for the log; null for the bundled log. */
  private final @Nullable LogStorage records;

  /** Whether the directory is refused as a whole if its only group is corrupt. */
  private final boolean isOfNode;

  /** The names of the groups whose stores are open. A store closes without the monitor. */
  private final Set<String> open = ConcurrentHashMap.newKeySet();

  /** The latest failure of a group to open the log again; null after a success. */
  private @Nullable StorageException failure;

  /** The groups that know this failure. */
  private final Set<String> informed = new HashSet<>();

  private @Nullable DirectoryLock lock;
  private @Nullable HostLog log;

  /** The departures of the groups that have left; null before {@link #claim}. */
  private @Nullable DepartureFile departures;

  @SuppressWarnings("NullAway.Init") // set before the log opens
  private Owner owner;

  private volatile boolean closed;

  public SharedDirectoryStorage(
      DataDirectory directory,
      @Nullable LogStorage records,
      Environment environment,
      boolean isOfNode) {
    this.records = records;
    this.directory = directory;
    this.environment = environment;
    this.isOfNode = isOfNode;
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
      log(host, false);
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
    return new DirectoryStorage(directory, records, this, name);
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
    HostLog present = log(null, false);
    return present == null ? Set.of() : present.names();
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
        // A full disk lets the log open again only then.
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
    HostLog present = log(null, false);
    int number = present == null ? 0 : present.numberOf(name);
    if (number > 0) {
      Objects.requireNonNull(present).delete(name);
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
   * @param again whether the same node has opened the log before
   */
  GroupStore open(String name, Identity node, boolean again) throws IOException {
    beginUse(name);
    try {
      HostLog shared = log(name, node, again);
      if (again && shared.numberOf(name) == 0) {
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
   * Returns a log that accepts writes. All groups of a host try to open it again after a failure of
   * the disk. An attempt reads the whole log, so its failure counts for each of them.
   */
  private synchronized HostLog log(String group, Identity node, boolean again) throws IOException {
    if (again && failure != null && informed.add(group)) {
      throw new StorageException(Objects.requireNonNull(failure.getMessage()), failure);
    }
    failure = null;
    informed.clear();
    try {
      // The cause of its failure may concern the whole directory, and no other group is disturbed.
      return Objects.requireNonNull(log(node.nodeId(), again && open.size() == 1));
    } catch (CorruptDataException e) {
      throw e;
    } catch (StorageException e) {
      failure = e;
      informed.add(group);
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
  private synchronized @Nullable HostLog log(@Nullable NodeId node, boolean reread)
      throws IOException {
    checkOpen();
    try {
      if (log == null && node == null && !directory.isInUse()) {
        return null;
      }
      if (log == null) {
        lock = directory.lock();
        directory
            .checkFileSystem(); // not before, because it hangs while the disk of the owner does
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
    return records == null
        ? SharedLog.open(directory, owner, environment, first, isOfNode)
        : RecordLog.open(records, directory, owner, environment);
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
