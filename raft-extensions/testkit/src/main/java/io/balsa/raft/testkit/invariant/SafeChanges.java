package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Decision;
import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.Role;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the configurations of one node from its start, without waiting for a fault to exploit a
 * wrong one (dissertation chapter 4).
 *
 * <ul>
 *   <li>Each voter has an incarnation, whatever the origin of the configuration.
 *   <li>A leader appends a configuration only after it has committed the previous one, and an entry
 *       of its term.
 *   <li>Voters change only by a joint configuration, and new ones need a prepared one before.
 *   <li>A creation that needs all members makes them voters together.
 * </ul>
 */
public final class SafeChanges implements RaftObserver {
  private Configuration previous = Configuration.NONE;
  private long previousIndex;

  /** The end of the log before the node became the leader. */
  private long inheritedIndex;

  /** Creates the check for a node that starts. */
  public SafeChanges() {}

  @Override
  public void decided(Decision decision, RaftView after) {
    Configuration next = after.configuration();
    if (after.role() != Role.LEADER) {
      inheritedIndex = after.last().index();
    } else if (after.configurationIndex() != previousIndex) {
      checkStep(after);
    }
    if (next != previous) {
      boolean isPinned = next.voters().stream().allMatch(voter -> voter.incarnation() != null);
      require(isPinned, after, "in which a voter has no incarnation");
    }
    previous = next;
    previousIndex = after.configurationIndex();
  }

  private void checkStep(RaftView leader) {
    Configuration next = leader.configuration();
    Set<String> voters = nodes(previous.voters());
    require(previousIndex <= leader.commitIndex(), leader, "before the previous one is committed");
    require(inheritedIndex < leader.commitIndex(), leader, "before a commit in its term");
    require(Objects.equals(previous.clusterId(), next.clusterId()), leader, "of another cluster");
    require(
        voters.equals(nodes(next.isJoint() ? next.outgoing() : next.voters())),
        leader,
        "without a joint step");
    require(
        previous.isPrepared() || voters.containsAll(nodes(next.voters())),
        leader,
        "whose new voters had no time to catch up");
    require(
        !Configurations.awaitsAll(previous) || next.isFounding() || next.learners().isEmpty(),
        leader,
        "that ends the creation without all members");
  }

  private static Set<String> nodes(List<Member> members) {
    return members.stream().map(m -> m.id() + " " + m.incarnation()).collect(Collectors.toSet());
  }

  private void require(boolean holds, RaftView node, String flaw) {
    if (!holds) {
      throw new InvariantViolation(
          "Safe Changes",
          "%s has a configuration %s:\n%safter\n%s"
              .formatted(node.self(), flaw, node.configuration(), previous));
    }
  }
}
