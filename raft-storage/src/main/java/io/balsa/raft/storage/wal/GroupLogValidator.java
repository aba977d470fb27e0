package io.balsa.raft.storage.wal;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.model.LogPosition;
import java.util.List;

/** Validates the arguments of a group's node before anything is read or written. */
public final class GroupLogValidator {
  private GroupLogValidator() {}

  /**
   * Checks new entries.
   *
   * @throws IllegalArgumentException if an entry leaves a gap, replaces a committed entry, is of a
   *     later term than the node, or is too large
   */
  public static void checkEntries(LogExtent log, List<Entry> entries) {
    long last = log.last().index();
    for (Entry entry : entries) {
      String fault = fault(log, entry, last);
      if (fault != null) {
        throw new IllegalArgumentException("entry " + entry + " " + fault);
      }
      last = entry.index();
    }
  }

  private static String fault(LogExtent log, Entry entry, long last) {
    if (entry.index() > last + 1) {
      return "leaves a gap: the log ends at " + last;
    }
    if (entry.index() <= log.commitIndex()) {
      return "would replace a committed entry; the commit index is " + log.commitIndex();
    }
    if (entry.term() > log.hardState().term()) {
      return "is of a later term than the node, which is in term " + log.hardState().term();
    }
    return entry.data().length > GroupRecord.MAX_ENTRY
        ? "exceeds the limit of " + GroupRecord.MAX_ENTRY + " bytes"
        : null;
  }

  /**
   * Checks that a snapshot covers the entries up to an index.
   *
   * @throws IllegalArgumentException if it does not
   */
  public static void checkCovered(LogExtent log, long upTo, long snapshot) {
    long covered = Math.min(snapshot, log.last().index());
    if (upTo > covered) {
      throw new IllegalArgumentException(
          "entry " + upTo + " is not covered by a snapshot; the last covered entry is " + covered);
    }
  }

  /**
   * Checks that the log is not committed beyond a position.
   *
   * @throws IllegalArgumentException if it is
   */
  public static void checkCommitted(LogExtent log, LogPosition position) {
    if (position.index() < log.commitIndex()) {
      throw new IllegalArgumentException(
          position + " is below the commit index " + log.commitIndex());
    }
  }

  /**
   * Checks a range of indexes.
   *
   * @throws IndexOutOfBoundsException if the log does not contain it
   */
  public static void checkRange(LogExtent log, long from, long to) {
    long first = log.start().index() + 1;
    long last = log.last().index();
    if (from < first || from > to || to > last) {
      throw new IndexOutOfBoundsException(
          "no entries %d to %d in a log of entries %d to %d".formatted(from, to, first, last));
    }
  }
}
