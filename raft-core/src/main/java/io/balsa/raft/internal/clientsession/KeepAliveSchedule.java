package io.balsa.raft.internal.clientsession;

import java.time.Duration;

/**
 * Decides when a client prolongs its session by a keep-alive. All times are nanoseconds of a
 * monotonic clock.
 *
 * <ul>
 *   <li>A keep-alive is due when no request has prolonged the session for a third of the session
 *       timeout.
 *   <li>After a failed keep-alive, the next one is due after a ninth of the session timeout.
 *   <li>Any thread may call {@link #prolonged}. One thread calls all other methods of the schedule.
 * </ul>
 */
final class KeepAliveSchedule {
  private static final int INTERVALS_PER_TIMEOUT = 3;
  private static final int ATTEMPTS_PER_INTERVAL = 3;

  private final long intervalNanos;
  private volatile long prolongedAt;
  private long sentAt;

  /**
   * Creates the schedule of a new session.
   *
   * @param timeout the timeout of the session
   * @param openedAt the time at which the request to open the session was sent
   */
  KeepAliveSchedule(Duration timeout, long openedAt) {
    intervalNanos = intervalNanos(timeout);
    prolongedAt = openedAt;
    sentAt = openedAt;
  }

  /** Returns the time after which an idle session needs a keep-alive. */
  static long intervalNanos(Duration timeout) {
    return timeout.toNanos() / INTERVALS_PER_TIMEOUT;
  }

  /**
   * Records that the cluster has executed a request of the session.
   *
   * @param requestedAt the time at which the request was sent
   */
  void prolonged(long requestedAt) {
    if (requestedAt - prolongedAt > 0) {
      prolongedAt = requestedAt;
    }
  }

  /**
   * Returns whether the session is certainly open: less than two thirds of the session timeout have
   * passed since the transmission of the latest confirmed request. The last third covers clocks
   * that are each wrong by at most 20 %.
   *
   * @param now the current time
   * @return false if the cluster may have ended the session
   */
  boolean isConfirmed(long now) {
    return now - prolongedAt < 2 * intervalNanos;
  }

  /**
   * Returns true if the client must send a keep-alive now.
   *
   * @param now the current time
   * @return true if one is needed and none was sent recently
   */
  boolean isDue(long now) {
    return now - prolongedAt >= intervalNanos
        && now - sentAt >= intervalNanos / ATTEMPTS_PER_INTERVAL;
  }

  /**
   * Records that a keep-alive was sent.
   *
   * @param now the current time
   */
  void sent(long now) {
    sentAt = now;
  }
}
