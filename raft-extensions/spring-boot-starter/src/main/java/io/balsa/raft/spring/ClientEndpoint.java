package io.balsa.raft.spring;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.client.ClusterStatus;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.LockStatistics;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Shows the cluster at {@code /actuator/balsa} of a replica without a node. */
@Endpoint(id = "balsa")
class ClientEndpoint {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RaftClient client;
  private final @Nullable Coordination coordination;
  private final NodeId id;

  ClientEndpoint(RaftClient client, @Nullable Coordination coordination, NodeId id) {
    this.client = client.withTimeout(TIMEOUT);
    this.coordination = coordination;
    this.id = id;
  }

  /** The cluster, as the node that the client reaches knows it. */
  record Status(
      String client,
      @Nullable String leader,
      String problem,
      List<String> members,
      @Nullable LockStatistics locks) {}

  @ReadOperation
  Status status() {
    LockStatistics locks = coordination == null ? null : coordination.lockStatistics();
    try {
      ClusterStatus cluster = client.clusterStatus().join();
      Member leader = cluster.leader();
      return new Status(
          id.value(),
          leader == null ? null : leader.id().value(),
          leader == null ? "the cluster has no leader" : "",
          cluster.members().stream().map(Member::toString).toList(),
          locks);
    } catch (CompletionException e) {
      String problem = String.valueOf(requireNonNull(e.getCause()).getMessage());
      return new Status(id.value(), null, problem, List.of(), locks);
    }
  }
}
