package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Callers get their results soon after a change of the leader or of the members. */
class FailoverTest {
  private final Path dir = TestStorage.newDisk();

  /** The caller does not wait for its deadline. */
  @Test
  void aCommandForASilentLeaderEndsSoonAfterTheNextElection() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      RaftNode<?> follower = cluster.node(cluster.followers().get(0));
      for (String other : cluster.followers()) {
        cluster.network.cutOneWay(leader, other);
      }
      CompletableFuture<byte[]> response =
          follower.withTimeout(Duration.ofHours(1)).proposeAtMostOnce(TestCluster.bytes(1));
      assertThatThrownBy(() -> Await.result(response))
          .hasCauseInstanceOf(OutcomeUnknownException.class);
      assertThat(follower.status().leader()).isNotEqualTo(new NodeId(leader));
    }
  }

  @Test
  void aRemovedNodeSaysSoAndRefusesAtOnce() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      String removed = cluster.followers().get(0);
      Await.result(cluster.node(leader).changeConfiguration(c -> c.without(removed)));
      RaftNode<?> node = cluster.node(removed);
      Await.until(
          "the node knows", () -> node.status().health().state() == NodeStatus.State.REMOVED);
      Await.until("it has no leader", () -> node.status().leader() == null);
      assertThatThrownBy(() -> Await.result(node.proposeAtMostOnce(TestCluster.bytes(1))))
          .hasCauseInstanceOf(NotExecutedException.class)
          .hasMessageContaining("removed");
      assertThatThrownBy(() -> Await.result(node.read(machine -> 1)))
          .hasCauseInstanceOf(NotExecutedException.class);
    }
  }

  @Test
  void anAddressThatOthersCannotReachIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> RaftNode.builder("n1", new TestCluster.Counter()).members("n1=0.0.0.0:7000"))
        .withMessageContaining("0.0.0.0:7000");
  }

  /** A protobuf message with default values has no bytes. */
  @Test
  void anEmptyCommandIsACommand() throws Exception {
    TestCluster.Counter counter =
        new TestCluster.Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            return super.apply(context, command.length == 0 ? TestCluster.bytes(7) : command);
          }
        };
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      RaftNode<?> node = cluster.start("n1", counter);
      byte[] response = Await.result(node.proposeAtMostOnce(new byte[0]));
      assertThat(TestCluster.number(response)).isEqualTo(7);
      cluster.stop("n1");
      RaftNode<TestCluster.Counter> again =
          cluster.start(
              "n1",
              new TestCluster.Counter() {
                @Override
                public byte[] apply(CommandContext context, byte[] command) {
                  return super.apply(context, command.length == 0 ? TestCluster.bytes(7) : command);
                }
              });
      assertThat(Await.result(again.read(TestCluster.Counter::value))).isEqualTo(7);
    }
  }
}
