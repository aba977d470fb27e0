package io.balsa.raft.internal.monitor;

import java.time.Duration;

/**
 * The durations from which on a request or a pause matters, in nanoseconds.
 *
 * @param slow worth a log line: half an election timeout
 * @param noticeable a problem if it is the rule: the same, but at least half a second
 * @param late the default timeout of callers: ten election timeouts, and at least ten seconds
 */
record Thresholds(long slow, long noticeable, long late) {
  static Thresholds of(Duration electionTimeout) {
    long timeout = electionTimeout.toNanos();
    long scale = Math.max(timeout, Duration.ofSeconds(1).toNanos());
    return new Thresholds(timeout / 2, scale / 2, 10 * scale);
  }
}
