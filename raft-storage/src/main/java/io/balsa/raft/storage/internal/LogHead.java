package io.balsa.raft.storage.internal;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.wal.LogExtent;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the log of a group in a {@link RecordLog}. Records outside its ends are garbage, so a
 * storage neither truncates nor scans.
 *
 * @param termStarts the position of the first entry of each term after {@code start}, in order
 * @param configurations the indexes of the entries with a configuration, in order
 */
record LogHead(
    HardState hardState,
    LogPosition start,
    List<LogPosition> termStarts,
    long lastIndex,
    List<Long> configurations,
    long commitIndex)
    implements LogExtent {

  static final LogHead EMPTY =
      new LogHead(HardState.INITIAL, LogPosition.ZERO, List.of(), 0, List.of(), 0);

  @Override
  public LogPosition last() {
    return positionAt(lastIndex);
  }

  /** Returns the position at an index from the start to the last index. */
  LogPosition positionAt(long index) {
    int i = termStarts.size() - 1;
    while (i >= 0 && termStarts.get(i).index() > index) {
      i--;
    }
    return new LogPosition(i < 0 ? start.term() : termStarts.get(i).term(), index);
  }

  @Override
  public boolean reaches(SnapshotMetadata snapshot) {
    return snapshot == null
        || snapshot.index() < start.index()
        || (snapshot.index() <= lastIndex && positionAt(snapshot.index()).equals(snapshot.last()));
  }

  LogHead with(HardState next) {
    return new LogHead(next, start, termStarts, lastIndex, configurations, commitIndex);
  }

  /** Appends entries. Each of them removes the entries from its index on. */
  LogHead append(List<Entry> entries, long commitHint) {
    List<LogPosition> terms = new ArrayList<>(termStarts);
    List<Long> changes = new ArrayList<>(configurations);
    long last = lastIndex;
    for (Entry entry : entries) {
      if (entry.index() <= last) {
        terms.removeIf(first -> first.index() >= entry.index());
        changes.removeIf(index -> index >= entry.index());
      }
      if (terms.isEmpty() || terms.getLast().term() != entry.term()) {
        terms.add(entry.position());
      }
      if (entry.type() == EntryType.CONFIGURATION) {
        changes.add(entry.index());
      }
      last = entry.index();
    }
    long committed = Math.max(commitIndex, Math.min(commitHint, last));
    return new LogHead(hardState, start, terms, last, changes, committed);
  }

  /** Removes the entries up to an index of the log. */
  LogHead compact(long upTo) {
    List<LogPosition> terms = new ArrayList<>();
    if (upTo < lastIndex) {
      terms.add(positionAt(upTo + 1));
    }
    termStarts.stream().filter(first -> first.index() > upTo + 1).forEach(terms::add);
    List<Long> changes = configurations.stream().filter(index -> index > upTo).toList();
    return new LogHead(
        hardState, positionAt(upTo), terms, lastIndex, changes, Math.max(commitIndex, upTo));
  }

  /** Removes all entries, and continues after a snapshot. */
  LogHead restartAfter(LogPosition snapshot) {
    long index = snapshot.index();
    return new LogHead(hardStateAfter(snapshot), snapshot, List.of(), index, List.of(), index);
  }
}
