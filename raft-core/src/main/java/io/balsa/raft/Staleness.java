package io.balsa.raft;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The maximum age of the state that a {@link RaftNode#staleRead stale read} may use, as a duration
 * or as a number of entries.
 *
 * @param maxAge the largest age, or null if any age is allowed
 * @param maxEntries the number of unapplied entries that a read allows, or {@link Long#MAX_VALUE}
 *     without a limit
 */
public record Staleness(@Nullable Duration maxAge, long maxEntries) {
  /**
   * Creates a limit.
   *
   * @throws IllegalArgumentException if the age or the number of entries is negative, or if both
   *     are limited
   */
  public Staleness {
    if ((maxAge != null && maxAge.isNegative()) || maxEntries < 0) {
      throw new IllegalArgumentException(
          "staleness bound must not be negative: " + (maxEntries < 0 ? maxEntries : maxAge));
    }
    if (maxAge != null && maxEntries != Long.MAX_VALUE) {
      throw new IllegalArgumentException(
          ("a staleness bound cannot limit both maxAge (%s) and maxEntries (%d): pass null"
                  + " as maxAge, or Long.MAX_VALUE as maxEntries")
              .formatted(maxAge, maxEntries));
    }
  }

  /**
   * Limits the age of the state. For example, with a limit of 5 seconds, the read sees every
   * command whose response was sent more than 5 seconds ago. If the node does not know whether its
   * state is recent enough, it first asks the leader.
   *
   * @param bound zero or more
   * @return the limit
   * @throws IllegalArgumentException if the bound is negative
   */
  public static Staleness ofAge(Duration bound) {
    return new Staleness(Objects.requireNonNull(bound, "bound"), Long.MAX_VALUE);
  }

  /**
   * Limits the number of committed entries that the node has not applied yet. The read waits until
   * the number of unapplied entries is within the limit. A disconnected node does not know about
   * new entries, so it can return very old data despite this limit. To prevent this, use {@link
   * #ofAge}.
   *
   * @param bound zero or more
   * @return the limit
   * @throws IllegalArgumentException if the bound is negative
   */
  public static Staleness ofEntries(long bound) {
    return new Staleness(null, bound);
  }

  /**
   * Allows a state of any age, so that the read uses the current state of the node at once.
   *
   * @return no limit
   */
  public static Staleness any() {
    return new Staleness(null, Long.MAX_VALUE);
  }
}
