package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader checks each whole command, on the thread of its state machine. */
class CommandCheckTest {
  private static final int LARGE = 3 << 19;

  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);
  private final List<Integer> checkedSizes = new ArrayList<>();
  private Consumer<byte[]> onCheck = command -> {};
  private long entriesMeanwhile;
  private Runnable onApply = () -> {};

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Does not know the commands that end with 1. */
  private final class Checking extends Rows {
    @Override
    public void checkKnown(byte[] command) {
      checkedSizes.add(command.length);
      onCheck.accept(command);
      if (command[command.length - 1] == 1) {
        throw new UnknownCommandException("ends with 1");
      }
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      onApply.run();
      return super.apply(context, command);
    }
  }

  private void start() {
    THREE.forEach(id -> cluster.start(id, new Checking()));
    cluster.makeLeader("n1");
    cluster.settle();
  }

  private long count() {
    return cluster.result(cluster.<Rows>node("n2").read(Rows::count));
  }

  private static byte[] unknown(int size) {
    byte[] command = new byte[size];
    command[size - 1] = 1;
    return command;
  }

  @Test
  void checkRunsOnTheThreadThatApplies(@TempDir Path dir) throws Exception {
    Set<String> threads = ConcurrentHashMap.newKeySet();
    TestCluster.Counter counter =
        new TestCluster.Counter() {
          @Override
          public void checkKnown(byte[] command) {
            threads.add("check " + Thread.currentThread().getName());
          }
        };
    try (TestCluster real = new TestCluster(dir, 1)) {
      Await.result(real.start("n1", counter).propose(TestCluster.bytes(1)));
    }
    assertThat(threads).containsExactly("check balsa-default-n1-apply");
  }

  @Test
  void longQueueOfChecksHoldsUpNeitherItsFirstCommandsNorReads() {
    start();
    onCheck = command -> cluster.pause(Duration.ofMillis(1));
    List<CompletableFuture<byte[]>> sent = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      sent.add(cluster.node("n1").proposeAtMostOnce(new byte[1]));
    }
    cluster.result(sent.getFirst());
    cluster.result(cluster.<Rows>node("n1").read(Rows::count));
    assertThat(checkedSizes).hasSizeLessThan(500);
    sent.forEach(cluster::result);
    assertThat(checkedSizes).hasSize(5_000);
  }

  /** The session of a follower repeats the command meanwhile. */
  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void slowCheckRunsOnceAndHoldsUpNeitherHeartbeatsNorKeepAlives(String id) {
    start();
    cluster.result(cluster.node("n3").openSession(Duration.ofSeconds(3)));
    long term = cluster.node("n1").status().term();
    onCheck =
        command -> {
          long before = cluster.node("n1").status().commitIndex();
          cluster.runFor(Duration.ofSeconds(6));
          entriesMeanwhile = cluster.node("n1").status().commitIndex() - before;
        };
    cluster.result(cluster.node(id).propose(new byte[1]));
    cluster.settle();

    assertThat(checkedSizes).hasSize(1);
    assertThat(count()).isOne();
    assertThat(cluster.node("n1").status().term()).isEqualTo(term);
    assertThat(entriesMeanwhile).as("keep-alives and a timer entry").isGreaterThan(1);
  }

  @Test
  void leaderLeavesIfACheckHangs() {
    start();
    onCheck =
        command -> {
          onCheck = next -> {};
          cluster.runFor(Duration.ofSeconds(35));
        };
    CompletableFuture<byte[]> result = cluster.node("n1").proposeAtMostOnce(new byte[1]);
    assertThatThrownBy(() -> cluster.result(result))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("too busy to check");
    assertThat(cluster.leader()).isNotEqualTo("n1");
    assertThat(count()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void largeCommandIsCheckedAsAWhole(String id) {
    start();
    RaftNode<?> node = cluster.node(id);
    assertThatThrownBy(() -> cluster.result(node.propose(unknown(LARGE))))
        .isExactlyInstanceOf(NotExecutedException.class)
        .hasMessageContaining("ends with 1");
    cluster.result(node.propose(new byte[LARGE + 1]));

    assertThat(checkedSizes).containsExactly(LARGE, LARGE + 1);
    assertThat(count()).isOne();
    assertThat(cluster.states()).containsOnly(OK);
  }

  /** The result is lost with the first leader, whose successor has only the kept result. */
  @Test
  void repeatedLastPartGetsTheResultOfItsCommand() {
    start();
    onApply = () -> List.of("n2", "n3").forEach(id -> cluster.network.cut("n1", id));
    assertThat(cluster.result(cluster.node("n2").propose(new byte[LARGE])))
        .asString()
        .isEqualTo("ok");
    assertThat(checkedSizes).containsExactly(LARGE);
    assertThat(count()).isOne();
  }
}
