package io.balsa.raft.spi;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the Raft log as opaque records, for example in RocksDB or in an SQL table. Pass it to
 * {@code FileStorage.open(Path, LogStorage)} or {@code FileHostStorage.open(Path, LogStorage)}, and
 * test it with {@code LogStorageContract} of the test kit.
 *
 * <p>The records contain the persistent state of figure 3.1 of the dissertation: term, vote and
 * entries. The library encodes them, verifies their checksums, truncates the log and recovers it.
 * An implementation has two duties for safety: {@link #write} is atomic and durable, and <b>the
 * storage fails rather than return to an earlier state</b>. The checksums cannot reveal a return,
 * because the earlier state was valid, but the node would forget its votes and acknowledgements. So
 * a database must neither drop writes to get past a corruption, nor fail over to an asynchronous
 * standby.
 *
 * <ul>
 *   <li><b>Threads.</b> All methods may block. Several threads may call {@link #read} while the
 *       storage is open, even during a write. Other calls never overlap.
 *   <li><b>Failures.</b> After an exception of any method, the node reports a failed storage and
 *       acknowledges nothing. It calls {@link #close} and {@link #open} until the storage works
 *       again. An {@link Error} fails the node.
 * </ul>
 */
public interface LogStorage {
  /** No record is larger. A record has about the size of its command, or of a part of it. */
  int MAX_RECORD_BYTES = 5 << 20;

  /**
   * The place of a record.
   *
   * @param log the number of a log, at least 0. Each group has its own log, and log 0 describes the
   *     others
   * @param index the index in this log, at least 0
   */
  record Key(int log, long index) {}

  /**
   * Opens the storage, and creates it if it does not exist. Called first, and again after {@link
   * #close}. The records that {@link #read} then returns must be durable, including those of a
   * write that had not returned.
   *
   * @throws Exception if the storage cannot be opened, or has lost a write that had returned; it
   *     must hold no resources in this case
   */
  void open() throws Exception;

  /**
   * Stores records, and replaces those with the same keys. A crash or a failure keeps all of these
   * records or none. They survive a power failure once this method returns.
   *
   * <p>One call contains the waiting writes of all groups, so it can afford an fsync.
   *
   * @param records at least one record of 1 to {@link #MAX_RECORD_BYTES} bytes; neither side
   *     modifies the arrays
   * @throws Exception if the records may not be durable. Never retry a failed fsync, because the
   *     second one can succeed although the first one has lost data
   */
  void write(Map<Key, byte[]> records) throws Exception;

  /**
   * Returns the record that was last written with a key.
   *
   * @param key the key
   * @return the record, or null if there is none; neither side modifies the array
   * @throws Exception if the storage fails
   */
  byte @Nullable [] read(Key key) throws Exception;

  /**
   * Removes the first records of a log, which a snapshot has replaced (dissertation chapter 5). The
   * removal need not be atomic, durable or immediate. The library never uses these keys again.
   *
   * @param log the number of the log
   * @param firstKept the lowest index that remains; {@link Long#MAX_VALUE} for a deleted group
   * @throws Exception if the storage fails
   */
  void compact(int log, long firstKept) throws Exception;

  /**
   * Closes the storage. Called once for each successful {@link #open}.
   *
   * @throws Exception if the storage fails; it must release its resources nevertheless
   */
  void close() throws Exception;
}
