package io.balsa.raft.storage.wal;

import io.balsa.raft.model.LogPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps the entries of one group to places in the log. Not thread-safe.
 *
 * <ul>
 *   <li>The index is a list of <i>runs</i>. A run has consecutive entries of one term, in one part
 *       of a segment. Records of other groups can be between them. Runs are ascending by index.
 *   <li>The part has at most {@link #SPAN} bytes, except for a single larger record. So a run needs
 *       some 60 bytes of memory for 16 KiB of log, or for one record if other groups write much
 *       more.
 *   <li>While a log is recovered, runs can be missing at the beginning: their copies follow later.
 * </ul>
 */
public final class GroupIndex {
  static final int SPAN = 16 << 10;

  private static final long UNKNOWN = 0;

  private final List<Run> runs = new ArrayList<>();
  private long bytes;

  /** Whether the last run still has all entries of its records, so that it can be extended. */
  private boolean canExtend;

  /** The lowest number of a segment that has an entry, {@link #UNKNOWN} after a removal. */
  private long oldest = UNKNOWN;

  /**
   * Consecutive entries of one term.
   *
   * @param first the index of the first entry
   * @param count the number of entries that are still part of the log
   * @param term the term of all entries
   * @param segment the number of the segment
   * @param offset the offset of the first record
   * @param length the distance from there to the end of the last record
   * @param bytes the size of the group's records in this part of the segment
   */
  public record Run(
      long first, int count, long term, long segment, long offset, int length, int bytes) {
    static Run of(long first, int count, long term, RecordLocation at) {
      return new Run(first, count, term, at.segment(), at.offset(), at.size(), at.size());
    }

    public long last() {
      return first + count - 1;
    }

    /** Returns a part of the entries. The reader skips the other entries of the records. */
    private Run part(long from, long to) {
      return new Run(from, (int) (to - from) + 1, term, segment, offset, length, bytes);
    }

    /** Returns whether the next run can be a part of this one. */
    private boolean isContinuedBy(Run next) {
      return next.first == last() + 1
          && next.term == term
          && next.segment == segment
          && next.offset + next.length - offset <= SPAN;
    }

    private Run with(Run next) {
      int distance = (int) (next.offset - offset) + next.length;
      return new Run(
          first, count + next.count, term, segment, offset, distance, bytes + next.bytes);
    }
  }

  /** Adds entries after the last one. */
  void append(Run run) {
    int last = runs.size() - 1;
    if (canExtend && last >= 0 && runs.get(last).isContinuedBy(run)) {
      runs.set(last, runs.get(last).with(run));
      bytes += run.bytes();
    } else {
      insert(runs.size(), run);
    }
    canExtend = true;
  }

  /** Begins a new run with the next entry, because corrupt bytes precede it. */
  void endRun() {
    canExtend = false;
  }

  /** Moves entries to a record that has copies of them. Later entries stay. */
  void move(Run copy) {
    int at = cut(copy.first(), copy.last());
    canExtend &= at < runs.size();
    insert(at, copy);
  }

  /** Removes all entries from an index on. */
  void truncate(long index) {
    cut(index, Long.MAX_VALUE - 1);
  }

  /**
   * Removes the runs that end at or before an index.
   *
   * @return the last removed position, null if no run was removed
   */
  LogPosition compact(long index) {
    int end = 0;
    while (end < runs.size() && runs.get(end).last() <= index) {
      end++;
    }
    if (end == 0) {
      return null;
    }
    LogPosition last = end(runs.get(end - 1));
    remove(0, end);
    return last;
  }

  /** Removes all entries up to an index, which can be in the middle of a run. */
  void startAfter(long index) {
    cut(0, index);
  }

  /** Removes a range of entries. Returns the number of runs before it. */
  private int cut(long first, long last) {
    split(first);
    split(last + 1);
    int from = countBefore(first);
    int to = countBefore(last + 1);
    canExtend &= from == to || to < runs.size();
    remove(from, to);
    return from;
  }

  /** Begins a new run at an index in the middle of a run. */
  private void split(long index) {
    Run run = find(index);
    if (run != null && run.first() < index) {
      int at = countBefore(index);
      runs.set(at - 1, run.part(run.first(), index - 1));
      insert(at, run.part(index, run.last()));
    }
  }

  /** Returns the run that has an entry, null if there is none. */
  public Run find(long index) {
    int at = countBefore(index + 1) - 1;
    return at >= 0 && runs.get(at).last() >= index ? runs.get(at) : null;
  }

  /** Returns the runs that have a range of entries. */
  List<Run> find(long first, long last) {
    return runs.subList(countBefore(first + 1) - 1, countBefore(last + 1));
  }

  /** Returns the lowest number of a segment that has an entry. */
  long oldestSegment() {
    if (oldest == UNKNOWN) {
      oldest = runs.stream().mapToLong(Run::segment).min().orElse(Long.MAX_VALUE);
    }
    return oldest;
  }

  /**
   * Returns runs up to a segment.
   *
   * @param maxBytes the limit for their size, except for a single larger run
   */
  List<Run> upTo(long segment, long maxBytes) {
    List<Run> found = new ArrayList<>();
    long left = maxBytes;
    for (int i = 0; i < runs.size() && left > 0; i++) {
      if (runs.get(i).segment() <= segment) {
        found.add(runs.get(i));
        left -= runs.get(i).bytes();
      }
    }
    return found;
  }

  /** Returns the position of the last entry, {@code start} if there is none. */
  LogPosition last(LogPosition start) {
    return runs.isEmpty() ? start : end(runs.getLast());
  }

  private static LogPosition end(Run run) {
    return new LogPosition(run.term(), run.last());
  }

  /** Returns the first index after {@code start} that is missing. */
  long firstGap(long start) {
    long next = start + 1;
    for (int i = 0; i < runs.size() && runs.get(i).first() == next; i++) {
      next = runs.get(i).last() + 1;
    }
    return next;
  }

  /** Returns the position of the first entry of each term. */
  List<LogPosition> termStarts() {
    List<LogPosition> starts = new ArrayList<>();
    long term = -1;
    for (Run run : runs) {
      if (run.term() != term) {
        term = run.term();
        starts.add(new LogPosition(term, run.first()));
      }
    }
    return starts;
  }

  /** Returns the number of runs that begin after an index. */
  int countAfter(long index) {
    return runs.size() - countBefore(index + 1);
  }

  /** Returns the size of the records in a number of runs that are like the present ones. */
  long estimateBytes(int count) {
    return count * (runs.isEmpty() ? SPAN : bytes / runs.size());
  }

  /** Returns the size of the records. */
  long bytes() {
    return bytes;
  }

  /** Returns the number of runs that begin before an index. */
  private int countBefore(long index) {
    int low = 0;
    int high = runs.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (runs.get(middle).first() < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private void insert(int at, Run run) {
    runs.add(at, run);
    bytes += run.bytes();
    oldest = Math.min(oldest, run.segment()); // stays unknown
  }

  private void remove(int from, int to) {
    if (from < to) {
      List<Run> removed = runs.subList(from, to);
      removed.forEach(run -> bytes -= run.bytes());
      removed.clear();
      oldest = UNKNOWN;
    }
  }
}
