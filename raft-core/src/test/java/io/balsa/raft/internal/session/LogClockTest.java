package io.balsa.raft.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogClockTest {
  private long applied = 5_000;
  private long nanos;
  private long wallClockMillis;
  private final LogClock clock =
      new LogClock(() -> applied, () -> nanos, () -> wallClockMillis, 1_000_000_000);

  private void pass(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    wallClockMillis += millis;
  }

  /** Otherwise, sessions would expire before their clients expect it. */
  @Test
  void jumpOfTheMonotonicClockIsNoPauseAndNoQuiescence() {
    assertThat(clock.now(2)).isEqualTo(5_000);
    nanos += TimeUnit.SECONDS.toNanos(5);
    assertThat(clock.now(2)).isEqualTo(5_100);
    wallClockMillis += 60_000;
    assertThat(clock.now(2)).isEqualTo(5_100);

    clock.setQuiescent(true);
    pass(2000);
    nanos += TimeUnit.SECONDS.toNanos(60);
    clock.setQuiescent(false);
    assertThat(clock.now(2)).isEqualTo(7_101);
  }

  @Test
  void continuesFromLatestTimeInLog() {
    pass(70_000); // another node was the leader
    assertThat(clock.now(2)).isEqualTo(5_000);
    pass(300);
    assertThat(clock.now(2)).isEqualTo(5_300);
    applied = 5_300;
    pass(700);
    assertThat(clock.now(2)).isEqualTo(6_000);
    assertThat(clock.now(3)).isEqualTo(5_300);
  }

  @Test
  void countsQuiescenceButNeitherALongPauseNorAStepBack() {
    assertThat(clock.now(2)).isEqualTo(5_000);
    pass(60_000);
    clock.setQuiescent(true);
    assertThat(clock.now(2)).isEqualTo(6_000);
    pass(60_000);
    clock.setQuiescent(false);
    assertThat(clock.now(2)).isEqualTo(66_000);
    pass(-5000);
    assertThat(clock.now(2)).isEqualTo(66_000);
    pass(60_000);
    assertThat(clock.now(2)).isEqualTo(67_000);
  }

  /** The log of a restarted cluster may cover hours. */
  @Test
  void cl02_neverFallsBehindAppliedTime() {
    assertThat(clock.now(2)).isEqualTo(5_000);
    applied = 9_000_000;
    assertThat(clock.now(2)).isEqualTo(9_000_000);
    pass(1_000);
    assertThat(clock.now(2)).isEqualTo(9_001_000);
  }
}
