package io.balsa.raft.client;

import java.time.Duration;

/** A time limit that doubles on a slow network, and returns to its initial value afterwards. */
final class TimeLimit {
  static final Duration MAXIMUM = Duration.ofSeconds(8);

  /** The initial value applies again when no wait has exceeded it for this long. */
  static final Duration MEMORY = Duration.ofSeconds(10);

  private final long initialNanos;
  private long nanos;

  /** The latest time at which a wait was beyond the initial value. */
  private long slowAt;

  TimeLimit(Duration initial) {
    initialNanos = initial.toNanos();
    nanos = initialNanos;
  }

  /** Returns true if a wait has reached the limit, and doubles the limit. Called at each tick. */
  boolean expire(long waitingSince, long now) {
    long waited = now - waitingSince;
    if (now - slowAt >= MEMORY.toNanos()) {
      reset();
    }
    if (waited >= initialNanos) {
      slowAt = now;
    }
    if (waited < nanos) {
      return false;
    }
    nanos = Math.min(2 * nanos, MAXIMUM.toNanos());
    return true;
  }

  void reset() {
    nanos = initialNanos;
  }
}
