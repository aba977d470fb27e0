package io.balsa.raft.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A node restarts before its peer notices the end of the old connection, and promotes a learner.
 */
class PromotionAfterRestartTest {
  private static final Member THIRD = Member.parse(SingleThreadCluster.member("n3"));

  private final SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1", "n2"));

  /** Keeps its connections open after the end of its process, as after a power loss. */
  private final class VanishingTransport extends ForwardingTransport {
    boolean hasVanished;

    VanishingTransport() {
      super(cluster.network.transport());
    }

    @Override
    public boolean send(ProcessId to, long channel, Packet packet) {
      return hasVanished || super.send(to, channel, packet);
    }

    @Override
    public void close() {}

    void timeOut() throws IOException {
      super.close();
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void cm15_promotedVoterThatLosesItsDiskElectsNoLeaderWithoutTheCommands() throws Exception {
    RaftNode<Counter> n1 = restartAndMeetTheLearnerAsADuplicate();
    cluster.makeLeader("n1");
    cluster.result(n1.changeConfiguration(c -> c.withVoter(THIRD)));
    cluster.settle();

    cluster.network.cut("n1", "n2");
    cluster.result(n1.propose(TestCluster.bytes(5)));
    cluster.network.cut("n1", "n3");
    cluster.loseDirectory("n3");
    cluster.start("n3", new Counter());
    RaftNode<Counter> n2 = cluster.node("n2");
    cluster.settle();
    assertThat(n2.status().leader()).isNull();

    cluster.network.heal();
    assertThat(cluster.result(n2.read(Counter::value))).isEqualTo(5);
  }

  private RaftNode<Counter> restartAndMeetTheLearnerAsADuplicate() throws Exception {
    VanishingTransport former = new VanishingTransport();
    cluster.start("n1", new Counter(), builder -> builder.transport(former));
    RaftNode<Counter> n2 = cluster.start("n2", new Counter());
    cluster.makeLeader("n2");
    cluster.result(n2.changeConfiguration(c -> c.withLearner(THIRD)));
    former.hasVanished = true;
    RaftNode<Counter> restarted = cluster.start("n1", new Counter());
    cluster.runFor(Duration.ofMillis(100));
    cluster.start("n3", new Counter());
    cluster.runFor(Duration.ofMillis(1500));
    former.timeOut();
    return restarted;
  }
}
