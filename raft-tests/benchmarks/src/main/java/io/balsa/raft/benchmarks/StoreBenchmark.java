package io.balsa.raft.benchmarks;

import static io.balsa.raft.benchmarks.ClusterBenchmark.flag;
import static io.balsa.raft.benchmarks.StoreMember.OUTSTANDING;
import static io.balsa.raft.benchmarks.StoreMember.RATE;

import io.balsa.raft.benchmarks.Store.Subject;
import io.balsa.raft.benchmarks.StoreMember.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures each {@link Store} in three processes without GC tuning, and prints a table for each
 * size, with a column for each store. The leader's process creates the load. A cluster grows from
 * one size to the next, so that its followers warm up only once.
 *
 * <p>Arguments: {@code [--entries 10000,1000000] [--warmup 30] [--seconds 10]}.
 */
public final class StoreBenchmark {
  private final List<Results> sizes;
  private final int warmup;
  private final int seconds;

  /** The figures for one size. Each row has a cell for each store that has run. */
  private static final class Results {
    final int entries;
    final Map<String, List<String>> rows = new LinkedHashMap<>();
    final List<Long> rates = new ArrayList<>();

    Results(int entries) {
      this.entries = entries;
    }

    void add(String row, String pattern, Object value) {
      rows.computeIfAbsent(row, _ -> new ArrayList<>())
          .add(String.format(Locale.ROOT, pattern, value));
    }

    void print() {
      List<String> lines = new ArrayList<>();
      rows.forEach(
          (name, cells) -> lines.add("| " + name + " | " + String.join(" | ", cells) + " |"));
      lines.add(1, "|---|" + "---|".repeat(rates.size()));
      System.out.println(String.join("\n", lines) + "\n");
    }
  }

  private StoreBenchmark(List<String> flags) {
    sizes =
        Stream.of(flag(flags, "--entries", "10000,1000000").split(","))
            .map(Integer::valueOf)
            .sorted()
            .map(Results::new)
            .toList();
    warmup = Integer.parseInt(flag(flags, "--warmup", "30"));
    seconds = Integer.parseInt(flag(flags, "--seconds", "10"));
  }

  /**
   * Runs the benchmark.
   *
   * @param args see the class
   * @throws Exception if the cluster fails
   */
  public static void main(String[] args) throws Exception {
    StoreBenchmark benchmark = new StoreBenchmark(List.of(args));
    for (Subject subject : Subject.values()) {
      benchmark.run(subject);
    }
    benchmark.sizes.forEach(Results::print);
  }

  private void run(Subject subject) throws Exception {
    List<String> members = new ArrayList<>();
    for (String id : BenchmarkCluster.IDS) {
      members.add(id + "=127.0.0.1:" + BenchmarkCluster.freePort());
    }
    Path dir = BenchmarkDirectory.create();
    List<MemberProcess> processes = new ArrayList<>();
    try {
      for (String member : members) {
        String id = member.split("=")[0];
        Path data = dir.resolve(id);
        List<String> arguments = new ArrayList<>(List.of(member, data.toString(), subject.name()));
        arguments.addAll(members);
        processes.add(new MemberProcess(id, data, List.of(), StoreMember.class, arguments));
      }
      for (Results size : sizes) {
        measure(subject, processes, size);
      }
    } finally {
      processes.forEach(MemberProcess::kill);
      BenchmarkDirectory.delete(dir);
    }
  }

  private void measure(Subject subject, List<MemberProcess> processes, Results size)
      throws Exception {
    MemberProcess leader = processes.get(0);
    processes.forEach(process -> process.ask(Request.READY));
    leader.ask(Request.FILL, warmup, size.entries);
    size.add(
        String.format(Locale.ROOT, "%,d entries", leader.ask(Request.READY)), "%s", subject.title);
    long rate = leader.ask(Request.THROUGHPUT, seconds);
    size.rates.add(rate);
    size.add("writes/s, " + OUTSTANDING + " in flight", "%,d", rate);
    size.add("relative to the first column", "%.2f", (double) rate / size.rates.getFirst());
    processes.forEach(process -> process.ask(Request.READY));

    String write = "write at " + RATE + "/s";
    int half = Math.ceilDiv(seconds, 2);
    size.add("scans in " + half + " s", "%,d", leader.ask(Request.SCANS, half));
    size.add(
        "longest " + write + ", during scans", "%,.0f ms", leader.ask(Request.LONGEST_NANOS) / 1e6);
    size.add("median " + write, "%.1f ms", leader.ask(Request.MEDIAN_NANOS, half) / 1e6);
    size.add(
        "longest " + write + ", with a snapshot",
        "%,.0f ms",
        leader.ask(Request.LONGEST_NANOS) / 1e6);
    size.add("pause in `snapshot()`", "%,.2f ms", leader.ask(Request.PAUSE_NANOS) / 1e6);
    size.add("live heap", "%d MiB", leader.ask(Request.LIVE_BYTES) >> 20);
    long start = System.nanoTime();
    leader.restart();
    size.add("restart after that snapshot", "%.1f s", (System.nanoTime() - start) / 1e9);
  }
}
