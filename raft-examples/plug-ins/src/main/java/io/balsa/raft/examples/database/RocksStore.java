package io.balsa.raft.examples.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.EntryHash;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.UnknownCommandException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A key-value store on RocksDB. The keys are in the default column family, which may have data
 * before the first start. The column family "raft" has the applied index and the digest.
 */
public final class RocksStore implements StateMachine, Closeable {
  private static final byte[] PROGRESS = "progress".getBytes(UTF_8);
  private static final byte PUT = 1;
  private static final byte DELETE = 2;
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  static {
    RocksDB.loadLibrary();
  }

  /** Reads the database. It must close its iterators, and must not wait for the node. */
  public interface Query<T> {
    T run(RocksDB db) throws RocksDBException;
  }

  private final DBOptions options =
      new DBOptions().setCreateIfMissing(true).setCreateMissingColumnFamilies(true);
  private final ColumnFamilyOptions familyOptions = new ColumnFamilyOptions();
  private final WriteOptions withoutFsync = new WriteOptions(); // the Raft log has each command

  /** Keeps the database open while it is in use. A call of a closed one would crash the JVM. */
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  private final Path live;
  private final Path restored;
  private final Path scratch;
  private RocksDB db;
  private ColumnFamilyHandle raft;
  private long index;
  private long digest;

  /** Opens or creates a database. The store also uses two directories beside it. */
  public RocksStore(Path directory) throws IOException {
    live = directory.toAbsolutePath();
    restored = live.resolveSibling(live.getFileName() + ".restored");
    scratch = live.resolveSibling(live.getFileName() + ".scratch");
    Files.createDirectories(scratch);
    open(); // first, because its lock refuses a second process
    Directories.delete(scratch); // a crash may have left checkpoints
    Files.createDirectory(scratch);
  }

  private void open() throws IOException {
    if (Files.exists(restored)) { // after a crash, the next start repeats these steps
      Directories.delete(live);
      Directories.moveDurably(restored, live);
    }
    List<ColumnFamilyDescriptor> families =
        List.of(
            new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions),
            new ColumnFamilyDescriptor("raft".getBytes(UTF_8), familyOptions));
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try {
      db = RocksDB.open(options, live.toString(), families, handles);
      raft = handles.get(1);
      byte[] progress = db.get(raft, PROGRESS);
      index = progress == null ? 0 : ByteBuffer.wrap(progress).getLong(0);
      digest = progress == null ? hashAll() : ByteBuffer.wrap(progress).getLong(Long.BYTES);
    } catch (RocksDBException e) {
      throw new IOException("cannot open " + live, e);
    }
  }

  /** Returns the directory of the database. */
  public Path directory() {
    return live;
  }

  /** Returns the command that sets the value of a key. */
  public static byte[] put(byte[] key, byte[] value) {
    return command(PUT, key, value);
  }

  /** Returns the command that removes a key. */
  public static byte[] delete(byte[] key) {
    return command(DELETE, key, new byte[0]);
  }

  private static byte[] command(byte type, byte[] key, byte[] value) {
    ByteBuffer command = ByteBuffer.allocate(HEADER_BYTES + key.length + value.length);
    return command.put(type).putInt(key.length).put(key).put(value).array();
  }

  /**
   * Runs a query on the caller's thread, beside further commands. The result is linearizable after
   * a {@code readBarrier()} of the node. A restore waits until the query has returned.
   */
  public <T> T read(Query<T> query) throws RocksDBException {
    lock.readLock().lock();
    try {
      checkOpen();
      return query.run(db);
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Runs an operation for the node, which an exception stops. */
  private <T> T use(Query<T> operation) {
    try {
      return read(operation);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A closed node does not wait for a long call of its state machine, such as a restore. */
  private void checkOpen() {
    if (!db.isOwningHandle()) {
      throw new IllegalStateException(live + " is closed");
    }
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    int keyLength = command.length < HEADER_BYTES ? -1 : ByteBuffer.wrap(command).getInt(1);
    if (keyLength < 0 || keyLength > command.length - HEADER_BYTES) {
      throw new CommandRejectedException("the command has no complete key");
    }
    byte[] key = Arrays.copyOfRange(command, HEADER_BYTES, HEADER_BYTES + keyLength);
    byte[] value = Arrays.copyOfRange(command, HEADER_BYTES + keyLength, command.length);
    return use(db -> change(command[0], key, value, context.index()));
  }

  /** Lets the leader refuse a command of a later release, which would suspend every replica. */
  @Override
  public void checkKnown(byte[] command) {
    if (command.length >= HEADER_BYTES && command[0] != PUT && command[0] != DELETE) {
      throw new UnknownCommandException("type " + command[0]);
    }
  }

  private byte[] change(byte type, byte[] key, byte[] value, long at) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      switch (type) {
        case PUT -> batch.put(key, value);
        case DELETE -> batch.delete(key);
        default -> throw new UnknownCommandException("type " + type);
      }
      digest += (type == PUT ? hash(key, value) : 0) - hash(key, db.get(key));
      write(batch, at);
      return null;
    }
  }

  /** Stores the index of a rejected command, so that a restart does not apply it again. */
  @Override
  public void batchApplied(long lastIndex) {
    if (lastIndex > index) {
      use(db -> {
        try (WriteBatch batch = new WriteBatch()) {
          write(batch, lastIndex);
          return null;
        }
      });
    }
  }

  /** Writes a change together with its index, so that a crash loses both or neither. */
  private void write(WriteBatch batch, long at) throws RocksDBException {
    batch.put(
        raft, PROGRESS, ByteBuffer.allocate(2 * Long.BYTES).putLong(at).putLong(digest).array());
    db.write(withoutFsync, batch);
    index = at;
  }

  @Override
  public long appliedIndex() {
    return use(db -> {
      db.syncWal();
      return index;
    });
  }

  /** Returns the sum of the hashes of all entries. */
  @Override
  public long digest() {
    return digest;
  }

  private long hashAll() throws RocksDBException {
    long sum = 0;
    try (RocksIterator entries = db.newIterator()) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        sum += hash(entries.key(), entries.value());
      }
      entries.status();
    }
    return sum;
  }

  private static long hash(byte[] key, byte[] value) {
    return value == null ? 0 : new EntryHash().add(key).add(value).toLong();
  }

  /** Creates a checkpoint, which consists of hard links and is therefore quick. */
  @Override
  public SnapshotWriter snapshot() {
    Path checkpoint = scratch.resolve(UUID.randomUUID().toString());
    use(db -> {
      try (Checkpoint creator = Checkpoint.create(db)) {
        creator.createCheckpoint(checkpoint.toString());
        return null;
      }
    });
    return new SnapshotWriter() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        Directories.pack(checkpoint, out);
      }

      @Override
      public void close() throws IOException {
        Directories.delete(checkpoint);
      }
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    Path incoming = scratch.resolve(UUID.randomUUID().toString());
    Directories.unpack(snapshot, incoming); // queries still read the old database
    lock.writeLock().lock();
    try {
      checkOpen();
      Directories.moveDurably(incoming, restored); // from here on, a restart uses the new one
      db.close();
      open();
    } finally {
      lock.writeLock().unlock();
    }
  }

  /**
   * Waits for running queries, and closes the database. Close a standalone node first; a host calls
   * this method itself.
   */
  @Override
  public void close() {
    lock.writeLock().lock();
    try (options;
        familyOptions;
        withoutFsync) {
      db.close();
    } finally {
      lock.writeLock().unlock();
    }
  }
}
