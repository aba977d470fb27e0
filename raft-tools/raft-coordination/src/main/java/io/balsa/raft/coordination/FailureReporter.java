package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the failures of an action that is repeated. The status of the local node names each of
 * them, and the log repeats a problem once a minute. Thread-safe.
 */
final class FailureReporter {
  private static final BackgroundLogger LOG = new BackgroundLogger(FailureReporter.class);
  private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

  private final ClusterAccess access;

  /** The time of the latest line for each problem. An action has only a few problems. */
  private final Map<String, Long> loggedAt = new HashMap<>();

  FailureReporter(ClusterAccess access) {
    this.access = access;
  }

  /**
   * Reports a failure.
   *
   * @param details only for the log; a change of them is no new problem
   */
  synchronized void report(String problem, String details, @Nullable Throwable cause) {
    long now = access.nanoTime();
    Long before = loggedAt.get(problem);
    if (before == null || now - before >= QUIET_NANOS) {
      LOG.error("{}; {}", problem, details, cause);
      loggedAt.put(problem, now);
    }
    access.report(problem + "; see the log");
  }
}
