package io.balsa.raft.internal.clientsession;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a session repeats a request, with exponential backoff. All times are nanoseconds of
 * a monotonic clock. Not thread-safe.
 *
 * <ul>
 *   <li>After a failure, the session pauses: first until the next tick, then for 20 ms to 640 ms.
 *   <li>A request without a response is repeated after the response timeout, which then doubles.
 * </ul>
 */
final class RetrySchedule {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final int MAX_DOUBLINGS = 6;

  private int failures;
  private boolean isPaused;
  private long pauseEnd;
  private int timeouts;
  private long silentSince;

  /** Called when the oldest request is sent. */
  void onSent(long now) {
    silentSince = now;
  }

  /** Called when the oldest request has succeeded. */
  void onProgress(long now) {
    failures = 0;
    timeouts = 0;
    isPaused = false;
    silentSince = now;
  }

  /** Starts a pause, unless the previous one continues. */
  void onFailure(long now) {
    if (!isPaused) {
      isPaused = true;
      pauseEnd = now + (failures == 0 ? 0 : PAUSE_NANOS << failures);
      failures = Math.min(failures + 1, MAX_DOUBLINGS);
    }
  }

  boolean isPaused() {
    return isPaused;
  }

  /**
   * Ends a pause that is over.
   *
   * @param responseTimeout see {@link ClientSessions.Access#responseTimeoutNanos}
   * @return whether a request that has no response must be repeated now
   */
  boolean tick(long now, long responseTimeout) {
    isPaused &= now - pauseEnd < 0;
    boolean isOverdue = responseTimeout > 0 && now - silentSince >= responseTimeout << timeouts;
    if (isOverdue) {
      timeouts = Math.min(timeouts + 1, MAX_DOUBLINGS);
    }
    if (isOverdue || responseTimeout == 0) {
      silentSince = now;
    }
    return isOverdue;
  }
}
