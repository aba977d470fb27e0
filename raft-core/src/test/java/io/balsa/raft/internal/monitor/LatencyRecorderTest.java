package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.status.LatencyHistogram;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LatencyRecorderTest {
  private final LatencyRecorder recorder = new LatencyRecorder();

  private static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }

  /** Each power of two and its neighbours, where the width of the buckets changes. */
  @Test
  void eachDurationIsKnownWithSmallError() {
    for (int bit = 0; bit < 42; bit++) {
      for (long nanos = (1L << bit) - 1; nanos <= (1L << bit) + 1; nanos++) {
        assertKnown(nanos);
      }
    }
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1_000; i++) {
      assertKnown(random.nextLong(1L << random.nextInt(1, 42)));
    }
  }

  private static void assertKnown(long nanos) {
    LatencyRecorder one = new LatencyRecorder();
    one.record(nanos);
    assertThat(LatencyRecorder.histogram(one).percentile(100).toNanos())
        .as("upper bound of %d ns", nanos)
        .isGreaterThan(nanos)
        .isLessThanOrEqualTo(nanos + Math.max(64, nanos / 16));
    assertThat(LatencyRecorder.histogram(one).totalMicros()).isEqualTo(nanos / 1_000);
  }

  @Test
  void sumLosesNoShortDurations() {
    for (int i = 0; i < 1_000; i++) {
      recorder.record(333);
    }
    assertThat(LatencyRecorder.histogram(recorder).mean()).isEqualTo(Duration.ofNanos(333));
  }

  @Test
  void sumSurvivesYearsWithManyRequestsInFlight() {
    Duration decade = Duration.ofDays(3_650);
    for (int i = 0; i < 512; i++) {
      recorder.record(decade.toNanos());
    }
    LatencyHistogram all = LatencyRecorder.histogram(recorder);
    assertThat(all.total()).isEqualTo(decade.multipliedBy(512));
    assertThat(all.plus(all).mean()).isEqualTo(decade);
  }

  @Test
  void percentilesCountOperations() {
    for (int i = 1; i <= 100; i++) {
      recorder.record(millis(i).toNanos());
    }
    LatencyHistogram all = LatencyRecorder.histogram(recorder);
    assertThat(all.count()).isEqualTo(100);
    assertThat(all.mean()).isEqualTo(Duration.ofNanos(50_500_000));
    assertThat(all.percentile(50)).isBetween(millis(50), millis(54));
    assertThat(all.percentile(99)).isBetween(millis(99), millis(106));
    assertThat(all.percentile(0.1)).isBetween(millis(1), Duration.ofNanos(1_070_000));
  }

  @Test
  void differenceCoversLaterOperations() {
    recorder.record(millis(500).toNanos());
    LatencyHistogram earlier = LatencyRecorder.histogram(recorder);
    recorder.record(millis(2).toNanos());
    LatencyHistogram later = LatencyRecorder.histogram(recorder).since(earlier);
    assertThat(later.count()).isEqualTo(1);
    assertThat(later.total()).isEqualTo(millis(2));
    assertThat(later.percentile(100)).isLessThan(millis(3));
  }

  /** A request may wait for days, and the clocks of two cores may differ. */
  @Test
  void acceptsExtremeDurations() {
    recorder.record(Duration.ofDays(7).toNanos());
    recorder.record(-5);
    assertThat(LatencyRecorder.histogram(recorder).count()).isEqualTo(2);
    assertThat(LatencyRecorder.histogram(recorder).percentile(100))
        .isGreaterThan(Duration.ofHours(1));
    assertThat(LatencyRecorder.histogram(recorder).percentile(50))
        .isLessThan(Duration.ofNanos(100));
  }

  @Test
  void emptyHistogramHasZeros() {
    assertThat(LatencyRecorder.histogram(recorder).mean()).isZero();
    assertThat(LatencyRecorder.histogram(recorder).percentile(99)).isZero();
    assertThatThrownBy(() -> LatencyRecorder.histogram(recorder).percentile(0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("percentile must be above 0 and at most 100: 0.0");
  }
}
