package io.balsa.raft.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.value.NodeStatusRecord;
import io.balsa.raft.internal.value.NodeStatusRecord.FollowerRecord;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Check;
import io.balsa.raft.status.NodeStatus.Health;
import io.balsa.raft.status.NodeStatus.Replication;
import io.balsa.raft.status.NodeStatus.State;
import io.balsa.raft.status.UnreachablePeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tool says that a cluster works only if it knows. */
class VerdictTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final Configuration MEMBERS =
      Configuration.of(
          Stream.of("n1=host1:1", "n2=host2:1", "n3=host3:1").map(Member::parse).toList());
  private static final String WORKS = "the cluster works";

  private final Map<NodeId, String> hidden = new TreeMap<>();
  private final List<UnreachablePeer> disconnected = new ArrayList<>();
  private boolean isReady = true;

  private NodeStatus node(NodeId id, NodeId leader, State state) {
    boolean leads = id.equals(leader);
    return new NodeStatusRecord(
        id,
        new Health(state, "", List.of()),
        new Check(isReady, ""),
        new Check(isReady, ""),
        leads ? Role.LEADER : Role.FOLLOWER,
        5,
        leader,
        1,
        1,
        1,
        1,
        Duration.ZERO,
        0,
        null,
        leads ? List.of(streaming(N2), streaming(N3)) : List.of(),
        disconnected,
        0,
        0,
        1,
        1,
        MEMBERS,
        Duration.ofSeconds(1),
        false,
        1,
        1);
  }

  private static NodeStatus.Follower streaming(NodeId id) {
    return new FollowerRecord(id, Replication.STREAMING, 1, 0, 0, Duration.ZERO, Duration.ZERO);
  }

  private String verdict(NodeStatus... responding) {
    Map<NodeId, NodeStatus> nodes = new TreeMap<>();
    Stream.of(responding).forEach(node -> nodes.put(node.id(), node));
    Map<NodeId, String> unreachable = new TreeMap<>();
    Stream.of(N1, N2, N3)
        .filter(id -> !nodes.containsKey(id) && !hidden.containsKey(id))
        .forEach(id -> unreachable.put(id, "connection refused"));
    Clusters one = new Clusters("default", Map.of());
    return new ClusterView(MEMBERS, nodes, Map.of(), Map.of(), unreachable, hidden, one).verdict();
  }

  private String verdict(State leader, State second, State third) {
    return verdict(node(N1, N1, leader), node(N2, N1, second), node(N3, N1, third));
  }

  @ParameterizedTest
  @EnumSource(names = "OK", mode = EnumSource.Mode.EXCLUDE)
  void countsOnlyHealthyNodes(State bad) {
    assertThat(verdict(State.OK, State.OK, State.OK)).startsWith(WORKS + ", and survives");
    assertThat(verdict(State.OK, State.OK, bad)).startsWith(WORKS + ", but does not survive");
    assertThat(verdict(State.OK, bad, bad)).startsWith("the cluster may not work");
    assertThat(verdict(bad, State.OK, State.OK)).doesNotContain(WORKS).contains("its leader n1");
  }

  @Test
  void leaderMustBeReady() {
    isReady = false;
    assertThat(verdict(State.OK, State.OK, State.OK))
        .isEqualTo("the cluster may not work: its leader n1 is not ready");
  }

  @Test
  void leaderOutOfReachLeavesTheStateUnknown() {
    String unknown = "the cluster is in an unknown state: this tool cannot reach its leader n1";
    assertThat(verdict(node(N2, N1, State.OK))).isEqualTo(unknown);
    hidden.put(N1, "unknown host");
    assertThat(verdict(node(N2, N1, State.OK))).isEqualTo(unknown);
  }

  @Test
  void namesTheVotersThatAMajorityLacks() {
    assertThat(verdict(node(N1, null, State.OK)))
        .startsWith("no majority: n2 and n3 do not respond. Start one of them");
    assertThat(verdict()).startsWith("no node responds. Start 2 of the 3 voters");
    assertThat(verdict(node(N1, null, State.OK), node(N2, null, State.OK))).startsWith("no leader");
  }

  /** The leader keeps its role for an election timeout after its followers have died. */
  @Test
  void followersOutOfReachCountWhileTheLeaderIsConnected() {
    assertThat(verdict(node(N1, N1, State.OK))).startsWith(WORKS);
    Stream.of(N2, N3).forEach(id -> disconnected.add(new UnreachablePeer(id, "", Duration.ZERO)));
    assertThat(verdict(node(N1, N1, State.OK))).startsWith("no majority: n2 and n3");
  }
}
