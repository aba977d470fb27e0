package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** The problems that the status of a node names for some seconds. Thread-safe. */
final class RecentProblems {
  private static final int MAX_NAMED = 3;
  private static final long RECENT_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long BURST_NANOS = Duration.ofMillis(500).toNanos();
  private static final long MEMORY_NANOS = Duration.ofMinutes(1).toNanos();

  /** The latest report of a problem, the gap before it, and how long the status names it. */
  private record Report(long time, long gap, long nanos) {}

  private final Map<String, Report> reports = new ConcurrentSkipListMap<>();

  /** A periodic problem stays until its next report is overdue, so that the log gets it once. */
  void add(String problem, long now) {
    Report before = reports.get(problem);
    if (before != null && Math.abs(now - before.time) < BURST_NANOS) {
      return;
    }
    long gap = before == null || now - before.time >= MEMORY_NANOS ? 0 : now - before.time;
    long period = before == null ? 0 : Math.min(gap, before.gap); // two reports are no series
    reports.put(problem, new Report(now, gap, Math.max(RECENT_NANOS, period + period / 4)));
  }

  /** Returns an empty string if there is no recent problem. */
  String describe(long now) {
    if (reports.isEmpty()) {
      return "";
    }
    reports.values().removeIf(report -> now - report.time >= Math.max(report.nanos, MEMORY_NANOS));
    List<String> recent =
        reports.entrySet().stream()
            .filter(entry -> now - entry.getValue().time < entry.getValue().nanos)
            .map(Map.Entry::getKey)
            .toList();
    String named = recent.stream().limit(MAX_NAMED).collect(Collectors.joining("; "));
    int others = recent.size() - MAX_NAMED;
    return others > 0 ? named + "; the log names " + others + " more of this process" : named;
  }
}
