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
 * The log, the term and the vote of one group, as its records describe them. Not thread-safe.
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
public final class GroupLog implements LogExtent {
  private final int number;
  private final GroupIndex index = new GroupIndex();
  private final TreeMap<Long, Entry> configurations = new TreeMap<>();

  /** The name; null while recovery has found no state record and no list. */
  private String name;

  /** The last state record; null while recovery has found none. */
  private GroupRecord.State state;

  private long stateSegment;

  /** The position before the first entry. */
  private LogPosition start = LogPosition.ZERO;

  private long commitIndex;
  private long lastRecord;

  /** The first index that corruption affects, 0 if the group is not damaged. */
  private long damagedFrom;

  /** The first index that a missing record can affect, 0 if no record is missing. */
  private long missingFrom;

  /** Whether no state record has followed the latest missing record. */
  private boolean lacksState;

  /** The index from which on all entries were written after the latest missing record. */
  private long intactFrom;

  /** The corruption that was found while the log was open, or null. Any thread may read it. */
  private volatile CorruptDataException corruption;

  GroupLog(int number) {
    this.number = number;
  }

  /** Applies the next record of this group. */
  void accept(RecordLocation location, GroupRecord record) {
    switch (record.type()) {
      case GroupRecord.ENTRIES -> {
        GroupIndex.Run run = record.run(location);
        boolean isTermKnown = state != null && !lacksState;
        if (run.first() <= commitIndex || (isTermKnown && run.term() > hardState().term())) {
          markDamaged();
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
      default -> save(location, record);
    }
    lastRecord = location.number();
  }

  private void addConfigurations(GroupRecord record) {
    commit(record.commitIndex());
    for (Entry entry : record.entries(EntryType.CONFIGURATION)) {
      configurations.put(entry.index(), entry);
    }
  }

  private void save(RecordLocation location, GroupRecord record) {
    if (record.state().hardState().term() < hardState().term()) {
      markDamaged();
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

  /** Marks for good that the entries, the term or the vote of the group can be wrong. */
  void markDamaged() {
    if (damagedFrom == 0) {
      damagedFrom = last().index() + 1;
    }
  }

  /** Marks the damage of a group that may be open. */
  void markCorrupt(CorruptDataException found) {
    markDamaged();
    corruption = found;
  }

  boolean isDamaged() {
    return damagedFrom > 0;
  }

  /** Returns whether {@link #checkNotCorrupt} fails. Thread-safe. */
  boolean isCorrupt() {
    return corruption != null;
  }

  /** Throws the corruption that was found while the log was open. Thread-safe. */
  void checkNotCorrupt() throws CorruptDataException {
    if (corruption != null) {
      throw corruption;
    }
  }

  /** Marks the damage if the log lacks an entry from its start on, or may need a missing record. */
  void checkIsComplete() {
    if (lacksState || intactFrom > start.index() + 1) {
      markDamagedFrom(missingFrom);
    }
    long gap = index.firstGap(start.index());
    if (state == null || gap <= last().index()) {
      markDamagedFrom(gap);
    }
  }

  private void markDamagedFrom(long first) {
    damagedFrom = damagedFrom == 0 ? first : Math.min(damagedFrom, first);
  }

  /** Returns the first index that a problem with the log or the latest snapshot affects. */
  long firstAffectedIndex(SnapshotMetadata snapshot) {
    long covered = snapshot == null ? 0 : snapshot.index();
    return isDamaged() ? damagedFrom : covered + (start.index() > covered ? 1 : 0);
  }

  @Override
  public boolean reaches(SnapshotMetadata snapshot) {
    return snapshot == null || toRecoveredLog().contains(snapshot.last());
  }

  /** Returns whether no record up to a segment is needed. */
  boolean isIndependentOf(long segment) {
    return isDamaged() || (stateSegment > segment && index.oldestSegment() > segment);
  }

  /** Returns the log as the next start finds it, which continues it after the latest snapshot. */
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

  /** Sets the name that a list has. */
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
