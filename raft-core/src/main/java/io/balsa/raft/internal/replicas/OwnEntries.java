package io.balsa.raft.internal.replicas;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Phase;
import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.Role;
import java.util.List;
import java.util.function.Predicate;

/**
 * Appends the entries that a leader writes on its own behalf to one open log. It decides on each
 * only once it has applied the last one, and the entries of earlier leaders. Otherwise it would not
 * know the active version, or that an operator has prevented the activation of later versions.
 */
public final class OwnEntries {
  final Raft raft;
  private final Applier applier;
  private final ByteBudget budget;
  private final Measurements measurements;

  /** Appends proposals, or returns false during a leadership transfer. */
  private final Predicate<List<Proposal>> log;

  private long term;

  /** The end of the log when this node first knew the leader of the term. */
  private long inheritedIndex;

  /** The index up to which this node must apply its log before it appends another entry. */
  private long appendedIndex;

  /**
   * The index of the latest timer entry. Only the next timer entry waits until it is applied:
   * timers can be due all the time, and would hold up versions and checkpoints forever.
   */
  private long timerIndex;

  public OwnEntries(
      Raft raft,
      Applier applier,
      ByteBudget budget,
      Measurements measurements,
      Predicate<List<Proposal>> log) {
    this.raft = raft;
    this.applier = applier;
    this.budget = budget;
    this.measurements = measurements;
    this.log = log;
  }

  /** Returns whether {@link #beginTerm} was called in the present term. */
  public boolean hasBegunTerm() {
    return raft.term() == term;
  }

  /** This node knows the leader of a new term. */
  public void beginTerm() {
    term = raft.term();
    inheritedIndex = raft.lastIndex();
    appendedIndex = inheritedIndex;
    timerIndex = 0;
  }

  public boolean hasAppliedInherited() {
    return applier.appliedIndex() >= inheritedIndex;
  }

  /** Returns whether this node leads, and its state is recent enough to decide on an entry. */
  public boolean mayAppend() {
    return raft.role() == Role.LEADER
        && hasBegunTerm()
        && applier.appliedIndex() >= appendedIndex
        && applier.phase() == Phase.APPLYING;
  }

  public boolean mayAppendTimer() {
    return mayAppend() && applier.appliedIndex() >= timerIndex;
  }

  /** Appends an entry, and returns whether the log contains it. */
  public boolean append(EntryType type, byte[] data) {
    return append(type, data, Completion.NONE);
  }

  /** The request fails if the node is overloaded or transfers its leadership. */
  boolean append(EntryType type, byte[] data, Completion request) {
    if (!Proposal.fits(type, data, budget)) {
      request.failed(NotExecutedException.overload("the leader is overloaded"));
      return false;
    }
    Proposal proposal = new Proposal(type, data, request, budget, measurements.now());
    if (!log.test(List.of(proposal))) {
      proposal.failed(
          new NotExecutedException(Reason.NO_LEADER, "the leader is transferring its leadership"));
      return false;
    }
    if (type == EntryType.TIMER) {
      timerIndex = raft.lastIndex();
    } else {
      appendedIndex = raft.lastIndex();
    }
    return true;
  }
}
