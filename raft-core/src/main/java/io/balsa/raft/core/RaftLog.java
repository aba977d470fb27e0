package io.balsa.raft.core;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.LogPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * The positions of a log without its entries: its start, the start of each term, its end, the
 * durable and the committed part.
 *
 * <ul>
 *   <li>The log holds the entries after {@code start} up to {@code lastIndex}. Terms never fall
 *       along the log. Earlier entries are committed and covered by a snapshot.
 *   <li>{@code commitIndex <= lastIndex} and {@code persistedIndex <= lastIndex}. The commit index
 *       may exceed the persisted one, if other nodes have the entry.
 *   <li>{@code commitIndex} never falls, and no entry up to it is ever truncated.
 * </ul>
 */
final class RaftLog {
  /** The first known position of each term, in order. Most lookups concern the end. */
  private final List<LogPosition> termStarts = new ArrayList<>();

  private final int sizeWindow;
  private EntrySizes sizes;
  private LogPosition start;
  private long lastIndex;
  private long persistedIndex;
  private long commitIndex;

  RaftLog(RecoveredLog recovered, int sizeWindow) {
    this.sizeWindow = sizeWindow;
    start = recovered.start();
    if (start.index() > 0) {
      termStarts.add(start);
    }
    recovered.termStarts().forEach(first -> addTerm(first.index(), first.term()));
    lastIndex = recovered.lastIndex();
    persistedIndex = lastIndex;
    commitIndex = recovered.commitIndex();
    if (start.index() > commitIndex || commitIndex > lastIndex) {
      throw new IllegalArgumentException("inconsistent log: " + recovered);
    }
    sizes = new EntrySizes(lastIndex, sizeWindow);
  }

  /** Returns the position right before the first entry. */
  LogPosition start() {
    return start;
  }

  long lastIndex() {
    return lastIndex;
  }

  long persistedIndex() {
    return persistedIndex;
  }

  long commitIndex() {
    return commitIndex;
  }

  LogPosition last() {
    return positionAt(lastIndex);
  }

  /** Returns the position of an entry of this log, or of its start. */
  LogPosition positionAt(long index) {
    return new LogPosition(termAt(index), index);
  }

  /** Returns the term of an entry of this log, or of its start. */
  long termAt(long index) {
    require(index >= start.index() && index <= lastIndex, "read", index);
    int run = runOf(index);
    return run < 0 ? 0 : termStarts.get(run).term();
  }

  /** Returns which term an entry has, counted from the start, or -1 before the first entry. */
  private int runOf(long index) {
    int run = termStarts.size() - 1;
    while (run >= 0 && termStarts.get(run).index() > index) {
      run--;
    }
    return run;
  }

  private void addTerm(long index, long term) {
    int count = termStarts.size();
    if (count == 0 || termStarts.get(count - 1).term() != term) {
      termStarts.add(new LogPosition(term, index));
    }
  }

  /**
   * The consistency check of section 3.5. Entries before the start are committed, so every leader
   * has the same ones.
   */
  boolean contains(LogPosition position) {
    return position.index() < start.index()
        || (position.index() <= lastIndex && termAt(position.index()) == position.term());
  }

  private void require(boolean isPossible, String operation, long index) {
    if (!isPossible) {
      throw new BrokenInvariantException(
          "cannot %s index %d of a log from %s to %d, of which index %d is committed"
              .formatted(operation, index, start, lastIndex, commitIndex));
    }
  }

  void append(Entry entry) {
    require(entry.index() == lastIndex + 1, "append", entry.index());
    lastIndex = entry.index();
    addTerm(lastIndex, entry.term());
    sizes.add(entry.size());
  }

  /** Removes the entries from an index on, which must be above the commit index. */
  void truncate(long index) {
    require(index > commitIndex, "truncate", index);
    lastIndex = index - 1;
    persistedIndex = Math.min(persistedIndex, lastIndex);
    termStarts.subList(runOf(lastIndex) + 1, termStarts.size()).clear();
    sizes.truncate(index);
  }

  /** Removes the entries up to an index, which a snapshot covers (section 5.1). */
  void compact(long index) {
    require(index <= commitIndex, "compact", index);
    if (index > start.index()) {
      start = positionAt(index);
      termStarts.subList(0, runOf(index)).clear();
    }
  }

  /** Removes all entries. The log continues after a snapshot that is not durable yet. */
  void restartAfter(LogPosition position) {
    // Only committed entries are certain to be covered by the snapshot; others may conflict with
    // it.
    persistedIndex = Math.min(persistedIndex, commitIndex);
    start = position;
    termStarts.clear();
    termStarts.add(position);
    lastIndex = position.index();
    commitIndex = position.index();
    sizes = new EntrySizes(lastIndex, sizeWindow);
  }

  void persisted(long index) {
    persistedIndex = Math.max(persistedIndex, index);
  }

  void commit(long index) {
    require(index >= commitIndex && index <= lastIndex, "commit", index);
    commitIndex = index;
  }

  /**
   * Returns the last position at which this log can match a log that contains {@code other}. The
   * search skips whole terms instead of single entries (section 3.5).
   *
   * <ul>
   *   <li>Positions after {@code other} were not compared.
   *   <li>An entry of a later term than {@code other} cannot be in a log that has {@code other} at
   *       or after its index.
   *   <li>The result is never before the start, where all logs match.
   * </ul>
   *
   * <pre>
   *   index      1 2 3 4 5 6 7
   *   leader     1 2 2 4 4 4 4     asks about 7@4
   *   this log   1 2 2 3 3 3 3     responds 7@3; the leader then finds its own last entry up to term 3: 3@2
   * </pre>
   */
  LogPosition lastPossibleMatch(LogPosition other) {
    long index = Math.min(other.index(), lastIndex);
    while (index > start.index() && termAt(index) > other.term()) {
      index = termStarts.get(runOf(index)).index() - 1;
    }
    return positionAt(Math.max(index, start.index()));
  }

  /** Returns the sizes of the latest entries. */
  EntrySizes sizes() {
    return sizes;
  }

  void checkInvariants() {
    assert start.index() <= commitIndex : "commit index " + commitIndex + " is before " + start;
    assert commitIndex <= lastIndex : "commit index " + commitIndex + " is beyond " + lastIndex;
    assert persistedIndex <= lastIndex
        : "persisted index " + persistedIndex + " is beyond " + lastIndex;
  }
}
