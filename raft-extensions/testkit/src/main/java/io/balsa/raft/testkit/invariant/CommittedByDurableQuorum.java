package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.function.Predicate;

/**
 * "A log entry is committed once the leader that created the entry has replicated it on a majority
 * of the servers" (dissertation section 3.5). A joint configuration needs a majority of both halves
 * (section 4.3). An entry counts only if it is on the disk of a server (section 3.8).
 *
 * <ul>
 *   <li>Only a leader advances the commit index of the cluster. Its entry at this index has the
 *       current term (section 3.6.2) and is on the disks of a quorum.
 *   <li>The commit index on a disk is never ahead of that of its node.
 * </ul>
 */
final class CommittedByDurableQuorum implements Invariant {
  private static final String NAME = "Committed By Durable Quorum";

  private final Evidence evidence;
  private final Predicate<NodeId> isDurable = this::isDurable;
  private long highest;
  private long index;
  private long term;

  CommittedByDurableQuorum(Evidence evidence) {
    this.evidence = evidence;
  }

  private boolean isDurable(NodeId id) {
    return evidence.isDurable(id, index, term);
  }

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Decided o) {
      if (o.decision() instanceof Decision.Committed d && d.index() > highest) {
        onRaised(evidence.node(o.node()), d.index());
      }
    } else if (observation instanceof Observation.Started o) {
      onStarted(evidence.node(o.node()), o.commitIndex());
    }
  }

  private void onRaised(NodeEvidence node, long newIndex) {
    if (node.role != Role.LEADER) {
      throw new InvariantViolation(
          NAME,
          node.id + " is not a leader and commits " + newIndex + ", which no leader has committed");
    }
    index = newIndex;
    term = node.term;
    if (!Quorums.isQuorum(node.configuration, isDurable)) {
      throw new InvariantViolation(
          NAME,
          node.id
              + " commits "
              + index
              + "@"
              + term
              + ", which is not on the disks of a quorum of\n"
              + node.configuration);
    }
    highest = newIndex;
  }

  private void onStarted(NodeEvidence node, long hint) {
    if (hint > node.highestCommit) {
      throw new InvariantViolation(
          NAME,
          "the disk of "
              + node.id
              + " has the commit index "
              + hint
              + ", but the node had committed only up to "
              + node.highestCommit);
    }
    highest = Math.max(highest, hint);
  }
}
