package io.balsa.raft.internal.fakes;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.LogPosition;
import java.util.List;

/** A log store whose methods fail; tests override some of them. */
public class NoStore implements LogStore {
  /** Returns a log with snapshots. */
  public static LogStore with(SnapshotStore snapshots) {
    return new NoStore() {
      @Override
      public SnapshotStore snapshots() {
        return snapshots;
      }
    };
  }

  @Override
  public Identity identity() {
    throw new AssertionError();
  }

  @Override
  public String location() {
    return "nowhere";
  }

  @Override
  public RecoveredLog recovered() {
    throw new AssertionError();
  }

  @Override
  public void append(List<Entry> entries, long commitIndex) {
    throw new AssertionError();
  }

  @Override
  public void saveHardState(HardState hardState) {
    throw new AssertionError();
  }

  @Override
  public void sync() {
    throw new AssertionError();
  }

  @Override
  public void compact(long index) {
    throw new AssertionError();
  }

  @Override
  public void restartAfter(LogPosition position) {
    throw new AssertionError();
  }

  @Override
  public void markDiverged(String problem) {
    throw new AssertionError();
  }

  @Override
  public void markHalt(boolean isMarked) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean hasHaltMark() {
    return false;
  }

  @Override
  public String divergence() {
    throw new AssertionError();
  }

  @Override
  public SnapshotStore snapshots() {
    return null;
  }

  @Override
  public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) {
    throw new AssertionError();
  }

  @Override
  public void close() {}
}
