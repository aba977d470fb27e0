package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StorageException;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Snapshots and membership changes, with real threads. */
class LongLivesTest {
  private final Path dir = TestStorage.newDisk();

  private static long snapshot(RaftNode<?> node) throws Exception {
    return Await.result(node.snapshot());
  }

  private static boolean isVoter(RaftNode<?> at, String id) {
    NodeStatus status = at.status();
    return status.configuration().isSimple() && status.configuration().isVoter(new NodeId(id));
  }

  private static void awaitValue(TestCluster cluster, String id, long value) {
    Await.until(id + " has " + value, () -> cluster.counters.get(id).seen() == value);
  }

  @Test
  void startsFromSnapshotAndLog() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.leader();
      cluster.add("n1", 1);
      awaitValue(cluster, "n3", 1);
      long index = snapshot(cluster.node("n3"));
      cluster.add("n1", 2);
      awaitValue(cluster, "n3", 3);
      cluster.stop("n3");
      RaftNode<?> again = cluster.start("n3");
      awaitValue(cluster, "n3", 3);
      assertThat(again.status().snapshotIndex()).isEqualTo(index);
    }
  }

  private void corruptSnapshotOf(String id) throws IOException {
    try (Stream<Path> files = Files.walk(dir.resolve(id))) {
      Path file = files.filter(f -> f.toString().endsWith(".snap")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - 40] ^= 1; // in the last block
      Files.write(file, bytes);
    }
  }

  /** Brings the value to 31. Only snapshots contain the entries that n3 needs. */
  private static void compactLogsWithoutThirdNode(TestCluster cluster) throws Exception {
    cluster.leader();
    cluster.add("n1", 1);
    cluster.stop("n3");
    for (int round = 0; round < 3; round++) {
      cluster.add("n1", 10);
      for (String id : List.of("n1", "n2")) {
        awaitValue(cluster, id, 11 + 10L * round);
        snapshot(cluster.node(id));
      }
    }
  }

  /** Else it would send a corrupt snapshot to followers that must refuse it. */
  @Test
  void sn10_replacesCorruptSnapshot() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      compactLogsWithoutThirdNode(cluster);
      corruptSnapshotOf("n1");
      corruptSnapshotOf("n2");
      RaftNode<?> late = cluster.start("n3");
      awaitValue(cluster, "n3", 31);
      assertThat(late.status().snapshotIndex()).isGreaterThan(1);
    }
  }

  @Test
  void sn01_laggingFollowerCatchesUpFromSnapshot() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      compactLogsWithoutThirdNode(cluster);
      RaftNode<?> late = cluster.start("n3");
      awaitValue(cluster, "n3", 31);
      assertThat(late.status().snapshotIndex()).isGreaterThan(1);
      assertThat(cluster.add("n3", 1)).isEqualTo(32);
    }
  }

  /** Writes a snapshot with commands only when the test allows it. */
  private static final class Slow extends TestCluster.Counter {
    private final CountDownLatch captured = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    @Override
    public SnapshotWriter snapshot() {
      SnapshotWriter image = super.snapshot();
      if (value() == 0) {
        return image;
      }
      captured.countDown();
      return out -> {
        try {
          released.await();
        } catch (InterruptedException e) {
          throw new InterruptedIOException("snapshot aborted");
        }
        image.writeTo(out);
      };
    }
  }

  @Test
  void sn09_requestDuringSnapshotGetsNextOne() throws Exception {
    TestCluster cluster = new TestCluster(dir, 1);
    try (cluster) {
      Slow slow = new Slow();
      RaftNode<?> node = cluster.start("n1", slow);
      cluster.add("n1", 1);
      CompletableFuture<Long> first = node.snapshot();
      assertThat(slow.captured.await(2, TimeUnit.MINUTES)).isTrue();
      cluster.add("n1", 1);
      CompletableFuture<Long> second = node.snapshot();
      slow.released.countDown();
      assertThat(Await.result(second)).isGreaterThan(Await.result(first));
    }
  }

  /** A counter that cannot restore a snapshot. */
  private static final class Stubborn extends TestCluster.Counter {
    @Override
    public void restore(InputStream snapshot) throws IOException {
      throw new IOException("not readable here");
    }
  }

  @Test
  void sn11_failedRestoreFailsNode() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.leader();
      cluster.add("n3", 1);
      awaitValue(cluster, "n3", 1); // a follower has the result before it applies the entry
      snapshot(cluster.node("n3"));
      cluster.stop("n3");
      RaftNode<?> broken = cluster.start("n3", new Stubborn());
      Await.until(
          "n3 has failed", () -> broken.status().health().state() == NodeStatus.State.FAILED);
      assertThat(broken.status().health().problem()).contains("not readable here");
      assertThatThrownBy(() -> Await.result(broken.read(machine -> 1)))
          .hasCauseInstanceOf(ClosedException.class);
      assertThat(cluster.add("n1", 1)).isEqualTo(2);
    }
  }

  /** Persists its state itself, like a database. */
  private static final class Kept extends TestCluster.Counter {
    private final long upTo;
    private final List<Long> given = new ArrayList<>();

    Kept(long upTo) {
      this.upTo = upTo;
    }

    @Override
    public long appliedIndex() {
      return upTo;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      given.add(context.index());
      return super.apply(context, command);
    }
  }

  @Test
  void doesNotReapplyCommandsOfPersistedState() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      cluster.leader();
      for (int i = 0; i < 5; i++) {
        cluster.add("n1", 1);
      }
      long index = snapshot(cluster.node("n1"));
      cluster.stop("n1");
      Kept kept = new Kept(index);
      cluster.start("n1", kept);
      assertThat(cluster.add("n1", 1)).isEqualTo(1);
      assertThat(kept.given).singleElement().satisfies(i -> assertThat(i).isGreaterThan(index));
    }
  }

  @Test
  void refusesStateAheadOfLog() {
    TestCluster cluster = new TestCluster(dir, 1);
    try (cluster) {
      assertThatThrownBy(() -> cluster.start("n1", new Kept(7)))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("has applied index 7, but the log ends at 0");
    }
  }

  @Test
  void changesMembersUnderLoad() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.leader();
      cluster.add("n1", 1);
      RaftNode<?> fresh = cluster.join("n4");
      assertThat(fresh.status().health().state()).isEqualTo(NodeStatus.State.WAITING);
      Await.result(
          cluster.node("n2").changeConfiguration(c -> c.withVoter("n4=memory:4").without("n3")));
      awaitValue(cluster, "n4", 1);
      Await.until("n2 reports it", () -> isVoter(cluster.node("n2"), "n4"));
      assertThat(isVoter(cluster.node("n2"), "n3")).isFalse();
      assertThat(cluster.add("n4", 1)).isEqualTo(2);
      cluster.stop("n3");
      assertThat(cluster.add("n4", 1)).isEqualTo(3);
    }
  }

  @Test
  void mb37_abandonsUnreachableNewVoterWithReason() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.leader();
      assertThatThrownBy(() ->
              Await.result(cluster.node("n1").changeConfiguration(c -> c.withVoter("n9=memory:9"))))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(NotExecutedException.class)
          .hasMessageContaining("n9 made no progress");
      Await.until("n1 reports it", () -> !isVoter(cluster.node("n1"), "n9"));
      assertThat(cluster.node("n1").status().configuration().voters()).hasSize(3);
      assertThat(cluster.add("n1", 1)).isEqualTo(1);
    }
  }

  @Test
  void tr14_anyNodeTransfersLeadership() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      cluster.add("n1", 1);
      String next = cluster.followers().get(0);
      Await.result(cluster.node(next).transferLeadership(next));
      Await.until(next + " leads", () -> cluster.node(next).status().role() == Role.LEADER);
      assertThat(cluster.add(leader, 1)).isEqualTo(2);
    }
  }

  @Test
  void cm15_readmitsNodeWithLostDirectory() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String victim = cluster.followers().get(0);
      cluster.add(victim, 1);
      cluster.stop(victim);
      delete(dir.resolve(victim));
      cluster.start(victim);
      String leader = cluster.leader();
      awaitValue(cluster, victim, 1);
      Await.until(victim + " votes again", () -> isVoter(cluster.node(leader), victim));
      assertThat(cluster.add(victim, 1)).isEqualTo(2);
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  /**
   * Together, the old copy and the node that was down could elect a leader without the commands.
   */
  @Test
  void st25_refusesOldCopyOfDirectory() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      String victim = cluster.followers().get(0);
      String late = cluster.followers().get(1);
      cluster.add(leader, 1);
      cluster.stop(victim);
      copy(dir.resolve(victim), dir.resolve("backup"));
      cluster.start(victim);
      awaitValue(cluster, victim, 1);
      cluster.stop(late);
      cluster.add(leader, 1);
      cluster.stop(victim);
      delete(dir.resolve(victim));
      copy(dir.resolve("backup"), dir.resolve(victim));
      RaftNode<?> restored = cluster.start(victim);
      cluster.start(late);
      Await.until(
          "the old copy is refused",
          () -> restored.status().health().problem().contains("is an old copy"));
      assertThat(cluster.read(late)).isEqualTo(2);
      cluster.stop(victim);
      delete(dir.resolve(victim));
      cluster.start(victim);
      awaitValue(cluster, victim, 2);
    }
  }

  @Test
  void cm17_bootstrapNeedsAllMembers() throws Exception {
    TestCluster cluster = new TestCluster(dir, 3);
    try (cluster) {
      cluster.start("n1");
      RaftNode<?> second = cluster.start("n2");
      Await.until(
          "n2 waits for n3 alone", () -> second.status().health().problem().contains("[n3]"));
      assertThat(second.status().lastIndex()).isZero();
      cluster.start("n3");
      cluster.leader();
      assertThat(cluster.add("n2", 1)).isEqualTo(1);
    }
  }
}
