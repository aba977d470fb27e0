package io.balsa.raft.tests.requests;

import static io.balsa.raft.status.NodeStatus.Condition.APPLY_BLOCKED;
import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of a session travel together, but each keeps its own fate. */
class RunsTest {
  private SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"));
  private Consumer<String> onApply = command -> {};
  private int callbackTasks;

  /** Returns the index of each command. */
  private final class Indexes extends Rows {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      onApply.accept(new String(command, UTF_8));
      super.apply(context, command);
      return command(Long.toString(context.index()));
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftNode<?> start(String id) {
    return cluster.start(
        id,
        new Indexes().rejecting("invalid"),
        builder ->
            builder.callbackExecutor(task -> {
              callbackTasks++;
              task.run();
            }));
  }

  private RaftNode<?> startAlone() {
    RaftNode<?> node = start("n1");
    cluster.result(node.propose(command("opens the session")));
    return node;
  }

  private static List<CompletableFuture<byte[]>> propose(RaftNode<?> node, String... commands) {
    return Stream.of(commands).map(text -> node.propose(command(text))).toList();
  }

  private long index(CompletableFuture<byte[]> future) {
    return Long.parseLong(new String(cluster.result(future), UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void eachCommandHasItsOwnIndexOutcomeAndCallbackTask(String id) {
    cluster = new SingleThreadCluster(THREE);
    THREE.forEach(this::start);
    cluster.makeLeader("n1");
    cluster.result(cluster.node(id).propose(command("opens the session")));
    callbackTasks = 0;
    List<CompletableFuture<byte[]>> run = propose(cluster.node(id), "a", "invalid", "b");

    assertThat(index(run.get(2))).isEqualTo(index(run.get(0)) + 2);
    assertThatThrownBy(() -> index(run.get(1))).isInstanceOf(CommandRejectedException.class);
    assertThat(callbackTasks).isEqualTo(3);
  }

  @Test
  void slowCommandHoldsBackNoEarlierResultAndEachHasItsOwnTimeout() {
    RaftNode<?> node = startAlone();
    CompletableFuture<byte[]> before = node.propose(command("a"));
    CompletableFuture<byte[]> slow =
        node.withTimeout(Duration.ofSeconds(1)).propose(command("slow"));
    CompletableFuture<byte[]> after = node.propose(command("b"));
    List<Boolean> wereDone = new ArrayList<>();
    onApply =
        command -> {
          if (command.equals("slow")) {
            cluster.runFor(Duration.ofMillis(50));
            wereDone.addAll(List.of(before.isDone(), slow.isDone()));
            cluster.runFor(Duration.ofMillis(1100));
          }
        };

    assertThat(index(after)).isEqualTo(index(before) + 2);
    assertThat(wereDone).containsExactly(true, false);
    assertThatThrownBy(() -> index(slow)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(node.events()).anyMatch(event -> event.kind() == NodeEvent.Kind.NO_RESULT);
  }

  @Test
  void commandThatThrowsHoldsBackNoEarlierResult() {
    RaftNode<?> node = startAlone();
    onApply = command -> Integer.parseInt(command);
    List<CompletableFuture<byte[]>> run = propose(node, "1", "bug", "2");
    assertThat(index(run.get(0))).isPositive();
    assertThatThrownBy(() -> index(run.get(1))).isInstanceOf(OutcomeUnknownException.class);
    assertThatThrownBy(() -> index(run.get(2))).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void longRunDoesNotLookBlocked() {
    RaftNode<?> node = startAlone();
    List<Boolean> wasBlocked = new ArrayList<>();
    onApply =
        command -> {
          cluster.runFor(Duration.ofMillis(500));
          wasBlocked.add(node.status().health().has(APPLY_BLOCKED));
        };
    propose(node, "abcdefghij".split("")).forEach(this::index);
    assertThat(wasBlocked).hasSize(10).containsOnly(false);
  }

  @Test
  void callbackCanJoinALaterResultOfItsOwnRun(@TempDir Path dir) throws Exception {
    CompletableFuture<Void> mayApply = new CompletableFuture<>();
    TestCluster.Counter counter =
        new TestCluster.Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            mayApply.join();
            return super.apply(context, command);
          }
        };
    try (TestCluster real = new TestCluster(dir, 1)) {
      RaftNode<?> node = real.start("n1", counter);
      CompletableFuture<byte[]> first = node.propose(TestCluster.bytes(1));
      // With a callback, only another worker can complete the future.
      CompletableFuture<Long> later =
          node.propose(TestCluster.bytes(1)).thenApply(TestCluster::number);
      CompletableFuture<Long> joined = first.thenApply(result -> later.join());
      mayApply.complete(null);
      assertThat(Await.result(joined)).isEqualTo(2);
    }
  }
}
