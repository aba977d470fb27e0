package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** The problems that the status of a node reports for 5 s. Thread-safe. */
final class RecentProblems {
  private static final int MAX_NAMED = 3;
  private static final long RECENT_NANOS = Duration.ofSeconds(5).toNanos();

  private final Map<String, Long> reportedAt = new ConcurrentSkipListMap<>();

  void add(String problem, long now) {
    reportedAt.put(problem, now);
  }

  /** Returns an empty string if there is no recent problem. */
  String describe(long now) {
    if (reportedAt.isEmpty()) {
      return "";
    }
    reportedAt.values().removeIf(time -> now - time >= RECENT_NANOS);
    List<String> recent = List.copyOf(reportedAt.keySet());
    String named = recent.stream().limit(MAX_NAMED).collect(Collectors.joining("; "));
    int others = recent.size() - MAX_NAMED;
    return others > 0 ? named + "; the log names " + others + " more of this process" : named;
  }
}
