package io.balsa.raft.internal.apply;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.protocol.ClientRequest.Propose;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.request.Verdict;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.support.StateModule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the commands that fail {@link StateMachine#checkKnown} out of the leader's log, where they
 * would suspend every replica with the same release. The same goes for commands of a log format
 * that is not active, which only the leader may know, and for retries of {@link UndoneCommands}.
 * Confined to the event loop.
 *
 * <p>The apply thread gives each command a {@link Verdict}, apart from the small ones of a module.
 * Meanwhile, the proposals keep their places in the queue of the event loop, so they expire and are
 * forwarded like all others. For the same reason, only the event loop fails a refused proposal. One
 * batch is checked at a time, so that a blocked state machine collects no expired proposals.
 *
 * <p>A refusal speaks only for this attempt: an earlier leader with a later release may have
 * appended the same command. The caller's session knows whether an earlier attempt had an unknown
 * outcome, and then reports that instead of the refusal.
 */
@NullMarked
public final class CommandFilter {
  /** The size of a batch. The apply thread also ends a batch that takes long. */
  private static final long BATCH_BYTES = 1 << 20;

  /** The size up to which the event loop decodes a command of a module itself. */
  private static final int SMALL_BYTES = 4096;

  private final Applier applier;
  private final Measurements measurements;

  /** Whether the state machine overrides the check. */
  private final boolean hasCheck;

  /** The state machine, if it is a module that no decorator of the application wraps. */
  private final @Nullable StateModule module;

  /** Returns the refusal of a command of a log format, or null if the format is active. */
  private final IntFunction<@Nullable NotExecutedException> formatRefusal;

  /** The latest skip that the verdicts of the waiting proposals take into account. */
  private long knownSkip;

  public CommandFilter(
      Applier applier,
      StateMachine machine,
      IntFunction<@Nullable NotExecutedException> formatRefusal,
      Measurements measurements) {
    this.applier = applier;
    this.formatRefusal = formatRefusal;
    hasCheck = Decorators.checksCommands(machine);
    module = machine instanceof StateModule outermost ? outermost : null;
    this.measurements = measurements;
  }

  /**
   * Returns a view of the first proposals, up to one that waits for its verdict. Fails and removes
   * the refused ones among them, and has the next ones checked.
   */
  public List<Proposal> passed(List<Proposal> waiting) {
    boolean hasUndone = !applier.undone().isEmpty();
    if (!hasCheck && !hasUndone) {
      return waiting;
    }
    long skip = applier.rollbacks.lastSkipIndex();
    if (skip != knownSkip) {
      knownSkip = skip;
      waiting.forEach(proposal -> proposal.verdict = null);
    }
    boolean isIdle = !applier.hasChecks(); // first, or a batch that just ends is checked again
    int end = 0;
    while (end < waiting.size()
        && (!waiting.get(end).lacksVerdict() || (!hasUndone && passAtOnce(waiting.get(end))))) {
      end++;
    }
    if (end < waiting.size() && isIdle) {
      applier.check(batch(waiting, end));
    }
    List<Proposal> decided = waiting.subList(0, end);
    decided.removeIf(this::failIfRefused);
    return decided;
  }

  /** Spares a small command of the library the two context switches of a check. */
  private boolean passAtOnce(Proposal proposal) {
    if (module != null
        && proposal.type == EntryType.SESSION
        && proposal.command.length <= SMALL_BYTES
        && SessionEntry.request(proposal.command) instanceof Propose request
        && request.offset() == 0
        && request.size() == 0
        && module.knows(request.command())) {
      proposal.verdict = new Verdict.Known(module.formatOf(request.command()));
      return true;
    }
    return false;
  }

  private static List<Proposal> batch(List<Proposal> waiting, int begin) {
    int end = begin;
    for (long bytes = 0; end < waiting.size() && bytes < BATCH_BYTES; end++) {
      bytes += Proposal.bytes(waiting.get(end).command);
    }
    return new ArrayList<>(waiting.subList(begin, end));
  }

  private boolean failIfRefused(Proposal proposal) {
    NotExecutedException refusal =
        switch (proposal.verdict) {
          case null -> null; // the proposal needs no check
          case Verdict.Incomplete _ -> null;
          case Verdict.Refused refused -> refused.why();
          case Verdict.Known known -> formatRefusal.apply(known.format());
        };
    if (refusal != null) {
      if (refusal.isPermanent()) {
        measurements.failed(refusal.getMessage());
      }
      proposal.failed(refusal);
    }
    return refusal != null;
  }
}
