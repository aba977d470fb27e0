package io.balsa.raft.tests.transports;

import static io.balsa.raft.tests.support.SingleThreadCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Member;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The connections of a learner grow with the voters, and not with the other learners. */
class LearnerConnectionsTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"));
  private final Map<String, List<String>> peers = new HashMap<>();

  private void start(String id) {
    ForwardingTransport transport =
        new ForwardingTransport(cluster.network.transport()) {
          @Override
          public void setPeers(Collection<Member> members) {
            peers.put(
                id, members.stream().map(m -> m.id().value()).filter(m -> !m.equals(id)).toList());
            super.setPeers(members);
          }
        };
    cluster.start(id, new Rows(), node -> node.transport(transport));
  }

  @Test
  void learnersConnectOnlyToVoters() {
    try (cluster) {
      List.of("n1", "a", "b", "c").forEach(this::start);
      cluster.makeLeader("n1");
      cluster.result(
          cluster
              .node("n1")
              .changeConfiguration(c ->
                  c.withLearner(member("a")).withLearner(member("b")).withLearner(member("c"))));
      cluster.settle();
      assertThat(peers.get("a")).containsExactly("n1");
      assertThat(peers.get("n1")).containsExactlyInAnyOrder("a", "b", "c");

      cluster.result(
          cluster
              .node("n1")
              .changeConfiguration(c -> c.withVoter(member("a")).withVoter(member("b"))));
      cluster.stop("n1");
      cluster.result(cluster.node("c").propose(Rows.command("row")));
      assertThat(peers.get("a")).containsExactlyInAnyOrder("n1", "b", "c");
      assertThat(peers.get("c")).containsExactlyInAnyOrder("n1", "a", "b");
    }
  }
}
