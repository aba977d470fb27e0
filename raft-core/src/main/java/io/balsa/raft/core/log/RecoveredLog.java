package io.balsa.raft.core.log;

import io.balsa.raft.model.LogPosition;
import java.util.List;

/**
 * A summary of the log that a storage found when it was opened. The summary contains no commands.
 *
 * @param hardState the last saved hard state, or {@link HardState#INITIAL}
 * @param start the position before the first entry: {@link LogPosition#ZERO} unless the log was
 *     compacted; never above the latest snapshot
 * @param termStarts the position of the first entry of each term in the log, in order; empty for an
 *     empty log
 * @param lastIndex the last index of the log, or that of {@code start} if the log is empty
 * @param configurations the entries of type CONFIGURATION in the log, in order
 * @param commitIndex the last commit index that the node stored, at most {@code lastIndex} and at
 *     least the index of the latest snapshot
 */
public record RecoveredLog(
    HardState hardState,
    LogPosition start,
    List<LogPosition> termStarts,
    long lastIndex,
    List<Entry> configurations,
    long commitIndex) {
  /** An empty log in term 0. */
  public static final RecoveredLog EMPTY =
      new RecoveredLog(HardState.INITIAL, LogPosition.ZERO, List.of(), 0, List.of(), 0);

  /** Returns the same log with another commit index. */
  public RecoveredLog withCommitIndex(long index) {
    return new RecoveredLog(hardState, start, termStarts, lastIndex, configurations, index);
  }

  public LogPosition last() {
    return new LogPosition(termAt(lastIndex), lastIndex);
  }

  /** Returns whether the log contains the entry at a position, or a snapshot covers it. */
  public boolean contains(LogPosition position) {
    return position.index() < start.index()
        || (position.index() <= lastIndex && termAt(position.index()) == position.term());
  }

  private long termAt(long index) {
    long term = start.term();
    for (LogPosition first : termStarts) {
      if (first.index() <= index) {
        term = first.term();
      }
    }
    return term;
  }
}
