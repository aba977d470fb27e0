package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstSessionTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void firstProposeOnceSurvivesTheLossOfTheLeader(boolean leaderHasAppended) {
    try (SingleThreadCluster cluster = new SingleThreadCluster(THREE)) {
      THREE.forEach(id -> cluster.start(id, new Rows()));
      cluster.makeLeader("n1");
      cluster.settle();
      long before = cluster.node("n1").status().lastIndex();
      var calls =
          IntStream.range(0, 20)
              .mapToObj(i -> cluster.node("n2").propose(Rows.command("row" + i)))
              .toList();
      if (leaderHasAppended) {
        cluster.runUntil(() -> cluster.node("n1").status().lastIndex() > before);
      }
      cluster.network.cut("n1", "n2");
      cluster.network.cut("n1", "n3");
      calls.forEach(cluster::result);
      assertThat(cluster.result(cluster.<Rows>node("n3").read(Rows::count))).isEqualTo(20);
    }
  }
}
