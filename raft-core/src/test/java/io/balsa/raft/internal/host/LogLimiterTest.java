package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogLimiterTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private final LogLimiter limiter = new LogLimiter("h1", 0);

  private long pauseOfAllGroups(long now) {
    return IntStream.range(0, 1_000)
        .filter(group -> limiter.permits("this node was paused for " + group + " ms", now))
        .count();
  }

  @Test
  void limitsLinesThatDifferOnlyInNumbers() {
    assertThat(pauseOfAllGroups(0)).isEqualTo(LogLimiter.LINES);
    assertThat(pauseOfAllGroups(MINUTE - 1)).isZero();
    assertThat(pauseOfAllGroups(MINUTE)).isEqualTo(LogLimiter.LINES);
  }

  @Test
  void frequentLinesDoNotHideOthers() {
    pauseOfAllGroups(0);
    assertThat(limiter.permits("this node lost its leadership", 0)).isTrue();
  }

  @Test
  void logsAgainAfterTheClockHasGoneBack() {
    pauseOfAllGroups(0);
    assertThat(pauseOfAllGroups(-MINUTE)).isEqualTo(LogLimiter.LINES);
  }
}
