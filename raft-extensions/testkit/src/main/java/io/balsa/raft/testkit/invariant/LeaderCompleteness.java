package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * "If a log entry is committed in a given term, then that entry will be present in the logs of the
 * leaders for all higher-numbered terms." (dissertation figure 3.2, section 3.6)
 *
 * <p>The log in memory is ahead of the disk. So an election checks only the length of the log. Its
 * content is checked when the first entry of the new term is written.
 *
 * <p>It follows that no node removes entries committed in its own or an earlier term. A node that
 * does not know of a later term may remove entries committed there.
 */
final class LeaderCompleteness implements Invariant {
  private static final String NAME = "Leader Completeness";

  /** The log that a new leader must have; no requirement if {@code term} is 0. */
  private static final class Requirement {
    long term;
    long index;
  }

  private final Evidence evidence;
  private final Map<NodeId, Requirement> requirements = new HashMap<>();

  LeaderCompleteness(Evidence evidence) {
    this.evidence = evidence;
  }

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Decided o) {
      onDecided(evidence.node(o.node()), o.decision());
    } else if (observation instanceof Observation.Written o) {
      onWritten(evidence.node(o.node()), o.entries());
    } else if (observation instanceof Observation.Wiped o) {
      requirements.remove(o.node());
    } else if (observation instanceof Observation.Started o) {
      requirement(o.node()).term = 0;
    }
  }

  private void onDecided(NodeEvidence node, Decision decision) {
    if (decision instanceof Decision.RoleChanged d && d.to() == Role.LEADER) {
      Requirement requirement = requirement(node.id);
      requirement.term = d.term();
      requirement.index = evidence.committed().committedUpToTerm(d.term() - 1);
    } else if (decision instanceof Decision.Appended d && node.role == Role.LEADER) {
      Requirement requirement = requirement(node.id);
      if (requirement.term == node.term && d.first().index() <= requirement.index) {
        throw missing(node, requirement, "its log ended at " + (d.first().index() - 1));
      }
    } else if (decision instanceof Decision.Truncated d) {
      long committed = evidence.committed().committedUpToTerm(node.term);
      boolean isCommitted =
          d.first().index() <= committed
              && evidence.committed().log().termAt(d.first().index()) == d.first().term();
      if (isCommitted) {
        throw new InvariantViolation(
            NAME,
            node.id
                + " in term "
                + node.term
                + " removes "
                + d.first()
                + ", but all entries up to "
                + committed
                + " were committed by then");
      }
    }
  }

  private void onWritten(NodeEvidence node, List<Entry> entries) {
    Requirement requirement = requirement(node.id);
    if (requirement.term == 0 || entries.isEmpty() || entries.getLast().term() < requirement.term) {
      return;
    }
    if (!node.log.equalsUpTo(requirement.index, evidence.committed().log())) {
      throw missing(node, requirement, "its log has other entries there");
    }
    requirement.term = 0;
  }

  private static InvariantViolation missing(
      NodeEvidence node, Requirement requirement, String what) {
    return new InvariantViolation(
        NAME,
        node.id
            + " leads in term "
            + requirement.term
            + " without the entries committed before, up to "
            + requirement.index
            + ": "
            + what);
  }

  private Requirement requirement(NodeId id) {
    return requirements.computeIfAbsent(id, node -> new Requirement());
  }
}
