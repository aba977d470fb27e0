package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Staleness;
import io.balsa.raft.core.Message;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a follower shows of its own state, and what it asks the leader for. */
class LocalStateTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);
  private RaftNode<Feed> follower;
  private int questions;
  private boolean losesQuestions;
  private boolean losesEntries;

  @BeforeEach
  void start() {
    for (String id : THREE) {
      ForwardingTransport transport =
          new ForwardingTransport(cluster.network.transport()) {
            @Override
            public boolean send(ProcessId to, long channel, Packet packet) {
              boolean isQuestion = packet instanceof Packet.Raft(Message.ReadIndex _);
              questions += isQuestion && id.equals("n3") ? 1 : 0;
              boolean isEntry =
                  packet instanceof Packet.Raft(Message.AppendEntries _)
                      && to.node().toString().equals("n3");
              return (isQuestion && losesQuestions)
                  || (isEntry && losesEntries)
                  || super.send(to, channel, packet);
            }
          };
      cluster.start(id, new Feed(), node -> node.transport(transport));
    }
    cluster.makeLeader("n1");
    follower = cluster.node("n3");
    write("a");
    cluster.settle();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void write(String change) {
    cluster.result(cluster.node("n1").propose(change.getBytes(UTF_8)));
  }

  private CompletableFuture<List<String>> from(Staleness bound, int first) {
    return follower.readWhen(bound, "feed", feed -> feed.from(first));
  }

  @Test
  void waitAsksNoOtherNode() {
    int before = questions;
    CompletableFuture<List<String>> next = from(Staleness.any(), 1);
    cluster.runUntilIdle();
    assertThat(next).isNotDone();
    write("b");
    assertThat(cluster.result(next)).containsExactly("b");
    assertThat(questions).isEqualTo(before);
  }

  @Test
  void waitNeedsNoMajority() {
    cluster.stop("n1");
    cluster.stop("n2");
    assertThat(cluster.result(from(Staleness.any(), 0))).containsExactly("a");
  }

  @Test
  void limitOfTheAgeHoldsAfterAChange() {
    CompletableFuture<List<String>> next = from(Staleness.ofAge(Duration.ofSeconds(1)), 1);
    cluster.runFor(Duration.ofSeconds(2));
    int before = questions;
    write("b");
    assertThat(cluster.result(next)).containsExactly("b");
    assertThat(questions).isGreaterThan(before);

    CompletableFuture<List<String>> unconfirmed = from(Staleness.ofAge(Duration.ofSeconds(1)), 2);
    cluster.runFor(Duration.ofSeconds(2));
    losesQuestions = true;
    write("c");
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(unconfirmed).isNotDone();
  }

  @Test
  void waitNeverShowsAnUndoneCommand() {
    CompletableFuture<List<String>> next = from(Staleness.any(), 1);
    List<String> view = cluster.result(follower.read(feed -> feed.changes));
    assertThatThrownBy(() -> write("bug")).isInstanceOf(CommandFailedException.class);
    write("b");
    assertThat(cluster.result(next)).containsExactly("b");
    assertThat(view).containsExactly("a");
    assertThat(cluster.states()).containsOnly(NodeStatus.State.OK);
  }

  @Test
  void barrierEndsTheUndoingOfCommands() {
    cluster.result(follower.readBarrier());
    follower.propose("bug".getBytes(UTF_8));
    cluster.runUntil(() -> cluster.health("n3").state() == NodeStatus.State.FAILED);
    cluster.runUntil(() -> cluster.health("n1").state() == NodeStatus.State.HALTED);
    assertThat(cluster.health("n1").reason()).contains("a bug");
  }

  @Test
  void followerCanApplyItsOwnWriteAfterTheResult() {
    cluster.result(follower.propose("b".getBytes(UTF_8)));
    cluster.settle();
    losesEntries = true;
    cluster.result(follower.propose("c".getBytes(UTF_8)));
    assertThat(cluster.result(follower.staleRead(Staleness.any(), feed -> feed.changes)).value())
        .containsExactly("a", "b");

    int before = questions;
    CompletableFuture<List<String>> own =
        follower.readAfter(follower.token(), feed -> feed.changes);
    cluster.runUntilIdle();
    assertThat(questions).isGreaterThan(before);
    losesEntries = false;
    assertThat(cluster.result(own)).containsExactly("a", "b", "c");
  }
}
