package io.balsa.raft.tests.health;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The status of a node that catches up reports what the node does, and how far it is. */
@NullMarked
class CatchUpTest {
  private static final int PARTS = 10;
  private static final int PART_BYTES = 400_000;

  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  /** The status of n3 after each second that its state machine has taken. */
  private final List<NodeStatus> statuses = new ArrayList<>();

  /** Takes a second for each command, and for each part of its snapshot, if it is slow. */
  private final class LargeState extends Counter {
    private final boolean isSlow;

    LargeState(boolean isSlow) {
      this.isSlow = isSlow;
    }

    private void work() {
      if (isSlow) {
        cluster.runFor(Duration.ofSeconds(1));
        statuses.add(cluster.node("n3").status());
      }
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      work();
      return super.apply(context, command);
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] value = TestCluster.bytes(value());
      return out -> {
        out.write(new byte[value() == 0 ? 0 : PARTS * PART_BYTES]);
        out.write(value);
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      byte[] part = snapshot.readNBytes(PART_BYTES);
      for (; part.length == PART_BYTES; part = snapshot.readNBytes(PART_BYTES)) {
        work();
      }
      super.restore(new ByteArrayInputStream(part));
    }
  }

  @BeforeEach
  void start() {
    THREE.forEach(id -> cluster.start(id, new LargeState(false)));
    cluster.makeLeader("n1");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void increment() {
    cluster.result(cluster.node("n1").propose(TestCluster.bytes(1)));
  }

  private void compact() {
    for (int i = 0; i < 2; i++) {
      increment();
      cluster.result(cluster.node("n1").snapshot());
    }
  }

  private void restartSlowly() {
    cluster.result(cluster.start("n3", new LargeState(true)).ready());
  }

  @Test
  void reportsTheReplayOfTheLog() {
    for (int i = 0; i < 10; i++) {
      increment();
    }
    cluster.settle();
    restartSlowly();

    NodeStatus last = statuses.getLast();
    String progress =
        "replaying the log: at index %d of %d".formatted(last.appliedIndex(), last.commitIndex());
    assertThat(last.ready().reason()).contains(progress);
    assertThat(last.health().problem()).startsWith("LAGGING").contains(progress);
    assertThat(last.health().problem()).doesNotContain("disk", "network");
  }

  @Test
  void reportsTheRestoreOfASnapshot() {
    cluster.stop("n3");
    compact();
    restartSlowly();

    assertThat(statuses.get(2).ready().reason()).contains("restoring a snapshot: 29% of 4,000,");
    assertThat(statuses.get(2).health().problem()).isEmpty();
    assertThat(statuses.get(8).health().problem())
        .startsWith("LAGGING")
        .contains("restoring a snapshot: 89% of 4,000,")
        .doesNotContain("disk", "network");
  }
}
