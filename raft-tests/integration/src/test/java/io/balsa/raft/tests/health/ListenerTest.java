package io.balsa.raft.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.LeaderTask;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.BreakingStorage;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Listeners of real nodes learn the leadership, the leader, the members and the health. */
class ListenerTest {
  private final Path dir = TestStorage.newDisk();

  /** Records the gained and lost terms, the lost ones as negative numbers. */
  private static class Recorder implements RaftListener {
    final List<Long> terms = new CopyOnWriteArrayList<>();
    volatile NodeId leader;
    volatile Configuration configuration;
    volatile NodeStatus.Health health;

    @Override
    public void leadershipGained(long term) {
      terms.add(term);
    }

    @Override
    public void leadershipLost(long term) {
      terms.add(-term);
    }

    @Override
    public void leaderChanged(NodeId next) {
      leader = next;
    }

    @Override
    public void configurationChanged(Configuration next) {
      configuration = next;
    }

    @Override
    public void healthChanged(NodeStatus.Health next) {
      health = next;
    }

    void awaitGained() {
      Await.until("the leadership is gained", () -> terms.size() == 1);
    }

    void awaitLost() {
      Await.until("the leadership is lost", () -> terms.size() > 1);
      assertThat(terms).startsWith(terms.get(0), -terms.get(0));
    }

    void awaitClosed() {
      Await.until(
          "the node is closed", () -> health != null && health.state() == NodeStatus.State.CLOSED);
      assertThat(terms).containsExactly(terms.get(0), -terms.get(0));
    }
  }

  private static Recorder listenTo(RaftNode<?> node) {
    Recorder recorder = new Recorder();
    node.addListener(recorder);
    return recorder;
  }

  @Test
  void learnsStateOfItsNode() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      RaftNode<?> leader = cluster.node(cluster.leader());
      Recorder ofLeader = listenTo(leader);
      Recorder ofFollower = listenTo(cluster.node(cluster.followers().get(0)));
      ofLeader.awaitGained();
      assertThat(ofLeader.terms).containsExactly(leader.status().term());
      Await.until("the follower reports its health", () -> ofFollower.health != null);
      assertThat(ofFollower.terms).isEmpty();
      assertThat(ofFollower.leader).isEqualTo(leader.status().id());
      String removed = cluster.followers().get(1);
      Await.result(leader.changeConfiguration(c -> c.without(removed)));
      for (Recorder each : List.of(ofLeader, ofFollower)) {
        Await.until(
            "the listener knows the new members",
            () -> leader.status().configuration().equals(each.configuration));
        assertThat(each.configuration.members()).hasSize(2);
      }
    }
  }

  @Test
  void reportsLossToNextLeader() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      RaftNode<?> node = cluster.node(cluster.leader());
      Recorder recorder = listenTo(node);
      recorder.awaitGained();
      Await.result(node.transferLeadership());
      recorder.awaitLost();
      Await.until(
          "the listener knows the next leader",
          () -> recorder.leader != null && !recorder.leader.equals(node.status().id()));
    }
  }

  @Test
  void reportsLossOfQuorum() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      Recorder recorder = listenTo(cluster.node(leader));
      recorder.awaitGained();
      cluster.followers().forEach(f -> cluster.network.cut(leader, f));
      recorder.awaitLost();
      Await.until("the listener knows no leader", () -> recorder.leader == null);
    }
  }

  @Test
  void reportsLossByFailedStorage() throws Exception {
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      AtomicBoolean broken = new AtomicBoolean();
      BreakingStorage storage = new BreakingStorage(FileStorage.open(dir.resolve("n1")), broken);
      RaftNode<?> node = cluster.start("n1", new Counter(), storage);
      Recorder recorder = listenTo(node);
      recorder.awaitGained();
      broken.set(true);
      node.propose(TestCluster.bytes(1));
      recorder.awaitLost();
      Await.until(
          "the listener knows the failure",
          () -> recorder.health.state() == NodeStatus.State.STORAGE_FAILED);
    }
  }

  @Test
  void reportsLossByFailedStateMachine() throws Exception {
    Counter failing =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            throw new IllegalStateException("simulated failure");
          }
        };
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      RaftNode<?> node = cluster.start("n1", failing);
      Recorder recorder = listenTo(node);
      recorder.awaitGained();
      node.propose(TestCluster.bytes(1));
      recorder.awaitLost();
      Await.until(
          "the listener knows the failure",
          () -> recorder.health.state() == NodeStatus.State.FAILED);
    }
  }

  @Test
  void learnsThatItsNodeIsClosed() throws Exception {
    Recorder recorder = new Recorder();
    closeAsLeader(recorder);
    recorder.awaitClosed();
  }

  @Test
  void listenerThatIsBusyDuringCloseLearnsTheEndAfterwards() throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    Recorder busy =
        new Recorder() {
          @Override
          public void leadershipGained(long term) {
            super.leadershipGained(term);
            released.join();
          }
        };
    try {
      closeAsLeader(busy);
      assertThat(busy.terms).hasSize(1);
    } finally {
      released.complete(null);
    }
    busy.awaitClosed();
  }

  private void closeAsLeader(Recorder recorder) throws Exception {
    RaftNode<?> node =
        RaftNode.builder("n1", new Counter())
            .members("n1=memory:1")
            .storage(FileStorage.open(dir.resolve("n1")))
            .transport(new MemoryNetwork().transport())
            .listener(recorder)
            .start();
    try (node) {
      recorder.awaitGained();
    }
  }

  @Test
  void blockedListenerDelaysOnlyItself() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    Recorder slow = new Recorder();
    RaftListener blocked =
        new RaftListener() {
          @Override
          public void leadershipGained(long term) {
            try {
              released.await();
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
            slow.leadershipGained(term);
          }

          @Override
          public void leadershipLost(long term) {
            slow.leadershipLost(term);
          }
        };
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      RaftNode<?> node = cluster.node(cluster.leader());
      node.addListener(blocked);
      Recorder other = listenTo(node);
      other.awaitGained();
      Await.until(
          "the status names the thread",
          () -> node.status().health().problem().contains("callbacks-"));
      Await.result(node.transferLeadership());
      other.awaitLost();
      assertThat(slow.terms).isEmpty();
      released.countDown();
      slow.awaitLost();
    } finally {
      released.countDown();
    }
  }

  @Test
  void leaderTaskMovesWithLeadership() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String first = cluster.leader();
      for (String id : List.of("n1", "n2", "n3")) {
        RaftNode<?> node = cluster.node(id);
        node.addListener(
            new LeaderTask(term -> {
              node.propose(TestCluster.bytes(1)).get();
              events.add(id);
              new CountDownLatch(1).await();
            }));
      }
      assertThat(events.poll(2, TimeUnit.MINUTES)).isEqualTo(first);
      cluster.stop(first);
      assertThat(events.poll(2, TimeUnit.MINUTES)).isNotNull().isNotEqualTo(first);
    }
  }
}
