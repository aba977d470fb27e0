package io.balsa.raft.transport.netty.internal;

import java.time.Duration;

/**
 * Compares the clock of this node with that of a peer, by the rate of the peer's keep-alives. Finds
 * a large difference even if the monotonic clock and the time of day are equally wrong. Not
 * thread-safe, except for {@link #isTooHigh}.
 */
final class KeepAliveRate {
  /** The duration of a period, in intervals between keep-alives. */
  private static final int INTERVALS = 10;

  /** Twice the keep-alives of four connections in a period, because some may have been delayed. */
  private static final int TOO_MANY = 2 * 4 * INTERVALS;

  private final long periodNanos;
  private long periodSince;
  private int count;
  private volatile long tooHighAt;

  KeepAliveRate(Duration interval, long now) {
    periodNanos = INTERVALS * interval.toNanos();
    periodSince = now;
    tooHighAt = now - 2 * periodNanos;
  }

  /** Counts a keep-alive. Returns true if the rate has just become too high. */
  boolean add(long now) {
    if (now - periodSince >= periodNanos) {
      periodSince = now;
      count = 0;
    }
    if (++count != TOO_MANY) {
      return false;
    }
    boolean isNew = !isTooHigh(now);
    tooHighAt = now;
    return isNew;
  }

  boolean isTooHigh(long now) {
    return now - tooHighAt < 2 * periodNanos;
  }
}
