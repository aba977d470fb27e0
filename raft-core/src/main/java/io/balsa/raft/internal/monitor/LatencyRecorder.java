package io.balsa.raft.internal.monitor;

import io.balsa.raft.status.LatencyHistogram;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts durations in buckets. Only the first duration allocates memory: a host has many groups,
 * and most of them measure little.
 *
 * <ul>
 *   <li>One thread at a time records, which is faster than atomic additions. Any thread reads.
 *   <li>The buckets are 64 ns wide below 1 µs. Above, each power of two has 16 buckets of the same
 *       width. The last bucket also contains everything above an hour.
 *   <li>The sum counts microseconds. Nanoseconds would overflow after 208 days with 512 requests in
 *       flight.
 * </ul>
 */
public final class LatencyRecorder {
  private static final int UNIT_BITS = 6;
  private static final int PART_BITS = 4;
  private static final int PARTS = 1 << PART_BITS;
  private static final int BUCKETS = 33 * PARTS;
  private static final long[] UPPER_BOUNDS = upperBounds();

  /**
   * The sum of all durations, in the cache line of the length, then the count of each bucket. Null
   * without any.
   */
  private volatile @Nullable AtomicLongArray counts;

  /** The part of the sum below a microsecond. Only the recording thread uses it. */
  private long remainderNanos;

  private static long[] upperBounds() {
    long[] bounds = new long[BUCKETS];
    for (int i = 0; i < BUCKETS; i++) {
      int shift = Math.max(0, i / PARTS - 1);
      long units = i < PARTS ? i + 1 : PARTS + i % PARTS + 1;
      bounds[i] = units << (shift + UNIT_BITS);
    }
    return bounds;
  }

  public void record(long nanos) {
    long duration = Math.max(0, nanos);
    AtomicLongArray present = counts;
    if (present == null) {
      present = new AtomicLongArray(BUCKETS + 1);
      counts = present;
    }
    long uncounted = remainderNanos + duration;
    remainderNanos = uncounted % 1_000;
    add(present, 0, uncounted / 1_000);
    add(present, 1 + bucket(duration), 1);
  }

  private static void add(AtomicLongArray counts, int position, long value) {
    counts.setOpaque(position, counts.getPlain(position) + value);
  }

  private static int bucket(long nanos) {
    long units = nanos >>> UNIT_BITS;
    int shift = Math.max(0, Long.SIZE - 1 - PART_BITS - Long.numberOfLeadingZeros(units | 1));
    return Math.min(BUCKETS - 1, shift * PARTS + (int) (units >>> shift));
  }

  /** Returns the durations of several recorders together. */
  static LatencyHistogram histogram(LatencyRecorder... recorders) {
    List<LatencyHistogram.Bucket> buckets = new ArrayList<>();
    for (int i = 0; i < BUCKETS; i++) {
      long count = sum(recorders, 1 + i);
      if (count > 0) {
        buckets.add(new LatencyHistogram.Bucket(UPPER_BOUNDS[i], count));
      }
    }
    return new LatencyHistogram(buckets, sum(recorders, 0));
  }

  private static long sum(LatencyRecorder[] recorders, int position) {
    long sum = 0;
    for (LatencyRecorder recorder : recorders) {
      AtomicLongArray present = recorder.counts;
      sum += present == null ? 0 : present.getOpaque(position);
    }
    return sum;
  }
}
