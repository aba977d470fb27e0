package io.balsa.raft.storage.internal;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.spi.LogStorage.Key;
import io.balsa.raft.storage.internal.RecordFormat.Group;
import io.balsa.raft.storage.internal.RecordFormat.Root;
import io.balsa.raft.storage.wal.AbstractLogStore;
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.HostLog;
import io.balsa.raft.storage.wal.Owner;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * The logs of all groups in the {@link LogStorage} of an application. Thread-safe.
 *
 * <ul>
 *   <li>Log {@code n} has the entries of group {@code n}. Log 0 has the {@link Root} at index 0,
 *       and the {@link Group} record of group {@code n} at index {@code n}.
 *   <li>Changes wait in a batch, which the next {@link #sync} of any group writes atomically. So
 *       the entries always match their {@link LogHead}, and a crash needs no repair.
 *   <li>After a failed call of the storage, each method but {@link #close} fails with the first
 *       cause.
 * </ul>
 */
final class RecordLog implements HostLog {
  private static final Key ROOT = new Key(0, 0);

  private final LogStorage storage;
  private final DataDirectory directory;
  private final Owner owner;
  private final Environment environment;

  private final Map<String, Integer> numbers = new ConcurrentSkipListMap<>();

  /** The groups with the changes of the batch. */
  private final Map<Integer, Group> groups = new ConcurrentHashMap<>();

  /** The records of the next write. The monitor guards them and {@link #highest}. */
  private Map<Key, byte[]> batch = new LinkedHashMap<>();

  private int highest;

  /** Orders the calls that change the storage. It is taken before the monitor. */
  private final Lock writing = new ReentrantLock();

  /** Lets {@link #close} wait for all calls, because a native library would crash the process. */
  private final ReadWriteLock inUse = new ReentrantReadWriteLock();

  private volatile @Nullable Throwable failure;
  private volatile boolean closed;

  private RecordLog(
      LogStorage storage, DataDirectory directory, Owner owner, Environment environment) {
    this.storage = storage;
    this.directory = directory;
    this.owner = owner;
    this.environment = environment;
  }

  /** Opens the storage of a locked directory, and assigns it to the directory if both are new. */
  static RecordLog open(
      LogStorage storage, DataDirectory directory, Owner owner, Environment environment)
      throws IOException {
    directory.checkHasNoSegments();
    RecordLog log = new RecordLog(storage, directory, owner, environment);
    log.run("open", storage::open);
    try {
      log.recover();
      return log;
    } catch (Throwable e) {
      try (log) {
        throw e;
      }
    }
  }

  private void recover() throws IOException {
    if (call("read", () -> storage.read(ROOT)) == null) {
      checkPair(!directory.hasGroups(), "is empty, although the node has used it before");
      directory.saveOwner(owner);
      put(ROOT, RecordFormat.encode(ROOT, new Root(owner.secret(), 0)));
      sync();
    }
    Root root = RecordFormat.decodeRoot(require(ROOT));
    checkPair(root.owner().equals(owner.secret()), "was used with another data directory");
    highest = root.groups();
    for (int number = 1; number <= highest; number++) {
      Group group = RecordFormat.decodeGroup(require(new Key(0, number)));
      if (!group.name().isEmpty()) {
        groups.put(number, group);
        numbers.put(group.name(), number);
      }
    }
    directory.prepareGroups(groups.keySet());
  }

  /** A node that has lost its log or its snapshots must return as a new node. */
  private void checkPair(boolean isPair, String fault) throws StorageException {
    if (!isPair) {
      throw new StorageException(
          ("%s %s. The directory and the log storage belong together: use the original ones. If one"
                  + " is lost and the other nodes have a majority, empty both: see \"Disk lost\""
                  + " in docs/operate/runbooks.md")
              .formatted(this, fault));
    }
  }

  private ByteBuffer require(Key key) throws IOException {
    ByteBuffer content = read(key);
    if (content == null) {
      throw new CorruptDataException(
          toString(),
          0,
          0,
          "the record " + key + " is corrupt or missing",
          "If each group has a healthy majority elsewhere, empty the directory and the log storage:"
              + " see \"Disk lost\" in docs/operate/runbooks.md");
    }
    return content;
  }

  @Override
  public Set<String> names() {
    return Collections.unmodifiableSet(numbers.keySet());
  }

  @Override
  public int numberOf(String group) {
    return numbers.getOrDefault(group, 0);
  }

  @Override
  public AbstractLogStore open(String name, Identity node, Closeable onClose) throws IOException {
    int number = numbers.containsKey(name) ? numberOf(name) : create(name, node);
    sync(); // also the changes that an earlier store of this group has left
    numbers.put(name, number);
    Identity identity =
        new Identity(
            node.clusterId(), node.nodeId(), requireNonNull(groups.get(number)).incarnation());
    return new RecordLogStore(this, directory, number, name, identity, environment, onClose);
  }

  private synchronized int create(String name, Identity node) throws StorageException {
    save(highest + 1, new Group(name, node.incarnation(), LogHead.EMPTY));
    put(ROOT, RecordFormat.encode(ROOT, new Root(owner.secret(), ++highest)));
    return highest;
  }

  @Override
  public void delete(String name) throws IOException {
    int number = numberOf(name);
    save(number, Group.DELETED);
    sync();
    numbers.remove(name);
    groups.remove(number);
    compact(number, Long.MAX_VALUE);
  }

  /** Returns the latest head of a group, which is durable after the next fsync. */
  LogHead head(int number) {
    return requireNonNull(groups.get(number)).head();
  }

  /** Adds the head of a group and its new entries to the batch. */
  synchronized void save(int number, LogHead head, Map<Key, byte[]> entries)
      throws StorageException {
    Group group = requireNonNull(groups.get(number));
    save(number, new Group(group.name(), group.incarnation(), head));
    batch.putAll(entries);
  }

  private synchronized void save(int number, Group group) throws StorageException {
    Key key = new Key(0, number);
    put(key, RecordFormat.encode(key, group));
    groups.put(number, group);
  }

  private synchronized void put(Key key, byte[] record) throws StorageException {
    checkUsable();
    batch.put(key, record);
  }

  private synchronized Map<Key, byte[]> takeBatch() {
    Map<Key, byte[]> taken = batch;
    batch = new LinkedHashMap<>();
    return taken;
  }

  /** Returns once all earlier changes are durable. */
  void sync() throws StorageException {
    change(
        "write to",
        () -> {
          Map<Key, byte[]> records = takeBatch();
          if (!records.isEmpty()) {
            storage.write(records);
          }
        });
  }

  /** Removes the entries of a group that its durable head no longer has. */
  void compact(int number, long firstKept) throws StorageException {
    change("compact", () -> storage.compact(number, firstKept));
  }

  /** Returns the content of a written record, null if it is corrupt or missing. */
  @Nullable ByteBuffer read(Key key) throws StorageException {
    return RecordFormat.verify(directory.path(), key, call("read", () -> storage.read(key)));
  }

  private interface Action {
    void run() throws Exception;
  }

  private void change(String verb, Action action) throws StorageException {
    writing.lock();
    try {
      run(verb, action);
    } finally {
      writing.unlock();
    }
  }

  private void run(String verb, Action action) throws StorageException {
    call(
        verb,
        () -> {
          action.run();
          return null;
        });
  }

  private <T> T call(String verb, Callable<T> call) throws StorageException {
    inUse.readLock().lock();
    try {
      checkUsable();
      try {
        return call.call();
      } catch (Exception e) {
        throw fail(
            new StorageException(
                "could not %s %s: %s. Fix the cause; a running node then resumes automatically"
                    .formatted(verb, this, e),
                e));
      } catch (Error e) {
        throw fail(e);
      }
    } finally {
      inUse.readLock().unlock();
    }
  }

  private <T extends Throwable> T fail(T cause) {
    if (failure == null) {
      failure = cause;
    }
    return cause;
  }

  /** Throws an exception if the log accepts no more calls. */
  void checkUsable() throws StorageException {
    if (closed) {
      throw new StorageException(this + " is closed");
    } else if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw new StorageException(requireNonNull(failure.getMessage()), failure);
    }
  }

  @Override
  public boolean hasFailed() {
    return failure != null;
  }

  @Override
  public boolean isUsable() {
    return failure == null && !closed;
  }

  @Override
  public void close() throws IOException {
    inUse.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        storage.close();
      }
    } catch (Exception e) {
      throw new StorageException("could not close " + this + ": " + e, e);
    } finally {
      inUse.writeLock().unlock();
    }
  }

  @Override
  public String toString() {
    return "the log storage of " + directory.path();
  }
}
