package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadToken;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Every kind of read, with real threads. */
class ReadsTest {
  private static final List<String> ALL = List.of("n1", "n2", "n3");

  private final Path dir = TestStorage.newDisk();

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return Await.result(future);
  }

  private static long leaseRead(TestCluster cluster, String id) throws Exception {
    return get(cluster.node(id).leaseRead(Counter::value));
  }

  private static StaleRead<Long> staleRead(TestCluster cluster, String id, Staleness bound)
      throws Exception {
    return get(cluster.node(id).staleRead(bound, Counter::value));
  }

  @Test
  void leaseReadsSeeAcknowledgedCommandsAfterFailover() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      long expected = 0;
      for (int i = 0; i < 30; i++) {
        expected = cluster.add(ALL.get(i % 3), 1);
        assertThat(leaseRead(cluster, ALL.get((i + 1) % 3))).isEqualTo(expected);
      }
      cluster.stop(cluster.leader());
      String next = cluster.leader();
      assertThat(leaseRead(cluster, next)).isEqualTo(expected);
      assertThat(cluster.add(next, 1)).isEqualTo(expected + 1);
      assertThat(leaseRead(cluster, next)).isEqualTo(expected + 1);
    }
  }

  @Test
  void waitsUntilQueryHasResult() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      List<CompletableFuture<Long>> waiting = new ArrayList<>();
      for (String id : ALL) {
        waiting.add(
            cluster
                .node(id)
                .withTimeout(TestCluster.LONG)
                .readWhen("value", counter -> counter.value() < 3 ? null : counter.value()));
      }
      cluster.add("n1", 1);
      cluster.add("n2", 1);
      assertThat(waiting).noneMatch(CompletableFuture::isDone);
      cluster.add("n3", 1);
      for (CompletableFuture<Long> future : waiting) {
        assertThat(get(future)).isEqualTo(3);
      }
      RaftNode<?> node = cluster.node("n1");
      RaftNode<?> impatient = node.withTimeout(Duration.ofMillis(200));
      assertThatThrownBy(() -> get(impatient.readWhen("value", counter -> null)))
          .hasCauseInstanceOf(NotExecutedException.class)
          .hasMessageContaining("no result within its timeout");
      Await.until("the memory is released", () -> node.status().pendingRequestBytes() == 0);
      assertThat(node.events().toString()).doesNotContain("had no result within the timeout");
    }
  }

  @Test
  void rd04_isolatedLeaderServesLeaseReadsUntilLeaseExpires() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String old = cluster.leader();
      List<String> others = cluster.followers();
      cluster.add(old, 1);
      leaseRead(cluster, old);
      others.forEach(f -> cluster.network.cut(old, f));
      String next = cluster.leaderAmong(others.toArray(new String[0]));
      assertThat(cluster.add(next, 1)).isEqualTo(2);
      CompletableFuture<Long> read = cluster.node(old).leaseRead(Counter::value);
      cluster.network.heal();
      assertThat(get(read)).isEqualTo(2);
    }
  }

  @Test
  void tokenCoversAcknowledgedCommands() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      for (int i = 0; i < 30; i++) {
        String writer = ALL.get(i % 3);
        long expected = cluster.add(writer, 1);
        ReadToken token = ReadToken.parse(cluster.node(writer).token().toString());
        for (String reader : ALL) {
          assertThat(get(cluster.node(reader).readAfter(token, Counter::value)))
              .as("read on %s after %s on %s", reader, token, writer)
              .isGreaterThanOrEqualTo(expected);
        }
      }
    }
  }

  @Test
  void tokenCoversResultsOfReads() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.add("n1", 5);
      for (String reader : ALL) {
        assertThat(cluster.read(reader)).isEqualTo(5);
        ReadToken token = cluster.node(reader).token();
        assertThat(token.index()).isPositive();
        for (String other : ALL) {
          assertThat(get(cluster.node(other).readAfter(token, Counter::value))).isEqualTo(5);
        }
      }
    }
  }

  /** For example, the query throws because an order was deleted. */
  @Test
  void tokenCoversExceptionsOfReads() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.add("n1", 5);
      RaftNode<Counter> reader = cluster.node("n2").withTimeout(TestCluster.LONG);
      assertThatThrownBy(() -> reader.read(counter -> 1 / (counter.value() - 5)).join())
          .hasCauseInstanceOf(ArithmeticException.class);
      assertThat(reader.token().index()).isGreaterThanOrEqualTo(cluster.node("n1").token().index());
    }
  }

  @Test
  void joiningNodeChecksTokenWhenItHasJoined() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.add("n1", 5);
      ReadToken token = cluster.node("n1").token();
      RaftNode<Counter> joining = cluster.join("n4").withTimeout(TestCluster.LONG);
      CompletableFuture<Long> read = joining.readAfter(token, Counter::value);
      CompletableFuture<Long> foreign =
          joining.readAfter(new ReadToken(new UUID(1, 1), 1), Counter::value);
      cluster.node("n1").changeConfiguration(c -> c.withLearner("n4=memory:4")).join();
      assertThat(read.join()).isEqualTo(5);
      assertThatThrownBy(foreign::join).hasCauseInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void unreachableTokenFailsRead() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.add("n1", 1);
      RaftNode<?> node = cluster.node("n1");
      ReadToken other = new ReadToken(new UUID(1, 2), 1);
      assertThatThrownBy(() -> node.readAfter(other, machine -> 1))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("another cluster");
      ReadToken future = new ReadToken(node.token().clusterId(), 1_000_000);
      assertThatThrownBy(() -> get(node.readAfter(future, machine -> 1)))
          .hasCauseInstanceOf(NotExecutedException.class)
          .hasMessageContaining("index 1000000");
    }
  }

  @Test
  void isolatedNodeReportsStalenessAndKeepsBound() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String cutOff = cluster.followers().get(0);
      cluster.add(cutOff, 1);
      assertThat(cluster.read(cutOff)).isEqualTo(1);
      StaleRead<Long> fresh = staleRead(cluster, cutOff, Staleness.ofAge(Duration.ofMinutes(1)));
      assertThat(fresh.value()).isEqualTo(1);
      assertThat(fresh.age()).isNotNull();
      ALL.stream().filter(o -> !o.equals(cutOff)).forEach(o -> cluster.network.cut(cutOff, o));
      String leader =
          cluster.leaderAmong(ALL.stream().filter(o -> !o.equals(cutOff)).toArray(String[]::new));
      assertThat(cluster.add(leader, 1)).isEqualTo(2);
      FastEnvironment.await(fresh.age().toNanos() + 1);
      StaleRead<Long> old = staleRead(cluster, cutOff, Staleness.any());
      assertThat(old.value()).isEqualTo(1);
      assertThat(old.age()).isGreaterThan(fresh.age());
      assertThatThrownBy(() -> staleRead(cluster, cutOff, Staleness.ofAge(Duration.ZERO)))
          .hasCauseInstanceOf(NotExecutedException.class);
      cluster.network.heal();
      Await.until("a leader", () -> cluster.node(cutOff).status().leader() != null);
      assertThat(staleRead(cluster, cutOff, Staleness.ofAge(Duration.ZERO)).value()).isEqualTo(2);
    }
  }

  @Test
  void nodeWithoutLeaderRefusesStaleReads() throws Exception {
    TestCluster alone = new TestCluster(dir, 3);
    try (alone) {
      alone.start("n1");
      StaleRead<Long> read = staleRead(alone, "n1", Staleness.any());
      assertThat(read.age()).isNull();
      assertThat(read.index()).isZero();
      assertThat(alone.node("n1").token().index()).isZero();
    }
  }

  @Test
  void rd08_closingNodeEndsEveryKindOfRead() throws Exception {
    TestCluster alone = new TestCluster(dir, 3);
    RaftNode<?> node = alone.start("n1");
    List<CompletableFuture<?>> reads =
        List.of(
            node.read(machine -> 1),
            node.leaseRead(machine -> 1),
            node.staleRead(Staleness.ofAge(Duration.ZERO), machine -> 1));
    alone.close();
    for (CompletableFuture<?> read : reads) {
      assertThatThrownBy(() -> get(read)).hasCauseInstanceOf(ClosedException.class);
    }
    assertThatThrownBy(() -> get(node.leaseRead(machine -> 1)))
        .hasCauseInstanceOf(ClosedException.class);
    assertThatThrownBy(() -> get(node.readAfter(node.token(), machine -> 1)))
        .hasCauseInstanceOf(ClosedException.class);
  }
}
