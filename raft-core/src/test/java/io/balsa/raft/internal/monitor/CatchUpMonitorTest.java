package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.monitor.CatchUpMonitor.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class CatchUpMonitorTest {
  private static final int ELECTION_TICKS = 10;

  private final List<String> lines = new ArrayList<>();
  private final CatchUpMonitor monitor = new CatchUpMonitor(lines::add, ELECTION_TICKS);
  private long now;

  /** Applies one entry per tick. */
  private void replay(int entries) {
    for (int applied = 0; applied < entries; applied++) {
      monitor.onBehind(new Position(true, applied, entries, entries, null, null), now++);
    }
  }

  @Test
  void logsLongWorkOncePerTenElectionTimeouts() {
    replay(250);
    monitor.onReady();
    monitor.onReady();
    assertThat(lines)
        .containsExactly(
            "replaying the log: at index 100 of 250",
            "replaying the log: at index 200 of 250",
            "caught up with the cluster");
  }

  @Test
  void namesTheTransferIfMostEntriesHaveNotArrived() {
    monitor.onBehind(new Position(true, 18, 20, 90, null, null), now);
    assertThat(monitor.progress()).isEqualTo("receiving the log: at index 20 of 90");
  }

  @Test
  void shortWorkIsNotLogged() {
    replay(100);
    monitor.onReady();
    assertThat(lines).isEmpty();
  }

  @Test
  void lagOfANodeThatWasReadyIsNoReplayUnlessItHasLackedALeader() {
    monitor.onReady();
    replay(250);
    assertThat(monitor.progress()).isEmpty();
    assertThat(lines).isEmpty();

    monitor.onBehind(new Position(false, 0, 0, 0, null, null), now++);
    replay(5);
    assertThat(monitor.progress()).isEqualTo("replaying the log: at index 4 of 5");
  }
}
