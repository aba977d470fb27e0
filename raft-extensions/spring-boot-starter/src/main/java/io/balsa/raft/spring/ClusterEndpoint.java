package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.LockStatistics;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Check;
import io.balsa.raft.status.UnreachablePeer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Shows the cluster at {@code /actuator/balsa}, as the node of this process sees it. */
@Endpoint(id = "balsa")
class ClusterEndpoint {
  private final RaftNode<?> node;

  /** Null if the application has no locks, or those of several clusters. */
  private final @Nullable Coordination coordination;

  ClusterEndpoint(RaftNode<?> node, @Nullable Coordination coordination) {
    this.node = node;
    this.coordination = coordination;
  }

  /**
   * The status of this node, and the members of the cluster.
   *
   * @param unreachable the reasons why this node cannot connect to other nodes, by their ids
   */
  record Status(
      String node,
      Role role,
      @Nullable String leader,
      long term,
      NodeStatus.State health,
      List<NodeStatus.Condition> conditions,
      String problem,
      String warning,
      Check ready,
      Check safeToStop,
      List<Entry> members,
      Map<String, String> unreachable,
      @Nullable LockStatistics locks) {}

  /** A member of the cluster. */
  record Entry(String id, String address, boolean isVoter) {}

  @ReadOperation
  Status status() {
    NodeStatus status = node.status();
    Configuration members = status.configuration();
    NodeId leader = status.leader();
    return new Status(
        status.id().value(),
        status.role(),
        leader == null ? null : leader.value(),
        status.term(),
        status.health().state(),
        status.health().conditions(),
        status.health().problem(),
        status.health().warning(),
        status.ready(),
        status.safeToStop(),
        members.members().stream()
            .map(m -> new Entry(m.id().value(), m.address(), members.isVoter(m.id())))
            .toList(),
        status.unreachablePeers().stream()
            .collect(Collectors.toMap(peer -> peer.id().value(), UnreachablePeer::reason)),
        coordination == null ? null : coordination.lockStatistics());
  }
}
