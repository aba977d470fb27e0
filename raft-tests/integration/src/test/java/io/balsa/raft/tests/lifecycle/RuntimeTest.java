package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.GatedStorage;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import io.balsa.raft.tests.support.WithLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Real nodes with real threads, as their users see them. */
class RuntimeTest {
  private final Path dir = TestStorage.newDisk();

  @Test
  void everyNodeServesProposalsAndReads() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      long expected = 0;
      for (String id : List.of("n1", "n2", "n3", "n1", "n2", "n3")) {
        expected += 7;
        assertThat(cluster.add(id, 7)).isEqualTo(expected);
        for (String reader : List.of("n1", "n2", "n3")) {
          assertThat(cluster.read(reader)).as("read on %s", reader).isEqualTo(expected);
        }
      }
    }
  }

  @Test
  void becomesReadyWhenOthersStart() throws Exception {
    TestCluster cluster = new TestCluster(dir, 3);
    try (cluster) {
      CompletableFuture<Void> first = cluster.start("n1").ready();
      cluster.start("n2");
      assertThat(first).isNotDone();
      CompletableFuture<Void> last = cluster.start("n3").ready();
      Await.result(first);
      Await.result(last);
      assertThat(cluster.add("n1", 1)).isEqualTo(1);
    }
  }

  @Test
  void closingFailsReadyFuture() throws Exception {
    TestCluster cluster = new TestCluster(dir, 3);
    try (cluster) {
      CompletableFuture<Void> ready = cluster.start("n1").ready();
      cluster.stop("n1");
      assertThatThrownBy(() -> Await.result(ready)).hasCauseInstanceOf(ClosedException.class);
    }
  }

  @Test
  void el19_singleNodeLeadsAlone() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      assertThat(cluster.add("n1", 1)).isEqualTo(1);
      assertThat(cluster.read("n1")).isEqualTo(1);
      cluster.stop("n1");
      cluster.start("n1");
      assertThat(cluster.read("n1")).isEqualTo(1);
    }
  }

  @Test
  void el31_failoverLosesNoAcknowledgedCommand() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      assertThat(cluster.add("n1", 5)).isEqualTo(5);
      long term = cluster.node(cluster.leader()).status().term();
      cluster.stop(cluster.leader());
      String next = cluster.leader();
      assertThat(cluster.node(next).status().term()).isGreaterThan(term);
      assertThat(cluster.add(next, 5)).isEqualTo(10);
    }
  }

  @Test
  void st01_restartedClusterKeepsState() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      for (int i = 0; i < 100; i++) {
        cluster.add("n" + (1 + i % 3), 1);
      }
    }
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      assertThat(cluster.read("n2")).isEqualTo(100);
      assertThat(cluster.add("n3", 1)).isEqualTo(101);
    }
  }

  @Test
  void re19_laggingFollowerCatchesUpFromLeadersDisk() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.leader();
      cluster.stop("n3");
      for (int i = 0; i < 200; i++) {
        cluster.add("n1", 1);
      }
    }
    try (TestCluster cluster =
        TestCluster.started(dir, 3)) { // caches are empty, so entries are read from disk
      Await.until("n3 is equal", () -> cluster.counters.get("n3").seen() == 200);
    }
  }

  /** A follower applies recent entries from memory, and earlier ones from its disk. */
  @Test
  void st19_followerWithSlowDiskAppliesCommittedEntries() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.leader(); // the cluster is bootstrapped now
      cluster.stop("n2"); // so that nothing is committed before n3 has written it
      for (int i = 0; i < 5; i++) {
        cluster.add("n1", 1);
      }
      Await.until("n3 has the entries", () -> cluster.counters.get("n3").seen() == 5);
      cluster.start("n2");
      cluster.stop("n3");
      for (int i = 0; i < 50; i++) {
        cluster.add("n1", 1);
      }
      GatedStorage slow = new GatedStorage(FileStorage.open(dir.resolve("n3")));
      cluster.start("n3", new TestCluster.Counter(), slow);
      Await.until(
          "n3 knows the commit index", () -> cluster.node("n3").status().commitIndex() > 55);
      slow.allowReads();
      Await.until("n3 is equal or fails", () -> hasAllOrFails(cluster, "n3", 55));
      assertThat(cluster.node("n3").status().health().problem()).isEmpty();
      slow.allowWrites();
      assertThat(cluster.add("n3", 1)).isEqualTo(56);
    }
  }

  private static boolean hasAllOrFails(TestCluster cluster, String id, long value) {
    return cluster.counters.get(id).seen() == value
        || cluster.node(id).status().health().state() != NodeStatus.State.OK;
  }

  @Test
  void cl04_leaderWithoutQuorumReportsUnknownOutcome() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      cluster.add(leader, 1);
      cluster.followers().forEach(f -> cluster.network.cut(leader, f));
      CompletableFuture<byte[]> lost = cluster.node(leader).propose(TestCluster.bytes(1));
      assertThatThrownBy(() -> Await.result(lost))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(OutcomeUnknownException.class);
    }
  }

  @Test
  void ri05_replacedLeaderServesNoRead() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String old = cluster.leader();
      cluster.add(old, 1);
      List<String> others = cluster.followers();
      others.forEach(f -> cluster.network.cut(old, f));
      CompletableFuture<Long> read = cluster.node(old).read(Counter::value);
      String next = cluster.leaderAmong(others.toArray(new String[0]));
      assertThat(cluster.add(next, 1)).isEqualTo(2);
      assertThat(read).isNotDone();
      cluster.network.heal();
      assertThat(Await.result(read)).isEqualTo(2); // the new leader must confirm the read again
    }
  }

  @Test
  void rd08_readWithoutLeaderFails() throws Exception {
    TestCluster cluster = new TestCluster(dir, 3);
    try (cluster) {
      RaftNode<Counter> alone = cluster.start("n1");
      CompletableFuture<Long> read = alone.read(Counter::value);
      CompletableFuture<byte[]> proposal = alone.propose(TestCluster.bytes(1));
      assertThatThrownBy(() -> Await.result(read))
          .hasCauseInstanceOf(NotExecutedException.class)
          .hasMessageContaining("found no leader")
          .hasMessageContaining("[n2, n3]");
      assertThatThrownBy(() -> Await.result(proposal))
          .hasCauseInstanceOf(NotExecutedException.class);
    }
  }

  @Test
  void rt01_exceptionOfStateMachineFailsOnlyItsNode() throws Exception {
    TestCluster cluster = new TestCluster(dir, 3);
    try (cluster) {
      cluster.start("n1");
      cluster.start("n2");
      cluster.start("n3", new ThrowingCounter(13));
      if (cluster.leader().equals("n3")) {
        Await.result(cluster.node("n3").transferLeadership());
        cluster.leaderAmong("n1", "n2");
      }
      cluster.add("n1", 1);
      cluster.add("n1", 13);
      RaftNode<?> broken = cluster.node("n3");
      Await.until(
          "n3 has failed", () -> broken.status().health().state() == NodeStatus.State.FAILED);
      assertThat(broken.status().health().problem())
          .contains("threw an exception at index")
          .contains("thirteen");
      assertThatThrownBy(() -> Await.result(broken.propose(TestCluster.bytes(1))))
          .hasCauseInstanceOf(ClosedException.class)
          .hasMessageContaining("thirteen");
      assertThatThrownBy(() -> Await.result(broken.read(machine -> 1)))
          .hasCauseInstanceOf(ClosedException.class);
      assertThat(cluster.add("n1", 1)).isEqualTo(15);
      assertThat(cluster.add("n2", 1)).isEqualTo(16);
    }
  }

  private static final class ThrowingCounter extends Counter {
    private final long unlucky;

    private ThrowingCounter(long unlucky) {
      this.unlucky = unlucky;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (TestCluster.number(command) == unlucky) {
        throw new AssertionError("thirteen");
      }
      return super.apply(context, command);
    }
  }

  @Test
  void rt01_proposalThatThrowsOnLeaderHasUnknownOutcome() throws Exception {
    TestCluster cluster = new TestCluster(dir, 1);
    try (cluster) {
      RaftNode<?> node = cluster.start("n1", new ThrowingCounter(13));
      cluster.add("n1", 1);
      assertThatThrownBy(() -> Await.result(node.propose(TestCluster.bytes(13))))
          .hasCauseInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("threw an exception at index");
    }
  }

  @Test
  void rt02_blockedStateMachineKeepsLeadership() throws Exception {
    CountDownLatch go = new CountDownLatch(1);
    TestCluster cluster = new TestCluster(dir, 3);
    try (cluster) {
      for (String id : List.of("n1", "n2", "n3")) {
        cluster.start(id, new BlockingCounter(go));
      }
      String leader = cluster.leader();
      long term = cluster.node(leader).status().term();
      CompletableFuture<byte[]> blocked = cluster.node(leader).propose(TestCluster.bytes(1));
      FastEnvironment.await(4 * TestCluster.ELECTION_TIMEOUT.toNanos());
      assertThat(cluster.node(leader).status().role()).isEqualTo(Role.LEADER);
      assertThat(cluster.node(leader).status().term()).isEqualTo(term);
      assertThat(blocked).isNotDone();
      go.countDown();
      assertThat(TestCluster.number(Await.result(blocked))).isEqualTo(1);
    }
  }

  private static final class BlockingCounter extends Counter {
    private final CountDownLatch go;

    private BlockingCounter(CountDownLatch go) {
      this.go = go;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      try {
        go.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return super.apply(context, command);
    }
  }

  @Test
  void rt03_exceptionsOfCallbacksAreHarmless() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      RaftNode<?> node = cluster.node(cluster.leader());
      List<CompletableFuture<byte[]>> futures = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        CompletableFuture<byte[]> future = node.propose(TestCluster.bytes(1));
        future.whenComplete((r, e) -> {
          throw new IllegalStateException("a callback of the user");
        });
        futures.add(future);
      }
      for (CompletableFuture<byte[]> future : futures) {
        Await.result(future);
      }
      assertThat(cluster.add("n1", 1)).isEqualTo(51);
      assertThatThrownBy(() ->
              Await.result(
                  node.read(machine -> {
                    throw new IllegalStateException("a query of the user");
                  })))
          .hasCauseInstanceOf(IllegalStateException.class);
      assertThat(cluster.read("n2")).isEqualTo(51);
    }
  }

  @Test
  void rt04_cl05_closingUnderLoadEndsEachRequestOnceInTime() throws Exception {
    for (int round = 0; round < 10; round++) {
      try (TestCluster cluster = TestCluster.started(dir.resolve("round" + round), 3)) {
        cluster.leader();
        AtomicInteger responses = new AtomicInteger();
        int requests = 0;
        for (String id : List.of("n1", "n2", "n3")) {
          RaftNode<Counter> node = cluster.node(id);
          for (int i = 0; i < 20 * round; i++) {
            node.propose(TestCluster.bytes(1)).whenComplete((r, e) -> responses.incrementAndGet());
            node.read(Counter::value).whenComplete((r, e) -> responses.incrementAndGet());
            requests += 2;
          }
        }
        cluster.stopAll();
        int expected = requests;
        Await.until("each request has ended", () -> responses.get() >= expected);
        assertThat(responses).hasValue(expected);
      }
    }
  }

  @Test
  void rt04_closesFromCallbackAndTwice() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      RaftNode<?> node = cluster.node("n1");
      CompletableFuture<Void> closed =
          node.propose(TestCluster.bytes(1)).thenRun(node::close).thenRun(node::close);
      Await.result(closed);
      assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.CLOSED);
      assertThatThrownBy(() -> Await.result(node.propose(TestCluster.bytes(1))))
          .hasCauseInstanceOf(ClosedException.class)
          .hasMessageContaining("n1 is closed");
      assertThatThrownBy(() -> Await.result(node.read(machine -> 1)))
          .hasCauseInstanceOf(ClosedException.class);
    }
  }

  @Test
  void rt05_closingEndsThreads() throws Exception {
    for (int i = 0; i < 5; i++) {
      TestCluster.started(dir.resolve("round" + i), 3).close();
    }
    Throwable timeout =
        catchThrowable(() -> Await.until("the threads end", () -> threadsOfNodes().isEmpty()));
    assertThat(timeout).as(() -> "threads that are left: " + threadsOfNodes()).isNull();
  }

  private static List<String> threadsOfNodes() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(t -> !t.getName().equals("balsa-coordination")) // of other tests
        .filter(t -> t.getName().startsWith("balsa-"))
        .map(t -> t.getName() + " at " + List.of(t.getStackTrace()))
        .toList();
  }

  /** The target receives no TimeoutNow, so the transfer takes a whole election timeout. */
  @Test
  void el11_executesProposalOfFollowerAfterTransfer() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      String target = cluster.followers().get(0);
      String follower = cluster.followers().get(1);
      cluster.add(follower, 1);
      cluster.network.cutOneWay(leader, target);
      cluster.node(leader).transferLeadership(target);
      assertThat(cluster.add(follower, 1)).isEqualTo(2);
    }
  }

  @Test
  void cl07_boundsBytesOfProposalsWithoutQuorum() throws Exception {
    try (TestCluster cluster = new TestCluster(dir, 3)) {
      RaftNode<?> alone = cluster.start("n1");
      byte[] large = new byte[alone.maxCommandBytes()];
      CompletableFuture<byte[]> last = null;
      int accepted = 0;
      while (last == null || !last.isCompletedExceptionally()) {
        last = alone.propose(large);
        accepted++;
        assertThat((long) accepted * large.length).isLessThan(Runtime.getRuntime().maxMemory() / 4);
      }
      CompletableFuture<byte[]> refused = last;
      assertThatThrownBy(() -> Await.result(refused))
          .hasCauseInstanceOf(NotExecutedException.class)
          .hasMessageContaining("overloaded");
    }
  }

  @Test
  void cl07_boundsReadsWithoutQuorum() throws Exception {
    RaftNode.Builder<TestCluster.Counter> builder =
        RaftNode.builder("n1", new TestCluster.Counter())
            .members("n1=memory:1", "n2=memory:2", "n3=memory:3")
            .storage(TestStorage.inMemory())
            .transport(new MemoryNetwork().transport())
            .electionTimeout(TestCluster.ELECTION_TIMEOUT)
            .environment(WithLimits.proposedBytes(1 << 20));
    try (RaftNode<?> alone = builder.start()) {
      CompletableFuture<Integer> last = alone.read(machine -> 1);
      for (int i = 0; !last.isCompletedExceptionally(); i++) {
        assertThat(i).isLessThan(1_000_000);
        last = alone.read(machine -> 1);
      }
      CompletableFuture<Integer> refused = last;
      assertThatThrownBy(() -> Await.result(refused))
          .hasCauseInstanceOf(NotExecutedException.class)
          .hasMessageContaining("overloaded");
      Await.until(
          "all bytes are released", () -> !alone.read(machine -> 1).isCompletedExceptionally());
    }
  }

  @Test
  void st20_copiesCommand() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      byte[] command = TestCluster.bytes(1);
      CompletableFuture<byte[]> future = cluster.node(leader).propose(command);
      command[0] = 77;
      assertThat(TestCluster.number(Await.result(future))).isEqualTo(1);
      for (String id : List.of("n1", "n2", "n3")) {
        assertThat(cluster.read(id)).isEqualTo(1);
      }
    }
  }

  @Test
  void refusesInvalidArguments() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      RaftNode<?> node = cluster.node("n1");
      assertThatThrownBy(() -> node.propose(new byte[node.maxCommandBytes() + 1]))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(Integer.toString(node.maxCommandBytes()));
    }
  }

  @Test
  void refusesChangeWithoutResult() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      for (String id : List.of(cluster.leader(), cluster.followers().get(0))) {
        RaftNode<?> node = cluster.node(id);
        assertThatThrownBy(node.changeConfiguration(c -> null)::join)
            .hasCauseInstanceOf(NullPointerException.class);
        assertThatThrownBy(node.changeConfiguration(c -> c.without("n9"))::join)
            .hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(cluster.add(id, 0)).isZero();
      }
    }
  }

  @Test
  void builderStartsSeveralNodes() throws Exception {
    RaftNode.Builder<?> builder =
        RaftNode.builder("n1", new Counter())
            .members("n1=memory:1")
            .storage(FileStorage.open(dir.resolve("n1")))
            .transport(new MemoryNetwork().transport());
    try (RaftNode<?> node = builder.start()) {
      assertThatIllegalStateException()
          .isThrownBy(builder::start)
          .withMessageContaining("has already been started");
      assertThat(Await.result(node.propose(TestCluster.bytes(1)))).isNotNull();
    }
  }

  @Test
  void refusesInvalidBuilders() {
    RaftNode.Builder<?> builder = RaftNode.builder("n1", new TestCluster.Counter());
    assertThatThrownBy(builder::start).hasMessage("node n1: members(...) is missing");
    assertThatThrownBy(() -> builder.members("n1=h:1", "n1=h:2"))
        .hasMessageContaining("node id n1");
    assertThatThrownBy(() -> builder.members("n1=h:1", "n2=h:1"))
        .hasMessageContaining("duplicate address");
    assertThatThrownBy(() -> builder.members("n1")).hasMessageContaining("id=host:port");
    assertThatThrownBy(() -> builder.members("n1=nowhere")).hasMessageContaining("not host:port");
    assertThatThrownBy(() -> builder.members("n1=h:0")).hasMessageContaining("1 to 65535");
    assertThatThrownBy(() -> builder.members("n1=h:70000")).hasMessageContaining("up to 65535");
    assertThatThrownBy(() -> builder.electionTimeout(Duration.ofMillis(49)))
        .hasMessageContaining("election timeout must be");
    assertThatThrownBy(() -> RaftNode.builder("a b", new TestCluster.Counter()))
        .hasMessageContaining("1 to 64 letters, digits");
    MemoryNetwork network = new MemoryNetwork();
    builder.members("n2=h:2", "n3=h:3").transport(network.transport());
    assertThatThrownBy(builder::start).hasMessage("node n1: storage(...) is missing");
  }
}
