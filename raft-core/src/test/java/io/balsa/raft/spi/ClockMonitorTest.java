package io.balsa.raft.spi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockMonitorTest {
  private long nanos;
  private long millis;
  private final ClockMonitor monitor = new ClockMonitor(() -> nanos, () -> millis);

  @Test
  void clockHasStoppedAfterOneSecondWithoutChange() {
    millis += 1000;
    assertThat(monitor.hasStopped()).as("a coarse clock").isFalse();
    millis++;
    assertThat(monitor.hasStopped()).isTrue();
  }

  @Test
  void jumpOfTheTimeOfDayIsNoStop() {
    millis += 3_600_000;
    nanos++;
    assertThat(monitor.hasStopped()).isFalse();
    assertThat(monitor.hasStopped()).isFalse();
  }
}
