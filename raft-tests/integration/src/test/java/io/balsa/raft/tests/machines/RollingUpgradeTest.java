package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A new command that is proposed too early stops old replicas, and never makes states differ. */
class RollingUpgradeTest {
  /** Doubles the value; only version 2 of the counter knows it. */
  private static final byte[] DOUBLE = {2};

  private final Path dir = TestStorage.newDisk();

  private static final class VersionedCounter extends TestCluster.Counter {
    private final int version;

    VersionedCounter(int version) {
      this.version = version;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (command.length == Long.BYTES) {
        return super.apply(context, command);
      } else if (version < 2) {
        throw new UnknownCommandException("type " + command[0]);
      }
      return super.apply(context, ByteBuffer.allocate(Long.BYTES).putLong(value()).array());
    }
  }

  private static long propose(RaftNode<?> node, byte[] command) throws Exception {
    return TestCluster.number(Await.result(node.proposeAtMostOnce(command)));
  }

  @Test
  void oldNodesStopApplyingAndContinueAfterTheirUpgrade() throws Exception {
    try (TestCluster cluster = new TestCluster(dir, 3)) {
      for (String id : new String[] {"n1", "n2", "n3"}) {
        cluster.start(id, new VersionedCounter(1));
      }
      propose(cluster.node(cluster.leader()), TestCluster.bytes(5));
      if (cluster.leader().equals("n3")) {
        Await.result(cluster.node("n3").transferLeadership("n1"));
      }
      cluster.stop("n3");
      RaftNode<?> upgraded = cluster.start("n3", new VersionedCounter(2));
      Await.result(upgraded.ready());
      assertThatThrownBy(() -> propose(upgraded, DOUBLE))
          .as("the leader is an old node, which cannot tell the result")
          .hasCauseInstanceOf(OutcomeUnknownException.class);
      for (String id : new String[] {"n1", "n2"}) {
        RaftNode<?> old = cluster.node(id);
        Await.until(
            id + " reports it", () -> old.status().health().state() == NodeStatus.State.OUTDATED);
        assertThat(old.status().health().problem()).contains("type 2");
        assertThatThrownBy(() -> Await.result(old.read(machine -> 1)))
            .hasCauseInstanceOf(NotExecutedException.class);
        assertThatThrownBy(() -> Await.result(old.snapshot()))
            .hasCauseInstanceOf(NotExecutedException.class);
      }
      Await.until(
          "the upgraded node leads",
          () -> upgraded.status().id().equals(upgraded.status().leader()));
      assertThat(propose(upgraded, TestCluster.bytes(0))).isEqualTo(10);
      assertThat(propose(cluster.node("n1"), TestCluster.bytes(1))).isEqualTo(11);
      for (String id : new String[] {"n1", "n2"}) {
        cluster.stop(id);
        VersionedCounter counter = new VersionedCounter(2);
        RaftNode<TestCluster.Counter> node = cluster.start(id, counter);
        assertThat(Await.result(node.read(TestCluster.Counter::value))).isEqualTo(11);
        assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.OK);
      }
    }
  }

  private static void upgrade(TestCluster cluster, String id, int version) throws Exception {
    cluster.stop(id);
    Await.result(cluster.start(id, new VersionedCounter(version), version).ready());
  }

  private static void awaitVersion(TestCluster cluster, int version, String... ids) {
    for (String id : ids) {
      Await.until(id + " uses version " + version, () -> cluster.node(id).version() == version);
    }
  }

  private static TestCluster cluster(Path dir, int version) throws Exception {
    TestCluster cluster = new TestCluster(dir, 3);
    for (String id : new String[] {"n1", "n2", "n3"}) {
      cluster.start(id, new VersionedCounter(version), version);
    }
    return cluster;
  }

  @Test
  void activatesVersionOnceAllMembersHaveIt() throws Exception {
    try (TestCluster cluster = cluster(dir, 1)) {
      propose(cluster.node(cluster.leader()), TestCluster.bytes(5));
      upgrade(cluster, "n1", 2);
      upgrade(cluster, "n2", 2);
      propose(cluster.node("n1"), TestCluster.bytes(1));
      assertThat(cluster.node("n1").version()).isEqualTo(1);
      assertThatThrownBy(() -> cluster.node("n1").requireVersion(2).join())
          .hasCauseInstanceOf(NotExecutedException.class);
      upgrade(cluster, "n3", 2);
      awaitVersion(cluster, 2, "n1", "n2", "n3");
      cluster.node("n1").requireVersion(2).join();
      assertThat(propose(cluster.node("n1"), DOUBLE)).isEqualTo(12);

      cluster.stop("n2");
      RaftNode<?> downgraded = cluster.start("n2", new VersionedCounter(1), 1);
      Await.until(
          "n2 needs a newer version",
          () -> downgraded.status().health().state() == NodeStatus.State.OUTDATED);
      assertThatThrownBy(() -> Await.result(downgraded.read(machine -> 1)))
          .hasCauseInstanceOf(NotExecutedException.class);
      assertThat(failureOf(downgraded.ready())).contains("version");
      Await.until(
          "n1 must not stop",
          () -> cluster.node("n1").status().safeToStop().reason().contains("n2 is outdated"));
      Await.until(
          "there is no way back",
          () -> failureOf(cluster.node("n1").activateVersion(1)).contains("active already"));
      upgrade(cluster, "n2", 2);
      int read = Await.result(cluster.node("n2").read(machine -> 1));
      assertThat(read).isEqualTo(1);
    }
  }

  @Test
  void newClusterUsesItsVersionOnceItIsReady() throws Exception {
    try (TestCluster cluster = cluster(dir, 7)) {
      Await.result(cluster.node("n2").ready());
      awaitVersion(cluster, 7, "n1", "n2", "n3");
    }
  }

  /** Returns the reason why a request was not executed, or an empty text. */
  private static String failureOf(CompletableFuture<?> request) {
    try {
      request.join();
      return "";
    } catch (CompletionException e) {
      assertThat(e.getCause()).isInstanceOf(NotExecutedException.class);
      return e.getCause().getMessage();
    }
  }

  @Test
  void operatorHoldsVersionAndActivatesItWithoutMissingMember() throws Exception {
    try (TestCluster cluster = cluster(dir, 1)) {
      cluster.leader();
      Await.until(
          "the version is held", () -> failureOf(cluster.node("n1").holdVersion()).isEmpty());
      for (String id : new String[] {"n1", "n2", "n3"}) {
        upgrade(cluster, id, 2);
      }
      Await.until(
          "the leader knows all versions",
          () -> cluster.node(cluster.leader()).events().toString().contains("has prevented"));
      Await.until(
          "the hold stays",
          () -> failureOf(cluster.node("n1").activateVersion(1)).contains("active at once"));
      upgrade(cluster, "n3", 1); // possible as long as the version is held
      assertThat(propose(cluster.node("n3"), TestCluster.bytes(1))).isEqualTo(1);
      Await.until(
          "the leader refuses because of n3",
          () -> failureOf(cluster.node("n1").activateVersion(2)).contains("n3 has version 1"));
      cluster.stop("n3");
      String leader = cluster.leader();
      assertThat(cluster.node(leader).version()).isEqualTo(1);
      Await.until(
          "version 1 stays while n3 is missing",
          () -> failureOf(cluster.node("n1").activateVersion(1)).isEmpty());
      Await.until("it is held again", () -> failureOf(cluster.node("n1").holdVersion()).isEmpty());
      Await.result(cluster.node("n1").changeConfiguration(c -> c.without("n3")));
      Await.until("it activates", () -> failureOf(cluster.node("n1").activateVersion(2)).isEmpty());
      awaitVersion(cluster, 2, "n1", "n2");
    }
  }

  /** A counter that applies nothing until it may, like one with a long log. */
  private static final class DelayedCounter extends TestCluster.Counter {
    private final CountDownLatch begin;

    DelayedCounter(CountDownLatch begin) {
      this.begin = begin;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      try {
        begin.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return super.apply(context, command);
    }
  }

  @Test
  void leaderAppliesItsLogBeforeItActivatesVersion() throws Exception {
    CountDownLatch begin = new CountDownLatch(1);
    try (TestCluster cluster = cluster(dir, 1)) {
      propose(cluster.node(cluster.leader()), TestCluster.bytes(5));
      Await.until(
          "the version is held", () -> failureOf(cluster.node("n1").holdVersion()).isEmpty());
      cluster.stopAll();
      for (String id : new String[] {"n1", "n2", "n3"}) {
        cluster.start(id, new DelayedCounter(begin), 2);
      }
      Await.until(
          "the leader knows all versions",
          () -> failureOf(cluster.node("n1").activateVersion(3)).contains("has version 2"));
      begin.countDown();
      assertThat(propose(cluster.node("n1"), TestCluster.bytes(1))).isEqualTo(6);
      assertThat(cluster.node("n1").version()).isEqualTo(1);
    } finally {
      begin.countDown();
    }
  }
}
