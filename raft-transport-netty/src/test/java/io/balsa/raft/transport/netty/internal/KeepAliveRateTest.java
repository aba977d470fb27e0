package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class KeepAliveRateTest {
  private long now = Long.MAX_VALUE - 1000;
  private final KeepAliveRate rate = new KeepAliveRate(Duration.ofSeconds(1), now);

  /** Returns how often the rate has become too high. */
  private int receive(int count, long millisBetween) {
    int begins = 0;
    for (int i = 0; i < count; i++) {
      now += millisBetween * 1_000_000;
      begins += rate.add(now) ? 1 : 0;
    }
    return begins;
  }

  @Test
  void acceptsFourIdleConnectionsAfterADelay() {
    assertThat(receive(4 * 5, 0) + receive(1000, 250)).isZero();
    assertThat(rate.isTooHigh(now)).isFalse();
  }

  @Test
  void reportsASlowClockOnceAndUntilItIsRepaired() {
    assertThat(receive(1000, 100)).isOne();
    assertThat(rate.isTooHigh(now)).isTrue();
    receive(100, 250);
    assertThat(rate.isTooHigh(now)).isFalse();
  }
}
