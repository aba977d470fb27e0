package io.balsa.raft.internal.host;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the similar log lines of the groups of a host. Otherwise, each pause of the process and
 * each lost host would cause a line for each group. Thread-safe.
 */
final class LogLimiter {
  static final int LINES = 20;

  private static final BackgroundLogger LOG = new BackgroundLogger(LogLimiter.class);
  private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();

  /** Lines are similar if this number of their first characters is equal, without the digits. */
  private static final int PATTERN_LENGTH = 32;

  private final String host;
  private final Map<String, Integer> counts = new HashMap<>();
  private long periodStart;

  LogLimiter(String host, long now) {
    this.host = host;
    periodStart = now;
  }

  /** Counts a line, and returns whether it is within the limit. */
  synchronized boolean permits(String text, long now) {
    if (Math.abs(now - periodStart) >= PERIOD_NANOS) {
      periodStart = now;
      counts.clear();
    }
    int count = counts.merge(pattern(text), 1, Integer::sum);
    if (count == LINES + 1) {
      LOG.info(
          "{}: for at most a minute, further lines like \"{}\" have the level DEBUG. The command"
              + " balsa events shows those of one group",
          HostLink.HOSTS + "/" + host,
          text);
    }
    return count <= LINES;
  }

  private static String pattern(String text) {
    StringBuilder pattern = new StringBuilder();
    for (int i = 0; i < text.length() && pattern.length() < PATTERN_LENGTH; i++) {
      if (!Character.isDigit(text.charAt(i))) {
        pattern.append(text.charAt(i));
      }
    }
    return pattern.toString();
  }
}
