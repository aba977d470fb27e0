package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.Message.AppendEntries;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * "currentTerm: increases monotonically; commitIndex: increases monotonically; lastApplied:
 * increases monotonically." (dissertation figure 3.1; {@link StateMachineSafety} checks the last
 * one)
 *
 * <ul>
 *   <li>The durable term never falls, not even after a restart.
 *   <li>Between restarts neither the term nor the commit index falls. Committed entries are not
 *       removed. The persisted index falls only when entries are removed.
 *   <li>The match index that a leader has for a follower never falls within a term; each heartbeat
 *       contains it. Exceptions are changes of the configuration, and followers whose incarnation
 *       is not in the configuration.
 *   <li>Neither the commit index nor the persisted index is beyond the end of the log.
 * </ul>
 */
final class Monotonic implements Invariant {
  private static final String NAME = "Monotonic";

  private static final class Run {
    long savedTerm;
    long term;
    long commitIndex;
    long persistedIndex;
    long token;
    long matchTerm;
    final Map<NodeId, Long> matches = new HashMap<>();
  }

  private final Map<NodeId, Run> runs = new HashMap<>();

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Decided o) {
      onDecided(run(o.node()), o);
    } else if (observation instanceof Observation.HardStateSaved o) {
      onSaved(run(o.node()), o.node(), o.hardState());
    } else if (observation instanceof Observation.Wiped o) {
      runs.remove(o.node());
    } else if (observation instanceof Observation.Started o) {
      Run run = run(o.node());
      onSaved(run, o.node(), o.hardState());
      run.term = o.hardState().term();
      run.commitIndex = o.commitIndex();
      run.persistedIndex = o.lastIndex();
      run.token = 0;
      run.matches.clear();
    }
  }

  private static void onSaved(Run run, NodeId node, HardState hardState) {
    run.savedTerm = requireRise("durable term", node, run.savedTerm, hardState.term());
  }

  private static void onDecided(Run run, Observation.Decided o) {
    NodeId node = o.node();
    RaftView after = o.after();
    run.term = requireRise("term", node, run.term, after.term());
    if (o.decision() instanceof Decision.Committed d) {
      run.commitIndex = requireRise("commit index", node, run.commitIndex, d.index());
    } else if (o.decision() instanceof Decision.Persisted d) {
      run.token = requireRise("persistence token", node, run.token, d.token());
      run.persistedIndex = requireRise("persisted index", node, run.persistedIndex, d.index());
    } else if (o.decision() instanceof Decision.Installed d) {
      run.persistedIndex = Math.min(run.persistedIndex, run.commitIndex);
      run.commitIndex = requireRise("commit index", node, run.commitIndex, d.snapshot().index());
    } else if (o.decision() instanceof Decision.Truncated d) {
      if (d.first().index() <= run.commitIndex) {
        throw new InvariantViolation(
            NAME, node + " removes " + d.first() + ", but has committed up to " + run.commitIndex);
      }
      run.persistedIndex = Math.min(run.persistedIndex, d.first().index() - 1);
    } else if (o.decision() instanceof Decision.Reconfigured) {
      run.matches.clear();
    } else if (o.decision() instanceof Decision.Sent d
        && d.message() instanceof AppendEntries m
        && d.lastIndex() == m.previous().index()
        && isKnown(after.configuration().member(d.to()))) {
      onHeartbeat(run, node, d.to(), m);
    }
    requireRise("commit index at the end of the step", node, run.commitIndex, after.commitIndex());
    if (Math.max(after.commitIndex(), after.persistedIndex()) > after.last().index()) {
      throw new InvariantViolation(
          NAME,
          node
              + " has committed up to "
              + after.commitIndex()
              + " and persisted up to "
              + after.persistedIndex()
              + " of a log that ends at "
              + after.last());
    }
  }

  private static boolean isKnown(@Nullable Member follower) {
    return follower != null && follower.incarnation() != null;
  }

  private static void onHeartbeat(Run run, NodeId node, NodeId to, AppendEntries heartbeat) {
    if (heartbeat.term() != run.matchTerm) {
      run.matchTerm = heartbeat.term();
      run.matches.clear();
    }
    long before = run.matches.getOrDefault(to, 0L);
    String what = "match index for " + to;
    run.matches.put(to, requireRise(what, node, before, heartbeat.previous().index()));
  }

  private static long requireRise(String name, NodeId node, long before, long now) {
    if (now < before) {
      throw new InvariantViolation(
          NAME, "the " + name + " on " + node + " fell from " + before + " to " + now);
    }
    return now;
  }

  private Run run(NodeId id) {
    return runs.computeIfAbsent(id, node -> new Run());
  }
}
