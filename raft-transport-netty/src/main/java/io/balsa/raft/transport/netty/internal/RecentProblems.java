package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The conditions that a transport notices only while a peer or client tries to connect. Each one
 * lasts longer than the pause between two attempts. Thread-safe.
 */
final class RecentProblems {
  static final Duration MEMORY = Duration.ofSeconds(15);

  private record Report(Problem problem, long time) {}

  private final Map<Condition, Report> latest = new EnumMap<>(Condition.class);
  private final LongSupplier nanoTime;

  RecentProblems(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized void report(Condition condition, String detail) {
    latest.put(condition, new Report(new Problem(condition, detail), nanoTime.getAsLong()));
  }

  synchronized List<Problem> current() {
    if (latest.isEmpty()) {
      return List.of();
    }
    latest.values().removeIf(report -> nanoTime.getAsLong() - report.time >= MEMORY.toNanos());
    return latest.values().stream().map(Report::problem).toList();
  }
}
