package io.balsa.raft;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.UnreachablePeer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group on one host of a {@link RaftHost}. {@link RaftNode#status} has the details.
 *
 * @param name the name of the group
 * @param role the role of the node on this host
 * @param leader the leader of the group, or null if the node knows none
 * @param isResting whether the group is idle; see {@link RaftNode#isResting}
 * @param problem the most important problem of the node, or the reason why it cannot serve
 *     requests. If the node is the leader, also the reason why another host runs without a node of
 *     the group. An empty string if there is none
 * @param node the id of the host
 * @param isReady whether the node can serve requests; see {@link NodeStatus#ready}
 * @param safeToStop whether the group stays available without this node
 * @param voters the number of voters, or 0 if the node does not know them
 * @param warning see {@link NodeStatus.Health#warning}; an empty string if there is none
 * @param isVoter whether the node is a voter, as far as it knows
 */
public record GroupSummary(
    String name,
    Role role,
    @Nullable NodeId leader,
    boolean isResting,
    String problem,
    NodeId node,
    boolean isReady,
    NodeStatus.Check safeToStop,
    int voters,
    String warning,
    boolean isVoter) {

  static GroupSummary failed(String name, NodeId node, String reason) {
    NodeStatus.Check noLoss = new NodeStatus.Check(true, "the node does not run");
    return new GroupSummary(
        name, Role.STOPPED, null, false, reason, node, false, noLoss, 0, "", false);
  }

  static GroupSummary of(String name, RaftNode<?> node, List<UnreachablePeer> missingNodes) {
    NodeStatus status = node.status();
    Configuration members = status.configuration();
    String problem = status.health().problem();
    if (problem.isEmpty() && !status.ready().ok()) {
      problem = status.ready().reason();
    } else if (problem.isEmpty() && status.role() == Role.LEADER) {
      problem =
          missingNodes.stream()
              .filter(peer -> members.member(peer.id()) != null)
              .map(peer -> "no connection to " + peer.id() + ": " + peer.reason())
              .findFirst()
              .orElse("");
    }
    return new GroupSummary(
        name,
        status.role(),
        status.leader(),
        node.isResting(),
        problem,
        status.id(),
        status.ready().ok(),
        status.safeToStop(),
        (int) members.members().stream().filter(member -> members.isVoter(member.id())).count(),
        status.health().warning(),
        members.isVoter(status.id()));
  }
}
