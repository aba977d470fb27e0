package io.balsa.raft.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Any leader readmits a node that has lost its directory. */
class LostDirectoryTest {
  private static final NodeId N3 = new NodeId("n3");

  private final Path dir = TestStorage.newDisk();

  /** All nodes have met the new one before there is a leader. */
  @Test
  void cm15_leaderReadmitsNodeThatItMetBeforeElection() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      cluster.add(cluster.leader(), 5);
      UUID lost = incarnation(cluster, "n1");
      List.of("n1", "n2", "n3").forEach(cluster::stop);
      cluster.start("n2");
      cluster.start("n3", new Counter(), FileStorage.open(dir.resolve("new")));
      cluster.start("n1");
      String leader = cluster.leaderAmong("n1", "n2");
      Await.until("n3 votes again", () -> isVoterAgain(cluster, leader, lost));
      assertThat(cluster.read("n3")).isEqualTo(5);
    }
  }

  private static UUID incarnation(TestCluster cluster, String witness) {
    return cluster.node(witness).status().configuration().member(N3).incarnation();
  }

  private static boolean isVoterAgain(TestCluster cluster, String leader, UUID lost) {
    Configuration members = cluster.node(leader).status().configuration();
    boolean isNew = !incarnation(cluster, leader).equals(lost);
    return isNew && members.isSimple() && members.isVoter(N3) && !members.isRejoining(N3);
  }
}
