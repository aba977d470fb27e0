package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.Condition.SNAPSHOT_FAILED;
import static io.balsa.raft.status.NodeStatus.State.DIVERGED;
import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A state in memory has a snapshot before its first command, and keeps its log for a rescue. */
class FirstSnapshotTest {
  private SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"));

  /** Its snapshots lack the rows. */
  private static final class Forgetful extends Rows {
    @Override
    public void restore(InputStream snapshot) {}
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void add(int rows) {
    for (int i = 0; i < rows; i++) {
      cluster.result(cluster.node("n1").propose(command("row".repeat(100))));
    }
  }

  private long count() {
    return cluster.result(cluster.<Rows>node("n1").read(Rows::count));
  }

  private List<Path> snapshots(String id) {
    try (Stream<Path> files = Files.walk(cluster.directory(id))) {
      return files.filter(file -> file.toString().endsWith(".snap")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void stopAndRemoveSnapshots() throws IOException {
    cluster.stop("n1");
    for (Path file : snapshots("n1")) {
      Files.delete(file);
    }
  }

  /** Stands for a state machine that loads its own file, and does not override appliedIndex. */
  private static <R extends Rows> R loaded(R rows, long count) {
    rows.table.rows = count;
    return rows;
  }

  @Test
  void eachNodeHasASnapshotBeforeItsFirstCommand() {
    cluster = new SingleThreadCluster(THREE);
    List<Integer> snapshotsAtCommands = new ArrayList<>();
    for (String id : THREE) {
      cluster.start(
          id,
          new Rows() {
            @Override
            public SnapshotWriter snapshot() {
              SnapshotWriter image = super.snapshot();
              return out -> {
                cluster.runFor(Duration.ofMillis(700));
                image.writeTo(out);
              };
            }

            @Override
            public byte[] apply(CommandContext context, byte[] command) {
              snapshotsAtCommands.add(snapshots(id).size());
              return super.apply(context, command);
            }
          });
    }
    cluster.result(cluster.node("n1").proposeAtMostOnce(command("row")));
    cluster.settle();
    assertThat(snapshotsAtCommands).containsExactly(1, 1, 1);
  }

  @Test
  void restartReplacesAStateThatWasLoadedFromElsewhere() {
    cluster.start("n1", new Rows());
    add(20);
    cluster.start("n1", loaded(new Rows(), 20));
    assertThat(count()).isEqualTo(20);
  }

  @Test
  void restoreThatKeepsALoadedStateGetsAHint() {
    cluster.start("n1", new Rows().withDigest(1));
    add(20);
    cluster.start("n1", loaded(new Forgetful(), 20).withDigest(1));
    cluster.settle();
    assertThat(cluster.states()).containsExactly(DIVERGED);
    assertThat(cluster.health("n1").problem()).contains("appliedIndex");
  }

  @Test
  void nodeServesAfterAFailedAttemptAndTriesAgain() {
    var rows =
        new Rows() {
          boolean fails = true;

          @Override
          public SnapshotWriter snapshot() {
            if (fails) {
              throw new AssertionError("not implemented yet");
            }
            return super.snapshot();
          }
        };
    RaftNode<?> node = cluster.start("n1", rows);
    add(1);
    cluster.settle();
    assertThat(cluster.health("n1").conditions()).containsExactly(SNAPSHOT_FAILED);
    rows.fails = false;
    cluster.runUntil(() -> cluster.health("n1").conditions().isEmpty());
    assertThat(node.status().snapshotIndex()).isGreaterThan(1);
  }

  /** As after an upgrade from a release that took no first snapshot. */
  @Test
  void directoryWithoutASnapshotGetsOneBeforeItsReplay() throws IOException {
    cluster.start("n1", new Rows());
    add(20);
    stopAndRemoveSnapshots();
    RaftNode<Rows> node = cluster.start("n1", new Rows());
    assertThat(count()).isEqualTo(20);
    assertThat(node.status().snapshotIndex()).isOne();
    cluster.start("n1", loaded(new Rows(), 20));
    assertThat(count()).isEqualTo(20);
  }

  @Test
  void logReplacesWrongSnapshotsAfterManyBackups() throws IOException {
    cluster.retainsLogByDefault = true;
    for (int restart = 0; restart < 2; restart++) {
      cluster.start("n1", new Forgetful());
      for (int night = 0; night < 3; night++) {
        add(10);
        cluster.result(cluster.node("n1").snapshot());
      }
    }
    stopAndRemoveSnapshots();
    cluster.start("n1", new Rows());
    assertThat(count()).isEqualTo(60);
  }

  @Test
  void backupsDoNotKeepTheLogBeyondTheThreshold() throws IOException {
    cluster.retainsLogByDefault = true;
    cluster.start("n1", new Rows(), builder -> builder.snapshotThreshold(20_000));
    for (int night = 0; night < 8; night++) {
      add(10);
      cluster.result(cluster.node("n1").snapshot());
    }
    stopAndRemoveSnapshots();
    assertThatThrownBy(() -> cluster.start("n1", new Rows()))
        .hasMessageContaining("no snapshot covers the removed entries");
  }
}
