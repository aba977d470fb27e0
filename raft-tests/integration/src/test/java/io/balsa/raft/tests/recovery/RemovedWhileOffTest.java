package io.balsa.raft.tests.recovery;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static io.balsa.raft.tests.support.SingleThreadCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.status.NodeStatus.State;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The learner n4 is removed while it is off, and returns after the leader has forgotten it. */
@NullMarked
class RemovedWhileOffTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @BeforeEach
  void removeLearner() {
    THREE.forEach(this::start);
    cluster.makeLeader("n1");
    start("n4");
    addLearner();
    cluster.result(cluster.node("n4").ready());
    cluster.stop("n4");
    change(c -> c.without("n4"));
    cluster.runFor(Duration.ofSeconds(20));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftNode<Counter> start(String id) {
    return cluster.start(id, new Counter());
  }

  private void change(UnaryOperator<Configuration> change) {
    cluster.result(cluster.node("n1").changeConfiguration(change));
  }

  private void addLearner() {
    change(c -> c.withLearner(member("n4")));
  }

  @Test
  void learnerLearnsOfItsRemoval() {
    RaftNode<Counter> learner = start("n4");
    cluster.settle();

    assertThat(cluster.health("n4").state()).isEqualTo(State.REMOVED);
    assertThat(cluster.health("n4").conditions()).isEmpty();
    assertThat(learner.events()).filteredOn(e -> e.text().contains("not a member")).hasSize(1);
    assertThat(learner.events()).noneMatch(e -> e.text().contains("NO_LEADER"));
    assertThatThrownBy(() -> cluster.result(learner.propose(TestCluster.bytes(1))))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("not a member");
  }

  @Test
  void voterLearnsOfItsRemoval() {
    cluster.stop("n3");
    change(c -> c.without("n3"));
    cluster.runFor(Duration.ofSeconds(20));
    start("n3");
    cluster.settle();

    assertThat(cluster.health("n3").state()).isEqualTo(State.REMOVED);
  }

  @Test
  void learnerCanBeAddedAgain() {
    RaftNode<Counter> learner = start("n4");
    cluster.runUntil(() -> cluster.health("n4").state() == State.REMOVED);
    addLearner();
    cluster.settle();

    assertThat(learner.status().ready().ok()).isTrue();
    cluster.result(learner.propose(TestCluster.bytes(1)));
  }

  /** n3 knows only the removal, and is the only member that the learner reaches. */
  @Test
  void staleMemberDoesNotConvinceALearnerThatWasAddedAgain() {
    for (String current : List.of("n1", "n2")) {
      cluster.network.cut("n3", current);
      cluster.network.cut("n4", current);
    }
    addLearner();
    RaftNode<Counter> learner = start("n4");
    cluster.runFor(Duration.ofMinutes(1));

    assertThat(learner.status().health().state()).isEqualTo(State.OK);
    assertThat(learner.events()).noneMatch(e -> e.text().contains("not a member"));
  }
}
