package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * "If a server has applied a log entry at a given index to its state machine, no other server will
 * ever apply a different log entry for the same index." (dissertation figure 3.2, section 3.6.3)
 *
 * <ul>
 *   <li>The committed entries are the same on all nodes.
 *   <li>The state machine applies or rejects each committed command once, in order, without a gap.
 *   <li>A restarted process has a new state machine. Reopening only the storage keeps the state
 *       machine.
 *   <li>No node has executed a skipped command, or one between that and its skip, and none will. A
 *       state machine goes back only to undo such a command.
 * </ul>
 */
final class StateMachineSafety implements Invariant {
  private static final String NAME = "State Machine Safety";

  private static final class Progress {
    long compared;
    long applied;
    boolean mayRestart;
  }

  private final Evidence evidence;
  private final Map<NodeId, Progress> progress = new HashMap<>();
  private final Set<Long> rejected = new HashSet<>();
  private final Set<Long> executed = new HashSet<>();
  private final NavigableSet<Long> skipped = new TreeSet<>();
  private long searchedForSkips;

  StateMachineSafety(Evidence evidence) {
    this.evidence = evidence;
  }

  @Override
  public void observe(Observation observation) {
    if (evidence.contradiction() != null) {
      throw new InvariantViolation(NAME, evidence.contradiction());
    }
    findSkips();
    if (observation instanceof Observation.Decided o) {
      if (o.decision() instanceof Decision.Committed
          || o.decision() instanceof Decision.Persisted) {
        compare(evidence.node(o.node()), o.after());
      }
    } else if (observation instanceof Observation.Applied o) {
      onApplied(evidence.node(o.node()), o);
    } else if (observation instanceof Observation.Rejected o) {
      rejected.add(o.index());
    } else if (observation instanceof Observation.Restored o) {
      onRestored(o);
    } else if (observation instanceof Observation.Wiped o) {
      progress.remove(o.node());
    } else if (observation instanceof Observation.Started o) {
      Progress p = progress(o.node());
      p.mayRestart = true;
      p.compared = 0;
      compare(evidence.node(o.node()), p, Math.min(o.commitIndex(), o.lastIndex()));
    } else if (observation instanceof Observation.Killed o) {
      progress(o.node()).applied = 0;
    }
  }

  private void findSkips() {
    LogImage committed = evidence.committed().log();
    while (searchedForSkips < committed.last()) {
      long skip = ++searchedForSkips;
      for (long index = committed.skippedBy(skip); index > 0 && index < skip; index++) {
        if (executed.contains(index) && !committed.firesTimers(index)) {
          throw new InvariantViolation(
              NAME, "entry " + skip + " skips the executed command at " + index);
        }
        skipped.add(index);
      }
    }
  }

  /** Compares the log up to the end of its persisted part. */
  private void compare(NodeEvidence node, RaftView view) {
    compare(node, progress(node.id), Math.min(view.commitIndex(), view.persistedIndex()));
  }

  private void compare(NodeEvidence node, Progress p, long wanted) {
    LogImage committed = evidence.committed().log();
    long index = Math.min(wanted, committed.last());
    if (index <= p.compared) {
      return;
    }
    if (!node.log.equalsUpTo(index, committed)) {
      throw new InvariantViolation(
          NAME,
          node.id
              + " has committed its log up to "
              + index
              + ", but the leaders have committed other entries there");
    }
    p.compared = index;
  }

  private void onApplied(NodeEvidence node, Observation.Applied o) {
    Progress p = progress(node.id);
    LogImage committed = evidence.committed().log();
    long index = o.index();
    if (index > node.highestCommit || index > committed.last()) {
      throw wrong(o, "but it is not committed");
    }
    boolean isTimer = committed.firesTimers(index);
    if (!isTimer && !committed.holdsCommand(index, o.command())) {
      throw wrong(o, "but another entry is committed there");
    } else if (!isTimer && skipped.contains(index)) {
      throw wrong(o, "but the members have skipped it");
    }
    executed.add(index);
    if (p.mayRestart && index <= p.applied) {
      p.applied = 0;
    }
    p.mayRestart = false;
    if (isTimer ? index < p.applied : index <= p.applied) {
      throw wrong(o, "after it had applied " + p.applied);
    }
    for (long i = p.applied + 1; i < index; i++) {
      if (committed.isCommand(i) && !rejected.contains(i) && !skipped.contains(i)) {
        throw wrong(o, "but did not apply the command at " + i + " before");
      }
    }
    p.applied = index;
  }

  private void onRestored(Observation.Restored o) {
    Progress p = progress(o.node());
    if (o.index() > evidence.committed().last()) {
      throw new InvariantViolation(
          NAME, o.node() + " restores the state at " + o.index() + ", which is not committed");
    }
    if (!p.mayRestart && o.index() < p.applied && skipped.higher(o.index()) == null) {
      throw new InvariantViolation(
          NAME,
          o.node()
              + " goes back to the state at "
              + o.index()
              + " after it had applied "
              + p.applied);
    }
    p.mayRestart = false;
    p.applied = o.index();
  }

  private static InvariantViolation wrong(Observation.Applied o, String what) {
    return new InvariantViolation(
        NAME, o.node() + " applies a command at " + o.index() + ", " + what);
  }

  private Progress progress(NodeId id) {
    return progress.computeIfAbsent(id, node -> new Progress());
  }
}
