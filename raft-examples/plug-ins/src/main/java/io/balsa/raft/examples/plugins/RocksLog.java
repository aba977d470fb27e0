package io.balsa.raft.examples.plugins;

import io.balsa.raft.spi.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Stores the Raft log of a node or host in RocksDB.
 *
 * <p>By default, RocksDB silently drops a corrupt write and all later ones, so the node would
 * forget its votes and acknowledgements. The recovery mode below refuses most corruption. But it
 * takes a corrupt length for a write that a crash has cut off, so a file also records how far the
 * durable writes have come. That file needs no fsync, because an older value only makes the check
 * weaker.
 */
public final class RocksLog implements LogStorage {
  private final Path directory;
  private final Path lastWrite;
  private RocksDB db;

  /** Creates the storage for a directory, whose parent must exist when the node opens it. */
  public RocksLog(Path directory) {
    this.directory = directory;
    lastWrite = directory.resolve("last-write");
  }

  @Override
  public void open() throws RocksDBException, IOException {
    byte[] stored = Files.exists(lastWrite) ? Files.readAllBytes(lastWrite) : new byte[0];
    long written = stored.length == Long.BYTES ? ByteBuffer.wrap(stored).getLong() : 0;
    try (Options options = new Options()) {
      options.setCreateIfMissing(true);
      options.setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords);
      db = RocksDB.open(options, directory.toString());
    }
    long found = db.getLatestSequenceNumber();
    if (found < written) {
      db.close();
      throw new IOException(
          "%s is corrupt: it ends at write %d of %d. Rebuild this node"
              .formatted(directory, found, written));
    }
  }

  @Override
  public void write(Map<Key, byte[]> records) throws RocksDBException, IOException {
    try (WriteBatch batch = new WriteBatch();
        WriteOptions options = new WriteOptions()) {
      for (Map.Entry<Key, byte[]> record : records.entrySet()) {
        batch.put(bytes(record.getKey()), record.getValue());
      }
      db.write(options.setSync(true), batch);
    }
    byte[] written = ByteBuffer.allocate(Long.BYTES).putLong(db.getLatestSequenceNumber()).array();
    Files.write(lastWrite, written, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  @Override
  public byte[] read(Key key) throws RocksDBException {
    return db.get(bytes(key));
  }

  @Override
  public void compact(int log, long firstKept) throws RocksDBException {
    db.deleteRange(bytes(new Key(log, 0)), bytes(new Key(log, firstKept)));
  }

  @Override
  public void close() throws RocksDBException {
    db.closeE();
  }

  /** Big-endian numbers sort the records by log and index. */
  private static byte[] bytes(Key key) {
    return ByteBuffer.allocate(12).putInt(key.log()).putLong(key.index()).array();
  }
}
