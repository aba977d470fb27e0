package io.balsa.raft.micrometer;

import io.balsa.raft.status.LatencyHistogram;
import io.micrometer.core.instrument.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The operations of the last one to two minutes. Thread-safe. */
final class RecentLatency {
  private static final long WINDOW = TimeUnit.MINUTES.toNanos(1);

  private final Clock clock;
  private @Nullable LatencyHistogram start;
  private @Nullable LatencyHistogram next;
  private long nextAt;

  RecentLatency(Clock clock) {
    this.clock = clock;
  }

  /**
   * Returns the recent operations.
   *
   * @param all all operations until now
   */
  synchronized LatencyHistogram update(LatencyHistogram all) {
    long now = clock.monotonicTime();
    if (next == null) {
      next = all;
      nextAt = now;
    } else if (now - nextAt >= WINDOW) {
      start = next;
      next = all;
      nextAt = now;
    }
    return start == null ? all : all.since(start);
  }
}
