package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ShutdownOfAllNodesTest {
  /** The last node cannot commit the end of a session, but no caller waits for that. */
  @Test
  void lastLeaderReportsNoLostCommand() {
    try (SingleThreadCluster cluster = new SingleThreadCluster(SingleThreadCluster.THREE)) {
      SingleThreadCluster.THREE.forEach(id -> cluster.start(id, new Rows()));
      cluster.makeLeader("n1");
      RaftNode<Rows> leader = cluster.node("n1");
      Session session = cluster.result(leader.openSession(Duration.ofMinutes(1)));
      cluster.stop("n2");
      cluster.stop("n3");
      session.close();
      cluster.settle();
      cluster.stop("n1");
      assertThat(leader.events())
          .extracting(NodeEvent::kind)
          .doesNotContain(NodeEvent.Kind.NO_RESULT);
    }
  }
}
