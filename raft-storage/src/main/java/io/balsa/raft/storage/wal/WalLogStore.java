package io.balsa.raft.storage.wal;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.StorageUsage;
import io.balsa.raft.model.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** The log of one group in the {@link SharedLog} of a host. Thread-safe. */
public final class WalLogStore extends AbstractLogStore {
  public final SharedLog log;
  private final GroupLogState group;
  private final RecoveredLog recovered;

  WalLogStore(
      SharedLog log,
      GroupLogState group,
      DataDirectory directory,
      Identity identity,
      Environment environment,
      Closeable onClose)
      throws IOException {
    super(directory, group.number(), group.name(), identity, environment, onClose);
    this.log = log;
    this.group = group;
    recovered = log.open(group, snapshots.latest());
    snapshots.begin();
  }

  @Override
  public RecoveredLog recovered() {
    return recovered;
  }

  private void checkUsable() throws IOException {
    snapshots.checkUsable();
    group.checkNotFailed();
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
  public void compact(long index) throws IOException {
    checkUsable();
    log.compact(group, index, snapshotIndex());
  }

  @Override
  public void restartAfter(LogPosition position) throws IOException {
    checkUsable();
    checkIsLatestSnapshot(position);
    log.restartAfter(group, position);
  }

  @Override
  public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) throws IOException {
    checkUsable();
    return log.read(group, firstIndex, lastIndex, maxBytes);
  }

  @Override
  public boolean hasFailed() {
    return log.hasFailed() || group.hasFailed();
  }

  @Override
  public String warning() {
    return log.warning();
  }

  @Override
  public StorageUsage usage() throws IOException {
    group.checkNotFailed();
    return log.usage(group, snapshotIndex());
  }
}
