package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.HashMap;
import java.util.Map;

/**
 * A new server becomes a voter only after it has caught up "with the rest of the cluster"
 * (dissertation section 4.2.1)
 *
 * <ul>
 *   <li>A leader first commits a <em>prepared</em> configuration, which names the new voters, but
 *       gives them no vote yet. When it changes to the joint one, each new voter has the prepared
 *       one on its disk.
 * </ul>
 */
final class NewVotersCaughtUp implements Invariant {
  /**
   * The configuration in force on a node, and its index; 0 unless it is a prepared one with a known
   * index.
   */
  private record InForce(Configuration configuration, long index) {}

  private final Evidence evidence;
  private final Map<NodeId, InForce> inForce = new HashMap<>();
  private final Map<NodeId, Long> reached = new HashMap<>();

  NewVotersCaughtUp(Evidence evidence) {
    this.evidence = evidence;
  }

  @Override
  public void observe(Observation observation) {
    NodeId id = observation.node();
    if (observation instanceof Observation.Synced || observation instanceof Observation.Restarted) {
      reached.merge(id, evidence.node(id).durableIndex, Math::max);
    } else if (observation instanceof Observation.Started) {
      // Opening a log makes entries durable that an earlier process wrote without an fsync.
      reached.merge(id, evidence.node(id).durableIndex, Math::max);
      inForce.remove(id);
    } else if (observation instanceof Observation.Wiped) {
      // The reached index stays, because the leader may still act on the last acknowledgment.
      inForce.remove(id);
    } else if (observation instanceof Observation.Decided o
        && o.decision() instanceof Decision.Reconfigured d) {
      InForce before = inForce.get(id);
      if (before != null && d.configuration().isJoint()) {
        require(evidence.node(id), before, d.configuration());
      }
      boolean isLast = d.configuration().equals(o.after().configuration());
      boolean known = d.configuration().isPrepared() && isLast;
      inForce.put(id, new InForce(d.configuration(), known ? o.after().configurationIndex() : 0));
    }
  }

  private void require(NodeEvidence leader, InForce before, Configuration joint) {
    if (leader.role != Role.LEADER || !before.configuration.isPrepared()) {
      return;
    }
    for (Member voter : joint.voters()) {
      boolean isNew = !before.configuration.isVoter(voter.id());
      if (isNew && reached.getOrDefault(voter.id(), 0L) < before.index) {
        throw new InvariantViolation(
            "New Voters Caught Up",
            ("%s makes %s a voter, but the log of that node never reached index %s, at which the"
                    + " change was prepared")
                .formatted(leader.id, voter.id(), before.index));
      }
    }
  }
}
