package io.balsa.raft.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogLimiterTest {
  private long now = -5;
  private final LogLimiter limiter = new LogLimiter(3, Duration.ofNanos(100), () -> now);

  private long flood(String kind) {
    return IntStream.range(0, 1_000).filter(line -> limiter.permits(kind)).count();
  }

  @Test
  void limitsTheLinesOfEachPeriod() {
    assertThat(flood("pause")).isEqualTo(3);
    now += 99;
    assertThat(flood("pause")).isZero();
    now++;
    assertThat(flood("pause")).isEqualTo(3);
  }

  @Test
  void floodHidesNoOtherKind() {
    flood("pause");
    assertThat(limiter.permits("election")).isTrue();
  }
}
