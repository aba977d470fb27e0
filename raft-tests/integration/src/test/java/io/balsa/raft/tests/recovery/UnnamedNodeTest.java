package io.balsa.raft.tests.recovery;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static io.balsa.raft.tests.support.SingleThreadCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A node with a member list restarts, and none of its stored configurations names it. Either it was
 * still catching up, and must join, or it was removed, and must stay out.
 */
class UnnamedNodeTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @BeforeEach
  void start() {
    THREE.forEach(this::restart);
    cluster.makeLeader("n1");
    increment();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftNode<Counter> restart(String id) {
    return cluster.start(id, new Counter(), node -> node.retainedLog(0));
  }

  private void increment() {
    cluster.result(cluster.node("n1").propose(TestCluster.bytes(1)));
  }

  private void compact() {
    cluster.result(cluster.node("n1").snapshot());
    increment();
    cluster.result(cluster.node("n1").snapshot());
  }

  private void add(String id) {
    cluster.result(cluster.node("n1").changeConfiguration(c -> c.withVoter(member(id))));
  }

  @Test
  void nodeWithOnlyTheSnapshotOfTheFormerClusterJoinsTheRecoveredOne() throws IOException {
    compact();
    cluster.close();
    cluster.loseDirectory("n2");
    UUID recovered = new UUID(1, 1);
    StoppedDirectory.recoverAndKeepLog(cluster.directory("n1"), "n1:1", recovered);
    cluster.result(restart("n1").ready());

    RaftNode<Counter> first = restart("n2");
    cluster.node("n1").changeConfiguration(c -> c.withVoter(member("n2")));
    cluster.runUntil(() -> first.status().snapshotIndex() > 0);
    cluster.stop("n2");
    assertThat(first.status().configuration().clusterId()).isNotNull().isNotEqualTo(recovered);
    cluster.runFor(Duration.ofMinutes(1));

    RaftNode<Counter> second = restart("n2");
    add("n2");
    assertThat(cluster.result(second.read(Counter::value))).isEqualTo(2);
  }

  /**
   * The node is behind, and learns of its removal from a snapshot, which replaces its whole log.
   */
  private NodeStatus removeThirdNode() {
    cluster.stop("n3");
    cluster.result(cluster.node("n1").changeConfiguration(c -> c.without("n3")));
    compact();
    RaftNode<Counter> third = restart("n3");
    cluster.settle();
    NodeStatus removed = third.status();
    assertThat(removed.snapshotIndex()).isGreaterThan(removed.configurationIndex());
    return removed;
  }

  /** In the state WAITING, the Spring starter would add the node again. */
  private void assertStillOut(NodeStatus before) {
    cluster.settle();
    NodeStatus now = cluster.node("n3").status();
    assertThat(now.health().state()).isEqualTo(NodeStatus.State.REMOVED);
    assertThat(now.configuration()).isEqualTo(before.configuration());
    assertThat(now.lastIndex()).isEqualTo(before.lastIndex());
  }

  /** Such a node cannot be told from a removed one, so its status must offer both ways out. */
  @Test
  void nodeThatStoppedWhileJoiningCanBeAddedAgain() {
    compact();
    cluster.list(List.of("n1", "n2", "n3", "n4"));
    RaftNode<Counter> first = restart("n4");
    cluster.node("n1").changeConfiguration(c -> c.withVoter(member("n4")));
    cluster.runUntil(() -> first.status().snapshotIndex() > 0);
    cluster.stop("n4");
    cluster.runFor(Duration.ofMinutes(1));

    RaftNode<Counter> second = restart("n4");
    cluster.settle();
    assertThat(cluster.health("n4").state()).isEqualTo(NodeStatus.State.REMOVED);
    assertThat(cluster.health("n4").problem()).contains("joined", "balsa members add");
    add("n4");
    cluster.settle();
    assertThat(cluster.result(second.read(Counter::value))).isEqualTo(2);
  }

  @Test
  void removedNodeStaysOut() {
    NodeStatus removed = removeThirdNode();
    restart("n3");
    assertStillOut(removed);
  }

  @Test
  void removedNodeBootstrapsNoClusterWithEmptyNodes() {
    NodeStatus removed = removeThirdNode();
    cluster.loseDirectory("n1");
    cluster.loseDirectory("n2");
    THREE.forEach(this::restart);
    assertStillOut(removed);
    assertThat(cluster.node("n1").status().lastIndex()).isZero();
  }

  @Test
  void removedNodeEntersNoOtherCluster() {
    NodeStatus removed = removeThirdNode();
    cluster.close();
    cluster.loseDirectory("n1");
    cluster.result(cluster.start("n1", new Counter(), node -> node.members(member("n1"))).ready());
    restart("n3");
    assertThatThrownBy(() -> add("n3")).isInstanceOf(RaftException.class);
    assertStillOut(removed);
  }
}
