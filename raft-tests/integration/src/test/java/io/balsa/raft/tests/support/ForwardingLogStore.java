package io.balsa.raft.tests.support;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.internal.store.StorageUsage;
import io.balsa.raft.model.LogPosition;
import java.io.IOException;
import java.util.List;

/** Forwards all calls to another log store; tests override some. */
public class ForwardingLogStore implements LogStore {
  private final LogStore log;

  public ForwardingLogStore(LogStore log) {
    this.log = log;
  }

  @Override
  public Identity identity() {
    return log.identity();
  }

  @Override
  public String location() {
    return log.location();
  }

  @Override
  public RecoveredLog recovered() {
    return log.recovered();
  }

  @Override
  public void append(List<Entry> entries, long commitIndex) throws IOException {
    log.append(entries, commitIndex);
  }

  @Override
  public void saveHardState(HardState hardState) throws IOException {
    log.saveHardState(hardState);
  }

  @Override
  public void sync() throws IOException {
    log.sync();
  }

  @Override
  public void compact(long index) throws IOException {
    log.compact(index);
  }

  @Override
  public void restartAfter(LogPosition position) throws IOException {
    log.restartAfter(position);
  }

  @Override
  public void markDiverged(String problem) throws IOException {
    log.markDiverged(problem);
  }

  @Override
  public void markHalt(boolean isMarked) throws IOException {
    log.markHalt(isMarked);
  }

  @Override
  public boolean hasHaltMark() throws IOException {
    return log.hasHaltMark();
  }

  @Override
  public String divergence() throws IOException {
    return log.divergence();
  }

  @Override
  public SnapshotStore snapshots() {
    return log.snapshots();
  }

  @Override
  public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) throws IOException {
    return log.read(firstIndex, lastIndex, maxBytes);
  }

  @Override
  public boolean hasFailed() {
    return log.hasFailed();
  }

  @Override
  public String warning() {
    return log.warning();
  }

  @Override
  public StorageUsage usage() throws IOException {
    return log.usage();
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
