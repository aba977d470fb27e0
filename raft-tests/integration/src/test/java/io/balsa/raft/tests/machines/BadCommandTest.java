package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.DIVERGED;
import static io.balsa.raft.status.NodeStatus.State.FAILED;
import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.status.NodeStatus.State.OUTDATED;
import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine can reject a command, and an operator can skip one that stops all nodes. */
class BadCommandTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  private static final class Fragile extends Rows {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      switch (new String(command, UTF_8)) {
        case "throws" -> throw new NullPointerException("a field is missing");
        case "unknown" -> throw new UnknownCommandException("type 7");
        case "second" -> {
          if (count() == 0) {
            throw new CommandRejectedException("the table is empty");
          }
        }
        case "timers" -> {
          context.timers().schedule("a", context.logTime(), command("row"));
          context.timers().schedule("b", context.logTime(), command("throws"));
          context.timers().schedule("c", context.logTime(), command("row"));
        }
        case "two bad timers" -> {
          context.timers().schedule("a", context.logTime(), command("throws"));
          context.timers().schedule("b", context.logTime(), command("throws"));
        }
        default -> {}
      }
      return super.apply(context, command);
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void startAll(String skipped) {
    cluster.close();
    THREE.forEach(id -> cluster.start(id, new Fragile(), builder -> builder.skip(skipped)));
    cluster.settle();
  }

  private void assertRows(long rows) {
    for (String id : THREE) {
      assertThat(cluster.result(cluster.<Rows>node(id).read(Rows::count))).as(id).isEqualTo(rows);
    }
  }

  private void assertRejected(CompletableFuture<?> proposal) {
    assertThatThrownBy(() -> cluster.result(proposal))
        .hasMessage("the table is empty")
        .isInstanceOfSatisfying(
            CommandRejectedException.class, e -> assertThat(e.isPermanent()).isTrue());
  }

  /** Returns the value of the option that the status of a node names. */
  private String advisedSkip() {
    String problems = THREE.stream().map(id -> cluster.health(id).problem()).toList().toString();
    Matcher option = Pattern.compile("-Dbalsa.skip=(\\S+)").matcher(problems);
    assertThat(option.find()).isTrue();
    return option.group(1);
  }

  @Test
  void callerGetsTheReasonOfARejectionOnEachNode() {
    startAll("");
    for (String id : THREE) {
      assertRejected(cluster.node(id).propose(command("second")));
      assertRejected(cluster.node(id).propose(command("second")));
    }
    cluster.result(cluster.node("n1").propose(command("row")));
    cluster.settle();
    assertRows(1);
    for (String id : THREE) {
      assertThat(cluster.node(id).events()).noneMatch(e -> e.kind() == NodeEvent.Kind.NO_RESULT);
    }
    startAll("");
    assertRows(1);
  }

  /** The repetition meets a state in which the command would be valid. */
  @Test
  void repeatedCommandOfASessionStaysRejected() {
    startAll("");
    cluster.makeLeader("n1");
    RaftNode<?> caller = cluster.node("n3");
    assertRejected(caller.propose(command("second")));
    long before = cluster.node("n1").status().lastIndex();
    CompletableFuture<?> proposal = caller.propose(command("second"));
    cluster.runUntil(() -> cluster.node("n1").status().lastIndex() > before);
    cluster.network.cut("n1", "n3");
    cluster.result(cluster.node("n1").propose(command("row")));
    assertThat(proposal).isNotDone();
    cluster.network.heal();
    assertRejected(proposal);
    assertRows(1);
  }

  @Test
  void databaseNeedNotStoreTheIndexOfARejection() {
    Rows.Table disk = new Rows.Table();
    try (SingleThreadCluster alone = new SingleThreadCluster(List.of("n1"))) {
      RaftNode<Rows> node = alone.start("n1", Rows.on(disk).rejecting("invalid"));
      alone.result(node.propose(command("row")));
      alone.runUntil(node.propose(command("invalid"))::isCompletedExceptionally);
      alone.result(node.snapshot());
      assertThat(alone.result(alone.start("n1", Rows.on(disk)).read(Rows::count))).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"throws", "unknown"})
  void skipBringsTheClusterBack(String poison) {
    NodeStatus.State stopped = poison.equals("throws") ? FAILED : OUTDATED;
    startAll("");
    cluster.result(cluster.node("n1").propose(command("row")));
    cluster.node("n1").propose(command(poison));
    cluster.settle();
    startAll("other:1");
    assertThat(cluster.states()).contains(stopped);

    startAll("other:2, " + advisedSkip());
    cluster.result(cluster.node("n2").propose(command("row")));
    assertRows(2);
    THREE.forEach(id -> cluster.result(cluster.node(id).snapshot()));
    startAll("");
    assertRows(2);
  }

  @Test
  void skipOfATimerLetsTheOtherTimersFire() {
    startAll("");
    cluster.makeLeader("n1");
    cluster.result(cluster.node("n1").propose(command("timers")));
    cluster.settle();
    startAll(advisedSkip());
    assertRows(3);
  }

  /** The groups of a host share the option, so the advice also keeps the items of other groups. */
  @Test
  void adviceIncludesTheCallsThatAreSkippedAlready() {
    startAll("other:1, other:2");
    cluster.makeLeader("n1");
    cluster.result(cluster.node("n1").propose(command("two bad timers")));
    cluster.settle();
    startAll(advisedSkip());
    String second = advisedSkip();
    startAll(second);
    assertRows(1);
    assertThat(second.split(",")).hasSize(4).contains("other:1", "other:2");
  }

  @Test
  void nodeThatSkipsAloneDiverges() {
    Rows rows = new Rows();
    THREE.forEach(id -> cluster.start(id, id.equals("n1") ? rows : new Rows()));
    cluster.result(cluster.node("n1").propose(command("row")));
    cluster.settle();
    cluster.start("n3", new Rows(), builder -> builder.skip("default:" + rows.table.index));
    cluster.settle();
    assertThat(cluster.states()).containsExactly(OK, OK, DIVERGED);
  }

  @Test
  void invalidSystemPropertyFailsTheStart() {
    System.setProperty("balsa.skip", "17");
    try {
      assertThatThrownBy(() -> cluster.start("n1", new Rows()))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("17");
    } finally {
      System.clearProperty("balsa.skip");
    }
  }
}
