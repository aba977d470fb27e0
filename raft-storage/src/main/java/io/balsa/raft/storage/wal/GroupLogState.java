package io.balsa.raft.storage.wal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The in-memory state of one group's log: the index of its entries, its term and its vote, as its
 * records describe them. Not thread-safe.
 *
 * <ul>
 *   <li>The writer and the recovery pass each record to {@link #accept}. So both have the same
 *       state after the same records.
 *   <li>{@code start <= commitIndex <= last}. No record replaces an entry at or below {@code
 *       commitIndex}.
 *   <li>No entry is of a later term than the hard state before it.
 *   <li>A missing record does no harm if later records have the state and all entries of the log.
 * </ul>
 */
public final class GroupLogState implements LogExtent {
  private final int number;
  private final GroupIndex index = new GroupIndex();
  private final TreeMap<Long, Entry> configurations = new TreeMap<>();

  /** The name; null while recovery has found no state record and no manifest. */
  private String name;

  /** The last state record; null while recovery has found none. */
  private GroupRecord.State state;

  /** The number of the segment that has {@link #state}. */
  private long stateSegment;

  /** The position before the first entry. */
  private LogPosition start = LogPosition.ZERO;

  private long commitIndex;

  /** The number of the last record of this group. */
  private long lastRecord;

  /** The first index that corruption affects, 0 if the group is not corrupt. */
  private long corruptFrom;

  /** The first index that a missing record can affect, 0 if no record is missing. */
  private long missingFrom;

  /** Whether no state record has followed the latest missing record. */
  private boolean lacksState;

  /** The index from which on all entries were written after the latest missing record. */
  private long intactFrom;

  /**
   * The corruption that was found while the log was open, and not by recovery, or null. Any thread
   * may read it.
   */
  private volatile CorruptDataException corruption;

  GroupLogState(int number) {
    this.number = number;
  }

  /** Applies the next record of this group. */
  void accept(RecordLocation location, GroupRecord record) {
    switch (record.type()) {
      case GroupRecord.ENTRIES -> {
        GroupIndex.Run run = record.run(location);
        boolean isTermKnown = state != null && !lacksState;
        if (run.first() <= commitIndex || (isTermKnown && run.term() > hardState().term())) {
          markCorrupt();
        }
        intactFrom = Math.min(intactFrom, run.first());
        if (run.first() <= last().index()) {
          index.truncate(run.first());
          configurations.tailMap(run.first(), true).clear();
        }
        index.append(run);
        addConfigurations(record);
      }
      case GroupRecord.COPY -> {
        index.move(record.run(location));
        addConfigurations(record);
      }
      default -> acceptState(location, record);
    }
    lastRecord = location.number();
  }

  private void addConfigurations(GroupRecord record) {
    commit(record.commitIndex());
    for (Entry entry : record.entries(EntryType.CONFIGURATION)) {
      configurations.put(entry.index(), entry);
    }
  }

  private void acceptState(RecordLocation location, GroupRecord record) {
    if (record.state().hardState().term() < hardState().term()) {
      markCorrupt();
    }
    state = record.state();
    name = state.name();
    stateSegment = location.segment();
    lacksState = false;
    if (record.type() == GroupRecord.RESTART) {
      intactFrom = 0;
      index.truncate(0);
      configurations.clear();
    }
    index.startAfter(state.start().index());
    startAfter(state.start());
    commit(state.commitIndex());
  }

  private void startAfter(LogPosition position) {
    start = position;
    configurations.headMap(position.index(), true).clear();
    commit(position.index());
  }

  /**
   * Removes entries from the log; their records remain until their segment is removed.
   *
   * @return whether the log has a new start, which needs a state record
   */
  boolean compact(long upTo) {
    LogPosition last = index.compact(upTo);
    if (last != null) {
      startAfter(last);
    }
    return last != null;
  }

  void commit(long hint) {
    commitIndex = Math.max(commitIndex, hint);
  }

  /** Notes that a record of any type is missing before the next one. */
  void markMissing() {
    if (missingFrom == 0) {
      missingFrom = last().index() + 1;
    }
    lacksState = true;
    intactFrom = Long.MAX_VALUE;
  }

  /** Marks the group as corrupt, permanently: its entries, its term or its vote can be wrong. */
  void markCorrupt() {
    if (corruptFrom == 0) {
      corruptFrom = last().index() + 1;
    }
  }

  /** Marks the group as corrupt while it may be open, so that its store fails from now on. */
  void fail(CorruptDataException found) {
    markCorrupt();
    corruption = found;
  }

  boolean isCorrupt() {
    return corruptFrom > 0;
  }

  /** Returns whether {@link #checkNotFailed} fails. Thread-safe. */
  boolean hasFailed() {
    return corruption != null;
  }

  /** Throws the corruption that was found while the log was open. Thread-safe. */
  void checkNotFailed() throws CorruptDataException {
    if (corruption != null) {
      throw corruption;
    }
  }

  /**
   * Marks the group as corrupt if the log lacks an entry from its start on, or may need a missing
   * record.
   */
  void markIfIncomplete() {
    if (lacksState || intactFrom > start.index() + 1) {
      markCorruptFrom(missingFrom);
    }
    long gap = index.firstGap(start.index());
    if (state == null || gap <= last().index()) {
      markCorruptFrom(gap);
    }
  }

  private void markCorruptFrom(long first) {
    corruptFrom = corruptFrom == 0 ? first : Math.min(corruptFrom, first);
  }

  /** Returns the first index that a problem with the log or the latest snapshot affects. */
  long firstAffectedIndex(SnapshotMetadata snapshot) {
    long covered = snapshot == null ? 0 : snapshot.index();
    return isCorrupt() ? corruptFrom : covered + (start.index() > covered ? 1 : 0);
  }

  @Override
  public boolean reaches(SnapshotMetadata snapshot) {
    return snapshot == null || toRecoveredLog().contains(snapshot.last());
  }

  /** Returns whether this group needs no record in the given segment or an earlier one. */
  boolean isIndependentOf(long segment) {
    return isCorrupt() || (stateSegment > segment && index.oldestSegment() > segment);
  }

  /**
   * Returns the log as the node finds it at its next start: empty after the latest snapshot, if it
   * lacks the last entry of that snapshot.
   */
  public RecoveredLog toRecoveredLog(SnapshotMetadata snapshot) {
    if (!reaches(snapshot)) {
      LogPosition covered = snapshot.last();
      return new RecoveredLog(
          hardStateAfter(covered), covered, List.of(), covered.index(), List.of(), covered.index());
    }
    commit(snapshot == null ? 0 : snapshot.index());
    return toRecoveredLog();
  }

  private RecoveredLog toRecoveredLog() {
    return new RecoveredLog(
        hardState(),
        start,
        index.termStarts(),
        last().index(),
        List.copyOf(configurations.values()),
        commitIndex);
  }

  public int number() {
    return number;
  }

  public String name() {
    return name;
  }

  /** Sets the name from a manifest. */
  void setName(String newName) {
    name = newName;
  }

  /** Returns the random id of the group's data, all zeros if corruption has destroyed it. */
  public UUID incarnation() {
    return state == null ? new UUID(0, 0) : state.incarnation();
  }

  @Override
  public HardState hardState() {
    return state == null ? HardState.INITIAL : state.hardState();
  }

  @Override
  public LogPosition start() {
    return start;
  }

  @Override
  public LogPosition last() {
    return index.last(start);
  }

  @Override
  public long commitIndex() {
    return commitIndex;
  }

  public GroupIndex index() {
    return index;
  }

  /** Returns the number of the group's last record. */
  long lastRecord() {
    return lastRecord;
  }
}
