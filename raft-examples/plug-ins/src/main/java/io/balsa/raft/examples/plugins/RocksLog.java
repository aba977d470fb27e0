package io.balsa.raft.examples.plugins;

import io.balsa.raft.spi.LogStorage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Stores the Raft log of a node or host in RocksDB. */
public final class RocksLog implements LogStorage {
  private final Path directory;
  private RocksDB db;

  /** Creates the storage for a directory, whose parent must exist when the node opens it. */
  public RocksLog(Path directory) {
    this.directory = directory;
  }

  @Override
  public void open() throws RocksDBException {
    db = RocksDB.open(directory.toString());
  }

  @Override
  public void write(Map<Key, byte[]> records) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch();
        WriteOptions options = new WriteOptions()) {
      for (Map.Entry<Key, byte[]> record : records.entrySet()) {
        batch.put(bytes(record.getKey()), record.getValue());
      }
      db.write(options.setSync(true), batch);
    }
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
