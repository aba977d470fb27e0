package io.balsa.raft.internal;

import io.balsa.raft.core.Raft;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.CommandFilter;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.event.Arrivals;
import io.balsa.raft.internal.request.BatchGatherer;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.settings.Tuning;
import io.balsa.raft.model.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which of the waiting proposals a leader appends now, so that many share one message and
 * one fsync. Confined to the event loop.
 */
@NullMarked
final class ProposalBatcher {
  private final Raft raft;
  private final Tuning tuning;
  private final Limits limits;
  private final Environment environment;
  private final Arrivals arrivals;
  private final CommandFilter filter;
  private final BooleanSupplier awaitsFormat;

  /** Appends proposals of one type, or returns false during a leadership transfer. */
  private final Predicate<List<Proposal>> log;

  private final BatchGatherer gatherer = new BatchGatherer();

  /**
   * The number of proposals that a missing verdict held up when the leader last tried to append.
   */
  private int unchecked;

  /** Whether the entries that are not on this node's disk yet fill the cache. */
  boolean diskIsBehind;

  ProposalBatcher(
      Raft raft,
      NodeContext context,
      CommandFilter filter,
      BooleanSupplier awaitsFormat,
      Predicate<List<Proposal>> log) {
    this.raft = raft;
    tuning = context.settings().tuning();
    limits = context.settings().limits();
    environment = context.settings().environment();
    arrivals = context.arrivals();
    this.filter = filter;
    this.awaitsFormat = awaitsFormat;
    this.log = log;
  }

  /** Follows the progress of the log. Must see a commit before its callers get their results. */
  void advance() {
    boolean wasHolding = gatherer.isHolding();
    updateGatherer();
    if (wasHolding && !gatherer.isHolding()) {
      arrivals.wakeAt(0);
    }
  }

  /** Ends the wait for the callers of the last batch. */
  void stopGathering() {
    gatherer.end();
  }

  /**
   * Proposals wait while earlier ones are neither on this disk nor committed, or for their callers.
   */
  boolean defers() {
    return raft.role() == Role.LEADER && (isSyncing() || gatherer.isHolding());
  }

  private boolean isSyncing() {
    return raft.lastIndex() > Math.max(raft.persistedIndex(), raft.commitIndex());
  }

  private void updateGatherer() {
    if (gatherer.needsUpdates()) {
      gatherer.update(
          raft.persistedIndex(),
          raft.commitIndex(),
          arrivals.count(),
          unchecked,
          environment.nanoTime());
      arrivals.wakeAt(gatherer.awaited());
    }
  }

  /** Lets the waiting proposals wait for the callers of the last batch, if that is worthwhile. */
  private void gather(List<Proposal> ready) {
    updateGatherer();
    if (!ready.isEmpty() && gatherer.beginHolding()) {
      arrivals.wakeAt(gatherer.awaited());
      arrivals.wakeAfter(gatherer.deadline() - environment.nanoTime());
    }
  }

  /** Has the effect of {@link Driver#propose}. */
  boolean propose(List<Proposal> waiting) {
    List<Proposal> passed = filter.passed(waiting);
    unchecked = waiting.size() - passed.size();
    gather(passed);
    if (awaitsFormat.getAsBoolean()) {
      passed = passed.stream().takeWhile(proposal -> !proposal.isCommand()).toList();
    }
    int count = countProposable(passed);
    int begin = 0;
    boolean isAccepted = true;
    while (isAccepted && begin < count) {
      int end = endOfRun(waiting, begin, count);
      isAccepted = log.test(new ArrayList<>(waiting.subList(begin, end)));
      if (isAccepted) {
        begin = end;
      }
    }
    List<Proposal> appended = waiting.subList(0, begin);
    if (begin > 0 && tuning.gathersBatches()) {
      gatherer.onAppended(raft.lastIndex(), countCommands(appended), environment.nanoTime());
    }
    appended.clear();
    return isAccepted;
  }

  /** Counts no parts, after which their caller does not return with a new command. */
  private static int countCommands(List<Proposal> proposals) {
    int count = 0;
    for (Proposal proposal : proposals) {
      boolean isPart = proposal.type == EntryType.SESSION && SessionEntry.isPart(proposal.command);
      count += proposal.isCommand() && !isPart ? 1 : 0;
    }
    return count;
  }

  private static int endOfRun(List<Proposal> proposals, int begin, int limit) {
    int end = begin + 1;
    while (end < limit && proposals.get(end).type == proposals.get(begin).type) {
      end++;
    }
    return end;
  }

  /**
   * Returns how many of the waiting proposals can be proposed now.
   *
   * <ul>
   *   <li>A few proposals wait while the leader {@linkplain #defers collects a batch}.
   *   <li>A quorum may commit without this node's disk. If that disk is slower, proposals would
   *       otherwise fill the memory. One large save would also look like a disk that hangs.
   *   <li>The uncommitted entries can have a limit: {@link Tuning#limitsUncommitted}.
   * </ul>
   */
  int countProposable(List<Proposal> waiting) {
    int count = 0;
    long bytes = 0;
    long room = limits.fsyncBytes() - (tuning.limitsUncommitted() ? raft.uncommittedBytes() : 0);
    while (!diskIsBehind && bytes < room && count < waiting.size()) {
      bytes += waiting.get(count++).command.length + Entry.OVERHEAD;
    }
    return bytes < limits.batchBytes() && defers() ? 0 : count;
  }
}
