package io.balsa.raft.status;

import io.balsa.raft.model.Unstable;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The distribution of the durations of an operation. Durations are rounded by at most 7 percent, or
 * by at most 64 nanoseconds if they are below one microsecond.
 *
 * @param buckets the buckets that contain durations, the shortest durations first
 * @param totalMicros the sum of all durations in microseconds
 */
public record LatencyHistogram(@Unstable List<Bucket> buckets, long totalMicros) {

  /**
   * The number of durations in a range. The range begins at the upper bound of the bucket before.
   *
   * @param upperBoundNanos the longest duration of the range in nanoseconds
   * @param count the number of durations
   */
  @Unstable
  public record Bucket(long upperBoundNanos, long count) {}

  @Unstable
  public LatencyHistogram {
    buckets = List.copyOf(buckets);
  }

  /**
   * Returns the number of operations.
   *
   * @return the number of operations
   */
  public long count() {
    long sum = 0;
    for (Bucket bucket : buckets) {
      sum += bucket.count;
    }
    return sum;
  }

  /**
   * Returns the sum of all durations.
   *
   * @return the sum, in whole microseconds
   */
  public Duration total() {
    return Duration.of(totalMicros, ChronoUnit.MICROS);
  }

  /**
   * Returns the mean duration.
   *
   * @return the mean, zero without operations
   */
  public Duration mean() {
    long count = count();
    return count == 0 ? Duration.ZERO : total().dividedBy(count);
  }

  /**
   * Returns the duration that the given percentage of the operations did not exceed.
   *
   * @param percent the percentage, for example 99; 100 returns the longest duration
   * @return the duration, rounded up; zero without operations
   * @throws IllegalArgumentException if {@code percent} is not above 0 and at most 100
   */
  public Duration percentile(double percent) {
    if (!(percent > 0 && percent <= 100)) {
      throw new IllegalArgumentException("percentile must be above 0 and at most 100: " + percent);
    }
    long rank = (long) Math.ceil(count() * percent / 100);
    long longest = 0;
    long passed = 0;
    for (int i = 0; passed < rank; i++) {
      passed += buckets.get(i).count;
      longest = buckets.get(i).upperBoundNanos;
    }
    return Duration.ofNanos(longest);
  }

  /**
   * Returns a histogram of the operations that were recorded since an earlier histogram.
   *
   * @param earlier an earlier histogram of the same operations on the same node
   * @return the operations that are in this histogram and not in the earlier one
   */
  public LatencyHistogram since(LatencyHistogram earlier) {
    return combine(earlier, -1);
  }

  /**
   * Returns a histogram of the operations of two histograms, for example of two kinds of reads or
   * of two nodes.
   *
   * @param other another histogram
   * @return the operations of both histograms
   */
  public LatencyHistogram plus(LatencyHistogram other) {
    return combine(other, 1);
  }

  private LatencyHistogram combine(LatencyHistogram other, int sign) {
    Map<Long, Long> counts = new TreeMap<>();
    buckets.forEach(b -> counts.put(b.upperBoundNanos, b.count));
    other.buckets.forEach(b -> counts.merge(b.upperBoundNanos, sign * b.count, Long::sum));
    counts.values().removeIf(count -> count == 0);
    return new LatencyHistogram(
        counts.entrySet().stream().map(e -> new Bucket(e.getKey(), e.getValue())).toList(),
        totalMicros + sign * other.totalMicros);
  }

  /**
   * Returns a summary, for example {@code 1200 times, mean 1.2 ms, p99 8.1 ms}.
   *
   * @return the summary
   */
  @Override
  public String toString() {
    return "%d times, mean %.3f ms, p99 %.3f ms"
        .formatted(count(), millis(mean()), millis(percentile(99)));
  }

  private static double millis(Duration duration) {
    return duration.toNanos() / 1e6;
  }
}
