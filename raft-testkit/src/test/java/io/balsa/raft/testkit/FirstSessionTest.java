package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.TurnCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FirstSessionTest {

  @Test
  void firstProposeOnceSurvivesTheLossOfTheLeader() {
    try (TurnCluster cluster = new TurnCluster(THREE)) {
      THREE.forEach(id -> cluster.start(id, new Rows()));
      cluster.makeLeader("n1");
      cluster.settle();
      long before = cluster.node("n1").status().lastIndex();
      CompletableFuture<?> first = cluster.node("n2").proposeOnce(Rows.command("row"));
      cluster.runUntil(() -> cluster.node("n1").status().lastIndex() > before);
      cluster.network.cut("n1", "n2");
      cluster.network.cut("n1", "n3");
      cluster.result(first);
      assertThat(cluster.result(cluster.<Rows>node("n3").read(Rows::count))).isOne();
    }
  }
}
