package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command that waits in its session counts like one that the event loop has. */
class WaitingCommandsTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @BeforeEach
  void start() {
    THREE.forEach(id -> cluster.start(id, new Rows()));
    cluster.makeLeader("n1");
    cluster.settle();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static List<CompletableFuture<byte[]>> propose(RaftNode<?> node, int count) {
    return Stream.generate(() -> node.propose(new byte[100])).limit(count).toList();
  }

  private RaftNode<?> withoutLeader() {
    cluster.stop("n3");
    cluster.stop("n1");
    cluster.settle();
    return cluster.node("n2");
  }

  @ParameterizedTest
  @CsvSource({"n1, 10", "n2, 10", "n1, 3000", "n2, 3000"})
  void closeCompletesEarlierCommandsAndRefusesLaterOnes(String id, int count) {
    RaftNode<?> node = cluster.node(id);
    var calls = propose(node, count);
    var late = calls.get(0).thenCompose(first -> node.propose(new byte[0]));
    cluster.stop(id);
    calls.forEach(cluster::result);
    assertThatThrownBy(() -> cluster.result(late)).isInstanceOf(ClosedException.class);
    assertThat(cluster.result(cluster.<Rows>node("n3").read(Rows::count))).isEqualTo(count);
  }

  @Test
  void statusHasTheirMemory() {
    RaftNode<?> node = withoutLeader();
    propose(node, 100);
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(node.status().pendingRequestBytes()).isGreaterThan(100 * 100);
  }

  @Test
  void eachCommandWithoutALeaderIsCounted() {
    RaftNode<?> node = withoutLeader();
    var calls = propose(node, 100);
    cluster.runUntil(() -> calls.stream().allMatch(CompletableFuture::isDone));
    assertThat(node.metrics().requestsWithoutLeader()).isBetween(100L, 101L); // and the session
  }

  @Test
  void latencyBeginsAtTheCall() {
    RaftNode<?> node = withoutLeader();
    var calls = propose(node, 100);
    cluster.runFor(Duration.ofSeconds(2));
    cluster.start("n3", new Rows());
    calls.forEach(cluster::result);
    assertThat(node.metrics().commit().percentile(50)).isGreaterThan(Duration.ofSeconds(1));
    assertThat(node.metrics().slowRequests()).isGreaterThanOrEqualTo(100);
  }
}
