package io.balsa.raft;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group in one process. {@link RaftNode#status} has the details.
 *
 * @param name the name of the group
 * @param node the id of the node or host
 * @param role the role of the node
 * @param leader the leader of the group, or null if the node knows none
 * @param isResting whether the group is idle; see {@link RaftNode#isResting}
 * @param health the health of the node; {@link NodeStatus.State#FAILED} if it did not start
 * @param ready whether the node can serve requests; see {@link NodeStatus#ready}
 * @param safeToStop whether the group stays available without this node
 * @param configurationIndex the index of the configuration; the highest one of a cluster is its
 *     latest
 * @param configuration the members and the cluster id, or {@link Configuration#NONE}
 */
public record GroupSummary(
    String name,
    NodeId node,
    Role role,
    @Nullable NodeId leader,
    boolean isResting,
    NodeStatus.Health health,
    NodeStatus.Check ready,
    NodeStatus.Check safeToStop,
    long configurationIndex,
    Configuration configuration) {

  /**
   * Creates the summary of a node that runs.
   *
   * @param name the name of the group
   * @param status the status of the node
   * @param isResting whether the group is idle
   */
  public GroupSummary(String name, NodeStatus status, boolean isResting) {
    this(
        name,
        status.id(),
        status.role(),
        status.leader(),
        isResting,
        status.health(),
        status.ready(),
        status.safeToStop(),
        status.configurationIndex(),
        status.configuration());
  }

  static GroupSummary failed(String name, NodeId node, String reason) {
    return new GroupSummary(
        name,
        node,
        Role.STOPPED,
        null,
        false,
        new NodeStatus.Health(NodeStatus.State.FAILED, reason),
        new NodeStatus.Check(false, reason),
        new NodeStatus.Check(true, "the node does not run"),
        0,
        Configuration.NONE);
  }

  /**
   * Describes the problems of the node, or else why it cannot serve requests.
   *
   * @return an empty string if the node works
   */
  public String problem() {
    return health.problem().isEmpty() && !ready.ok() ? ready.reason() : health.problem();
  }
}
