package io.balsa.raft.internal.support;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Computes the deadlines of requests, as values of a monotonic clock.
 *
 * @param nanoTime the monotonic clock
 * @param timeout the timeout of requests without an individual timeout
 */
public record Deadlines(LongSupplier nanoTime, Duration timeout) {
  /** The longest timeout of a request. */
  public static final Duration LONGEST = Duration.ofDays(7);

  /** The timeout of a membership change, in timeouts of other requests. */
  private static final int CHANGE_TIMEOUTS = 60;

  /**
   * Returns the timeout if it is valid.
   *
   * @param timeout the timeout of a request
   * @return the same timeout
   * @throws IllegalArgumentException if it is not positive or exceeds 7 days
   */
  public static Duration check(Duration timeout) {
    if (!timeout.isPositive() || timeout.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "request timeout must be positive and at most 7 days: " + timeout);
    }
    return timeout;
  }

  /**
   * Returns the current time.
   *
   * @return the value of the monotonic clock, in nanoseconds
   */
  public long now() {
    return nanoTime.getAsLong();
  }

  /**
   * Returns the deadline of a request that begins now and has no individual timeout.
   *
   * @return the value of the monotonic clock at which the caller stops waiting
   */
  public long deadline() {
    return now() + timeout.toNanos();
  }

  /**
   * Returns the deadline of a membership change that begins now.
   *
   * @return the value of the monotonic clock at which the caller stops waiting
   */
  public long changeDeadline() {
    return now() + Math.min(CHANGE_TIMEOUTS * timeout.toNanos(), LONGEST.toNanos());
  }

  /**
   * Returns the deadline of a request that begins now.
   *
   * @param ownTimeout the timeout of the request
   * @return the value of the monotonic clock at which the caller stops waiting
   * @throws IllegalArgumentException if the timeout is not positive or exceeds 7 days
   */
  public long deadline(Duration ownTimeout) {
    return now() + check(ownTimeout).toNanos();
  }

  /**
   * Returns whether a deadline has passed.
   *
   * @param deadline a value of the monotonic clock
   * @return true at the deadline and later
   */
  public boolean hasPassed(long deadline) {
    return deadline - now() <= 0;
  }
}
