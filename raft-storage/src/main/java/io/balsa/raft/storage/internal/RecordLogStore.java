package io.balsa.raft.storage.internal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.StorageUsage;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.spi.LogStorage.Key;
import io.balsa.raft.storage.wal.AbstractLogStore;
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.GroupLogValidator;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The log of one group in a {@link RecordLog}. Thread-safe. */
final class RecordLogStore extends AbstractLogStore {
  private final RecordLog log;
  private final Path directory;
  private final int number;
  private final RecoveredLog recovered;

  RecordLogStore(
      RecordLog log,
      DataDirectory directory,
      int number,
      String name,
      Identity identity,
      Environment environment,
      Closeable onClose)
      throws IOException {
    super(directory, number, name, identity, environment, onClose);
    this.log = log;
    this.directory = directory.path();
    this.number = number;
    SnapshotMetadata snapshot = snapshots.latest();
    String fault = head().whyUnusable(snapshot);
    if (fault != null) {
      String files = directory.snapshots(number).toString();
      throw new CorruptDataException(files, 0, snapshotIndex() + 1, fault);
    }
    if (!head().reaches(snapshot)) {
      restartAfter(snapshot.last());
    }
    recovered = summarize(head());
    snapshots.begin();
  }

  private RecoveredLog summarize(LogHead head) throws IOException {
    List<Entry> configurations = new ArrayList<>();
    for (long index : head.configurations()) {
      configurations.addAll(read(index, index, 0));
    }
    return new RecoveredLog(
        head.hardState(),
        head.start(),
        List.copyOf(head.termStarts()),
        head.lastIndex(),
        configurations,
        Math.max(head.commitIndex(), snapshotIndex()));
  }

  private LogHead head() throws IOException {
    snapshots.checkUsable();
    log.checkUsable();
    return log.head(number);
  }

  @Override
  public RecoveredLog recovered() {
    return recovered;
  }

  @Override
  public void append(List<Entry> entries, long commitIndex) throws IOException {
    LogHead head = head();
    GroupLogValidator.checkEntries(head, entries);
    Map<Key, byte[]> records = new LinkedHashMap<>();
    for (Entry entry : entries) {
      Key key = new Key(number, entry.index());
      records.put(key, RecordFormat.encode(key, entry));
    }
    if (!records.isEmpty()) {
      log.save(number, head.append(entries, commitIndex), records);
    }
  }

  @Override
  public void saveHardState(HardState hardState) throws IOException {
    log.save(number, head().with(hardState), Map.of());
  }

  @Override
  public void sync() throws IOException {
    snapshots.checkUsable();
    log.sync();
  }

  @Override
  public void compact(long index) throws IOException {
    LogHead head = head();
    GroupLogValidator.checkCovered(head, index, snapshotIndex());
    if (index > head.start().index()) {
      compactTo(head.compact(index));
    }
  }

  @Override
  public void restartAfter(LogPosition position) throws IOException {
    LogHead head = head();
    checkIsLatestSnapshot(position);
    GroupLogValidator.checkCommitted(head, position);
    compactTo(head.restartAfter(position));
  }

  private void compactTo(LogHead head) throws IOException {
    log.save(number, head, Map.of());
    log.sync();
    log.compact(number, head.start().index() + 1);
  }

  /** Takes no lock, so that a follower's catch-up does not delay writes. */
  @Override
  public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) throws IOException {
    LogHead head = head();
    GroupLogValidator.checkRange(head, firstIndex, lastIndex);
    List<Entry> entries = new ArrayList<>();
    long left = maxBytes;
    for (long index = firstIndex; index <= lastIndex; index++) {
      LogPosition position = head.positionAt(index);
      Entry entry = find(position);
      if (entry == null) {
        log.sync(); // the entry may still be in the batch
        entry = find(position);
      }
      if (entry == null && !has(head(), position)) {
        return read(firstIndex, lastIndex, maxBytes); // it was replaced or removed meanwhile
      } else if (entry == null) {
        throw new CorruptDataException(
            log.toString(), 0, index, "the entry " + position + " is corrupt or missing");
      }
      left -= entry.size();
      if (left < 0 && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return entries;
  }

  private static boolean has(LogHead head, LogPosition position) {
    return position.index() > head.start().index()
        && position.index() <= head.lastIndex()
        && head.positionAt(position.index()).equals(position);
  }

  /** Returns the entry at a position, null if the storage has another one or none. */
  private @Nullable Entry find(LogPosition position) throws IOException {
    ByteBuffer content = log.read(new Key(number, position.index()));
    Entry entry =
        content == null ? null : RecordFormat.decodeEntry(directory, position.index(), content);
    return entry != null && entry.term() == position.term() ? entry : null;
  }

  @Override
  public boolean hasFailed() {
    return log.hasFailed();
  }

  @Override
  public StorageUsage usage() throws IOException {
    log.checkUsable();
    return StorageUsage.UNKNOWN;
  }
}
