package io.balsa.raft.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.WithLimits;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A state machine whose snapshots fail, as on a full disk. */
class FailedSnapshotTest {
  private static final int DUE_BYTES = 10_000;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PAUSE = ELECTION_TIMEOUT.multipliedBy(10);

  private final AtomicInteger captures = new AtomicInteger();

  private final class Uncapturable implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return null;
    }

    @Override
    public SnapshotWriter snapshot() {
      captures.incrementAndGet();
      throw new IllegalStateException("no room");
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  /** The log is long enough for a snapshot after each command. */
  @Test
  void st04_retriesFailedSnapshotAfterBackoff() throws Exception {
    try (RaftNode<?> node =
        RaftNode.builder("n1", new Uncapturable())
            .members("n1=n1:1")
            .storage(TestStorage.inMemory())
            .transport(new MemoryNetwork().transport())
            .electionTimeout(ELECTION_TIMEOUT)
            .environment(WithLimits.snapshotThresholdBytes(DUE_BYTES))
            .start()) {
      long start = FastEnvironment.INSTANCE.nanoTime();
      for (int i = 0; i < 500; i++) {
        Await.result(node.propose(new byte[DUE_BYTES / 10]));
      }
      long pauses = (FastEnvironment.INSTANCE.nanoTime() - start) / PAUSE.toNanos();
      assertThat(captures.get()).isPositive().isLessThanOrEqualTo((int) pauses + 1);
    }
  }
}
