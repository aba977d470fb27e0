package io.balsa.raft.internal.replicas;

import io.balsa.raft.model.LogPosition;
import java.util.List;

/**
 * Decides whether the leader may skip a command that has thrown. That is safe only if nobody has
 * seen the effect of the command, and nobody will. "It throws on all members now" does not prove
 * that: a fix may have been rolled out and back. See docs/decisions/0016-commands-that-throw.md.
 * Confined to the event loop.
 */
public final class SkipRules {
  /** An entry up to here may have reached a process that can no longer report. */
  private long distrustedIndex;

  /** The latest command that this node has decided to skip, and the entry that says so. */
  private long skippedIndex;

  private LogPosition decision = new LogPosition(0, 0);

  /** A connection has ended, at a time when the log ended at an index. */
  public void onDisconnected(long lastIndex) {
    distrustedIndex = Math.max(distrustedIndex, lastIndex);
  }

  /**
   * Returns whether every process that has received a command as a member has thrown at its first
   * try, and has marked that on its disk.
   *
   * @param reports for each member, the index at which it has halted, or 0
   */
  public boolean permitsSkip(
      LogPosition command, long term, long configurationIndex, List<Long> reports) {
    // A member that has not reported may have the fix, and serve reads.
    boolean allHaveThrown = reports.stream().allMatch(index -> index == command.index());
    // An earlier leader may have answered the caller.
    boolean isOfThisTerm = command.term() == term;
    // A follower may have executed the command, and then restarted without the fix.
    boolean hasSameProcesses = command.index() > distrustedIndex;
    // A member may have executed the command, and then been removed.
    boolean hasSameMembers = command.index() > configurationIndex;
    boolean isUndecided = command.index() > skippedIndex;
    return allHaveThrown && isOfThisTerm && hasSameProcesses && hasSameMembers && isUndecided;
  }

  public void onAppended(long command, LogPosition skip) {
    skippedIndex = command;
    decision = skip;
  }

  /**
   * Returns whether another node may learn the commit index. A member that has restarted since its
   * report would conclude from an index before the skip that it may execute the command.
   */
  public boolean permitsReadIndex(long term, long commitIndex) {
    return term != decision.term() || commitIndex >= decision.index();
  }
}
