package io.balsa.raft.storage;

import io.balsa.raft.model.Entry;
import io.balsa.raft.model.HardState;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.RecoveredLog;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.LogStore;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StorageUsage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The log of one group in the shared log of a host, with the snapshots of the group in their own
 * directory. Thread-safe.
 *
 * <p>After a failed write to the shared log, the stores of all groups fail. A corrupt record or the
 * failure of a snapshot affects its group only.
 */
final class GroupLogStore implements LogStore {
  static final String DIVERGED = "diverged";

  final SharedLog log;
  private final GroupLog group;

  /** Exists if the state of the node differs from that of the majority. */
  private final Path diverged;

  private final Identity identity;
  private final FileSnapshots snapshots;
  private final RecoveredLog recovered;
  private final Closeable onClose;

  /**
   * Opens the log of a group.
   *
   * @param directory the directory of the group
   * @param onClose is called when the store is closed
   */
  GroupLogStore(
      SharedLog log,
      GroupLog group,
      Path directory,
      FileSnapshots snapshots,
      Identity identity,
      Closeable onClose)
      throws IOException {
    this.log = log;
    this.group = group;
    this.diverged = directory.resolve(DIVERGED);
    this.snapshots = snapshots;
    this.identity = identity;
    this.onClose = onClose;
    snapshots.sync();
    recovered = log.open(group, snapshots.latest());
    snapshots.begin();
  }

  @Override
  public Identity identity() {
    return identity;
  }

  @Override
  public RecoveredLog recovered() {
    return recovered;
  }

  private void checkUsable() throws IOException {
    snapshots.checkUsable();
    group.checkNotCorrupt();
  }

  @Override
  public void append(List<Entry> entries, long commitIndex) throws IOException {
    checkUsable();
    log.write(
        "append to the log",
        () -> GroupLogValidator.checkEntries(group, entries),
        () -> log.putEntries(GroupRecord.ENTRIES, group, entries, commitIndex));
  }

  @Override
  public void saveHardState(HardState hardState) throws IOException {
    checkUsable();
    log.exclusively(
        "write term and vote",
        () -> log.putState(GroupRecord.STATE, group, group.start(), hardState));
  }

  @Override
  public void sync() throws IOException {
    checkUsable();
    log.syncs().await();
  }

  @Override
  public void discard(long index) throws IOException {
    checkUsable();
    log.discard(group, index, snapshotIndex());
  }

  private long snapshotIndex() {
    SnapshotMetadata latest = snapshots.latest();
    return latest == null ? 0 : latest.index();
  }

  @Override
  public void restartAfter(LogPosition position) throws IOException {
    checkUsable();
    SnapshotMetadata latest = snapshots.latest();
    if (latest == null || !latest.last().equals(position)) {
      throw new IllegalArgumentException(
          position + " is not the position of the latest snapshot, " + latest);
    }
    log.restartAfter(group, position);
  }

  @Override
  public void markDiverged(String problem) throws IOException {
    if (problem.isEmpty()) {
      Files.deleteIfExists(diverged);
      FileIo.syncDirectory(diverged.getParent());
      return;
    }
    FileIo.createDurably(diverged.getParent());
    FileIo.replace(diverged, ByteBuffer.wrap(problem.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public String divergence() throws IOException {
    return FileIo.exists(diverged) ? Files.readString(diverged) : "";
  }

  @Override
  public SnapshotStore snapshots() {
    return snapshots;
  }

  @Override
  public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) throws IOException {
    checkUsable();
    return log.read(group, firstIndex, lastIndex, maxBytes);
  }

  @Override
  public boolean hasFailed() {
    return log.hasFailed() || group.isCorrupt();
  }

  @Override
  public String warning() {
    return log.warning();
  }

  @Override
  public StorageUsage usage() throws IOException {
    group.checkNotCorrupt();
    return log.usage(group, snapshotIndex());
  }

  boolean isClosed() {
    return !snapshots.isOpen();
  }

  @Override
  public void close() throws IOException {
    if (!isClosed()) {
      try (onClose) {
        snapshots.close();
      }
    }
  }
}
