package io.balsa.raft.tests.lifecycle;

import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static io.balsa.raft.tests.support.SingleThreadCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StorageException;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster begins with data that no entry of its log has created. */
class InitialStateTest {

  private static Rows rows(long count, boolean isOnDisk, long digest) {
    Rows rows = isOnDisk ? Rows.on(new Rows.Table()) : new Rows();
    rows.table.rows = count;
    return rows.withDigest(digest);
  }

  private static void assertRows(SingleThreadCluster cluster, long count) {
    cluster.settle();
    for (String id : THREE) {
      assertThat(cluster.result(cluster.<Rows>node(id).read(Rows::count))).as(id).isEqualTo(count);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true, 0, 0, false",
    "true, 0, 2, false",
    "true, 1, 2, false",
    "true, 0, 0, true",
    "true, 0, 2, true",
    "false, 0, 0, false",
    "false, 1, 2, true"
  })
  void eachJoinerGetsTheStateOfTheFounder(
      boolean isOnDisk, long digest, int commands, boolean hasSnapshot) {
    try (SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"))) {
      RaftNode<Rows> founder = cluster.start("n1", rows(1000, isOnDisk, digest));
      cluster.result(founder.ready());
      for (int i = 0; i < commands; i++) {
        cluster.result(founder.propose(command("row")));
      }
      if (hasSnapshot) {
        cluster.result(founder.snapshot());
      }
      for (String id : List.of("n2", "n3")) {
        cluster.start(id, rows(0, isOnDisk, digest));
        cluster.result(founder.changeConfiguration(members -> members.withVoter(member(id))));
        cluster.makeLeader(id);
      }
      cluster.result(cluster.node("n2").propose(command("row")));
      assertRows(cluster, 1001 + commands);
    }
  }

  @Test
  void oldDataOfAJoinerIsReplaced() {
    try (SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"))) {
      RaftNode<Rows> founder = cluster.start("n1", rows(1000, true, 0));
      cluster.result(founder.ready());
      for (String id : List.of("n2", "n3")) {
        cluster.start(id, rows(900, true, 0));
        cluster.result(founder.changeConfiguration(members -> members.withVoter(member(id))));
      }
      assertRows(cluster, 1000);
    }
  }

  @Test
  void joinerWithTheStateOfAnotherLogDoesNotStart() {
    try (SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"))) {
      Rows copy = rows(900, true, 0);
      copy.table.index = 17;
      assertThatThrownBy(() -> cluster.start("n2", copy))
          .hasCauseInstanceOf(StorageException.class)
          .hasMessageContaining("17");
    }
  }

  @Test
  void restartWithMoreMembersReportsHowToAddThem() {
    try (SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"))) {
      cluster.result(cluster.start("n1", new Rows()).ready());
      assertThat(cluster.start("n1", new Rows()).events())
          .noneMatch(event -> event.text().contains("balsa members add"));
      List<String> three = THREE.stream().map(SingleThreadCluster::member).toList();
      assertThat(cluster.start("n1", new Rows(), builder -> builder.members(three)).events())
          .filteredOn(event -> event.text().contains("balsa members add"))
          .hasSize(1);
    }
  }

  @Test
  void founderThatLosesItsDiskGetsTheInitialState() {
    try (SingleThreadCluster cluster = new SingleThreadCluster(THREE)) {
      THREE.forEach(id -> cluster.start(id, rows(1000, true, 1)));
      cluster.result(cluster.node("n1").propose(command("row")));
      assertRows(cluster, 1001);
      assertThat(cluster.node("n3").status().snapshotIndex()).as("founders need none").isZero();
      cluster.loseDirectory("n3");
      cluster.start("n3", rows(0, true, 1));
      assertRows(cluster, 1001);
    }
  }

  @Test
  void foundersWithDifferentDigestsStartNoCluster() {
    try (SingleThreadCluster cluster = new SingleThreadCluster(THREE)) {
      THREE.forEach(id -> cluster.start(id, rows(id.equals("n1") ? 1000 : 0, true, 1)));
      cluster.settle();
      assertThat(cluster.states()).containsOnly(NodeStatus.State.WAITING);
      assertThat(cluster.health("n1").problem()).contains("1000");

      List.of("n2", "n3").forEach(id -> cluster.start(id, rows(1000, true, 1)));
      assertRows(cluster, 1000);
    }
  }
}
