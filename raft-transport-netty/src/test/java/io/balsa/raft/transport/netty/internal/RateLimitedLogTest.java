package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.LogLines;
import org.junit.jupiter.api.Test;

class RateLimitedLogTest {
  private final LogLines lines = new LogLines();
  private long now = -5;
  private final RateLimitedLog rateLimitedLog =
      new RateLimitedLog(lines.logger(), () -> now, "transport localhost:7001");

  /** A node that waits for its membership connects from another port each time. */
  @Test
  void repeatsTheSameWarningRarely() {
    for (int second = 0; second < 3600; second++) {
      rateLimitedLog.warn(
          "refused {} at {}: {}", "n4", "/10.0.0.4:" + (40_000 + second), "unknown");
      now += 1_000_000_000L;
    }
    assertThat(lines).hasSize(9).first().asString().contains("n4 at /10.0.0.4:40000: unknown");
    rateLimitedLog.warn("refused {} at {}: {}", "n5", "/10.0.0.4:1", "unknown");
    assertThat(lines).as("another state is logged at once").hasSize(10);
  }

  @Test
  void tr05_limitsLogLines() {
    for (int i = 0; i < 10_000; i++) {
      rateLimitedLog.warn("connection {}", i);
    }
    assertThat(lines)
        .hasSize(10)
        .allMatch(line -> line.startsWith("warn transport localhost:7001: "));
  }

  @Test
  void logsAProblemThatReturnsAfterARecovery() {
    for (int second = 0; second < 80; second++) {
      now += 1_000_000_000L;
      rateLimitedLog.warn("no descriptors");
    }
    assertThat(lines).hasSize(4);
    for (int burst = 0; burst < 30; burst++) {
      now += 20_000_000_000L;
      rateLimitedLog.warn("no descriptors");
      rateLimitedLog.warn("no descriptors");
      assertThat(lines).as("at once, and then rarely").hasSizeBetween(5, 11);
    }
  }

  @Test
  void floodHidesNoOtherCause() {
    for (int i = 0; i < 1000; i++) {
      rateLimitedLog.warn("closed {}: {}", "/10.0.0." + i, "no TLS");
      rateLimitedLog.warn("refused group {}", "g".repeat(i));
    }
    assertThat(lines).hasSize(10);

    rateLimitedLog.warn("closed {}: {}", "/10.0.0.1", "expired certificate");
    rateLimitedLog.warn("cannot accept connections");
    assertThat(lines).hasSize(12);
  }

  @Test
  void logsASuppressedLineAtItsNextChance() {
    for (int second = 0; second < 115; second++) {
      now += 1_000_000_000L;
      for (int i = 0; i < 10 && second < 100; i++) {
        rateLimitedLog.warn("refused n{}", 100 + 10 * second + i);
      }
      rateLimitedLog.warn("refused n{}", 4);
    }
    assertThat(lines).anyMatch(line -> line.endsWith("refused n4"));
  }
}
