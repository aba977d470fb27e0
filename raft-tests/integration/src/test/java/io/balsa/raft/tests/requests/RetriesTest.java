package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.requests.Recorder.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session repeats its requests soon enough, and not too often. */
class RetriesTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);
  private Runnable work = () -> {};

  @BeforeEach
  void start() {
    THREE.forEach(id -> cluster.start(id, new Recorder(() -> work.run())));
    cluster.makeLeader("n1");
    cluster.settle();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Without an earlier command, the lost request is the opening of the session. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void lostForwardedRequestsAreRepeatedAfterTwoElectionTimeouts(int earlier) {
    RaftNode<?> follower = cluster.node("n2");
    IntStream.range(0, earlier).forEach(i -> cluster.result(follower.propose(command(i))));
    cluster.network.cutOneWay("n2", "n1");
    var calls = IntStream.range(earlier, 100).mapToObj(i -> follower.propose(command(i))).toList();
    cluster.runFor(Duration.ofMillis(50));
    cluster.network.heal();
    cluster.runFor(Duration.ofMillis(2100));
    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(Recorder.numbers(cluster.result(follower.read(Recorder.ALL))))
        .isEqualTo(Recorder.upTo(100));
    assertThat(follower.metrics().commit().count()).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void leaderThatCannotApplyAppendsNoCommands(String id) {
    RaftNode<?> node = cluster.node(id);
    work =
        () -> {
          throw new UnknownCommandException("a type of the next release");
        };
    node.propose(command(0));
    cluster.runUntil(() -> cluster.states().stream().allMatch(NodeStatus.State.OUTDATED::equals));
    cluster.runFor(Duration.ofSeconds(1));
    long before = node.status().lastIndex();
    var calls = IntStream.range(0, 500).mapToObj(i -> node.propose(command(i))).toList();
    for (var call : calls) {
      assertThatThrownBy(() -> cluster.result(call)).isInstanceOf(NotExecutedException.class);
    }
    assertThat(node.status().lastIndex()).isLessThanOrEqualTo(before + 1); // a checkpoint
  }
}
