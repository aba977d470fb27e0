package io.balsa.raft.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.BreakingStorage;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The events and metrics of the nodes explain a problem of the cluster. */
class NodeEventsTest {
  private final Path dir = TestStorage.newDisk();

  private static boolean has(RaftNode<?> node, Kind kind, String text) {
    return node.events().stream().anyMatch(e -> e.kind() == kind && e.text().contains(text));
  }

  private static void awaitEvent(RaftNode<?> node, Kind kind, String text) {
    Await.until("event " + kind + " with: " + text, () -> has(node, kind, text));
  }

  private static void awaitReadyFollowers(TestCluster cluster) {
    Await.until(
        "all nodes know the leader",
        () -> cluster.followers().stream().allMatch(id -> cluster.node(id).status().ready().ok()));
  }

  /** The follower campaigns in vain, because the other nodes hear the leader. */
  @Test
  void explainsOneWayLink() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      String cutOff = cluster.followers().get(0);
      String other = cluster.followers().get(1);
      awaitReadyFollowers(cluster);
      cluster.network.cutOneWay(leader, cutOff);
      awaitEvent(cluster.node(cutOff), Kind.ROLE, "heard no leader for an election timeout");
      awaitEvent(cluster.node(cutOff), Kind.LEADER, "lost the leader, node " + leader);
      awaitEvent(
          cluster.node(other),
          Kind.VOTE,
          "refused to vote for node " + cutOff + ": this node has a");
      awaitEvent(
          cluster.node(leader),
          Kind.CONNECTION,
          "node " + cutOff + " has not responded for an election timeout");
      cluster.network.heal();
      awaitEvent(cluster.node(leader), Kind.CONNECTION, "node " + cutOff + " responds again");
      awaitEvent(cluster.node(cutOff), Kind.LEADER, "the leader is node ");
    }
  }

  @Test
  void explainsChangeOfLeader() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String former = cluster.leader();
      List<String> rest = cluster.followers();
      awaitReadyFollowers(cluster);
      rest.forEach(id -> cluster.network.cut(former, id));
      RaftNode<?> next = cluster.node(cluster.leaderAmong(rest.toArray(String[]::new)));
      awaitEvent(next, Kind.CONNECTION, "lost a connection to node " + former);
      awaitEvent(next, Kind.ROLE, "lost the connection to the leader, " + former);
      awaitEvent(next, Kind.ROLE, "became leader in term");
      awaitEvent(cluster.node(former), Kind.ROLE, "no quorum responded for an election timeout");
      NodeEvent elected =
          next.events().stream()
              .filter(e -> e.text().startsWith("became leader"))
              .reduce((first, second) -> second)
              .orElseThrow();
      assertThat(elected.text()).contains("in term " + elected.term() + ":");
      assertThat(next.metrics().leaderChanges().connection()).isEqualTo(1);
    }
  }

  @Test
  void countsChangesOfLeaderByReason() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String first = cluster.leader();
      assertThat(cluster.node(first).metrics().leaderChanges().start()).isEqualTo(1);
      List<String> rest = cluster.followers();
      awaitReadyFollowers(cluster);
      rest.forEach(id -> cluster.network.cutOneWay(first, id));
      String second = cluster.leaderAmong(rest.toArray(String[]::new));
      assertThat(cluster.node(second).metrics().leaderChanges().silence()).isEqualTo(1);
      cluster.network.heal();
      Await.until(
          "the leader can be stopped", () -> cluster.node(second).status().safeToStop().ok());
      cluster.stop(second);
      assertThat(cluster.node(cluster.leader()).metrics().leaderChanges().transfer()).isEqualTo(1);
    }
  }

  @Test
  void explainsFailedDisk() throws Exception {
    AtomicBoolean broken = new AtomicBoolean();
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      RaftNode<?> node =
          cluster.start(
              "n1",
              new TestCluster.Counter(),
              new BreakingStorage(TestStorage.open(dir.resolve("n1"), 1 << 20), broken));
      cluster.add("n1", 1);
      broken.set(true);
      node.proposeAtMostOnce(TestCluster.bytes(1));
      awaitEvent(node, Kind.STORAGE, "the storage failed");
      broken.set(false);
      awaitEvent(node, Kind.STORAGE, "the storage is open again");
      assertThat(node.metrics().storageFailures()).isEqualTo(1);
    }
  }

  /** A service may close its node by mistake, and continue to run. */
  @Test
  void explainsEndOfClosedNode() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      RaftNode<?> node = cluster.node("n1");
      node.close();
      assertThat(has(node, Kind.NODE, "the application has closed this node")).isTrue();
    }
  }

  @Test
  void explainsRequestsWithoutResult() throws Exception {
    try (TestCluster cluster = new TestCluster(dir, 3)) {
      RaftNode<?> alone = cluster.start("n1");
      alone.withTimeout(Duration.ofMillis(1)).proposeAtMostOnce(TestCluster.bytes(1));
      awaitEvent(
          alone,
          Kind.NO_RESULT,
          "a request had no result within the timeout: this node knows no leader");
      assertThat(alone.metrics().slowRequests()).isEqualTo(1);
    }
  }

  @Test
  void measuresEachKindOfRequest() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      RaftNode<?> leader = cluster.node(cluster.leader());
      RaftNode<?> follower = cluster.node(cluster.followers().get(0));
      for (int i = 0; i < 10; i++) {
        Await.result(leader.proposeAtMostOnce(TestCluster.bytes(1)));
      }
      Await.result(follower.proposeAtMostOnce(TestCluster.bytes(1)));
      Await.result(follower.read(machine -> 1));
      Await.result(follower.snapshot());

      NodeMetrics ofLeader = leader.metrics();
      assertThat(ofLeader.commit().count()).isEqualTo(10);
      assertThat(ofLeader.apply().count()).isGreaterThanOrEqualTo(11);
      assertThat(ofLeader.queue().count()).isGreaterThanOrEqualTo(11);
      assertThat(ofLeader.replication().count()).isGreaterThanOrEqualTo(11);
      assertThat(ofLeader.fsync().count()).isPositive();
      assertThat(ofLeader.elections()).isPositive();
      NodeMetrics ofFollower = follower.metrics();
      assertThat(ofFollower.commit().count()).isEqualTo(1);
      assertThat(ofFollower.read().count()).isEqualTo(1);
      assertThat(ofFollower.snapshot().count()).as("with the first one").isEqualTo(2);
    }
  }
}
