package io.balsa.raft.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.value.NodeEventRecord;
import io.balsa.raft.internal.value.NodeStatusRecord;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Check;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Health;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.status.NodeStatus.State;
import io.balsa.raft.status.UnreachablePeer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
  private static final Clusters ONE = new Clusters("default", Map.of());
  private static final Configuration MEMBERS =
      Configuration.of(
          Stream.of("n1=host1:1", "n2=host2:1", "n3=host3:1").map(Member::parse).toList());

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");

  /** Returns the status of n1, which follows a leader and has lost the connection to a peer. */
  private static NodeStatus status(String leader, String lostPeer) {
    return status(N1, leader, lostPeer, 1);
  }

  private static NodeStatus status(NodeId id, String leader, String lostPeer, int electionTimeout) {
    return new NodeStatusRecord(
        id,
        new Health(
            State.OK, "", List.of(new Problem(Condition.CERTIFICATE, "the certificate expires"))),
        new Check(true, ""),
        new Check(true, ""),
        leader.equals(id.value()) ? Role.LEADER : Role.FOLLOWER,
        5,
        new NodeId(leader),
        1,
        1,
        1,
        1,
        Duration.ZERO,
        0,
        null,
        List.of(),
        List.of(new UnreachablePeer(new NodeId(lostPeer), "timeout", Duration.ofSeconds(9))),
        0,
        0,
        1,
        1,
        MEMBERS,
        Duration.ofSeconds(electionTimeout),
        false,
        1,
        1);
  }

  private static ClusterView view(
      NodeStatus n1, Map<NodeId, String> unreachable, Map<NodeId, String> hidden) {
    return new ClusterView(
        MEMBERS, Map.of(N1, n1), Map.of(), Map.of(N1, "localhost:1"), unreachable, hidden, ONE);
  }

  @Test
  void lostConnectionToRemovedNodeIsNoProblem() {
    assertThat(view(status("n1", "n4"), Map.of(), Map.of()).isHealthy()).isTrue();
    assertThat(view(status("n1", "n2"), Map.of(), Map.of(N2, "unknown host")).problems())
        .singleElement()
        .asString()
        .contains("n1 has no connection to n2");
  }

  @Test
  void leaderThatOnlyOtherNodesReachIsTheLeader() {
    ClusterView view = view(status("n2", "n4"), Map.of(), Map.of(N2, "unknown host"));
    assertThat(view.leaderId()).isEqualTo(N2);
    assertThat(view.agreesOnLeader()).isTrue();
    assertThat(view.isHealthy()).isTrue();
    assertThat(view.warnings()).hasSize(2).anyMatch(w -> w.contains("n2 runs"));
    assertThat(view(status("n2", "n4"), Map.of(N2, "refused"), Map.of()).leaderId()).isNull();
  }

  @Test
  void pastEventIsNoProblem() {
    NodeEvent event =
        new NodeEventRecord(
            Instant.now(), NodeEvent.Kind.NODE, true, 1, N1, 0, 0, "the disk was slow");
    Map<NodeId, NodeStatus> nodes = Map.of(N1, status("n1", "n4"));
    Map<NodeId, List<NodeEvent>> events = Map.of(N1, List.of(event));
    assertThat(
            new ClusterView(MEMBERS, nodes, events, Map.of(), Map.of(), Map.of(), ONE).problems())
        .isEmpty();
  }

  @Test
  void differentElectionTimeoutsAreAWarning() {
    Map<NodeId, NodeStatus> nodes = Map.of(N1, status("n1", "n4"), N2, status(N2, "n1", "n4", 5));
    ClusterView view = new ClusterView(MEMBERS, nodes, Map.of(), Map.of(), Map.of(), Map.of(), ONE);
    assertThat(view.isHealthy()).isTrue();
    assertThat(view.warnings())
        .filteredOn(warning -> warning.contains("election timeout"))
        .singleElement()
        .asString()
        .contains("n1 has an election timeout of 1000 ms", "5000 ms");
  }
}
