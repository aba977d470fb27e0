package io.balsa.raft.benchmarks;

import static io.balsa.raft.benchmarks.ClusterBenchmark.flag;
import static io.balsa.raft.benchmarks.StoreMember.OUTSTANDING;
import static io.balsa.raft.benchmarks.StoreMember.RATE;

import io.balsa.raft.benchmarks.StoreMember.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures the tutorial's {@link Store} in three processes without GC tuning, and prints a table
 * with a column for each size. The leader's process creates the load.
 *
 * <p>Arguments: {@code [--entries 10000,1000000] [--warmup 90] [--seconds 20]}.
 */
public final class StoreBenchmark {
  private final Map<String, List<String>> rows = new LinkedHashMap<>();
  private final int warmup;
  private final int seconds;

  private StoreBenchmark(List<String> flags) {
    warmup = Integer.parseInt(flag(flags, "--warmup", "90"));
    seconds = Integer.parseInt(flag(flags, "--seconds", "20"));
  }

  /**
   * Runs the benchmark.
   *
   * @param args see the class
   * @throws Exception if the cluster fails
   */
  public static void main(String[] args) throws Exception {
    List<String> flags = List.of(args);
    StoreBenchmark benchmark = new StoreBenchmark(flags);
    String[] sizes = flag(flags, "--entries", "10000,1000000").split(",");
    for (String entries : sizes) {
      benchmark.run(entries);
    }
    List<String> lines = new ArrayList<>();
    benchmark.rows.forEach(
        (name, cells) -> lines.add("| " + name + " | " + String.join(" | ", cells) + " |"));
    lines.add(1, "|---|" + "---|".repeat(sizes.length));
    lines.forEach(System.out::println);
  }

  private void run(String entries) throws Exception {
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
        List<String> arguments = new ArrayList<>(List.of(member, data.toString(), entries));
        arguments.addAll(members);
        processes.add(new MemberProcess(id, data, List.of(), StoreMember.class, arguments));
      }
      measure(processes);
    } finally {
      processes.forEach(MemberProcess::kill);
      BenchmarkDirectory.delete(dir);
    }
  }

  private void measure(List<MemberProcess> processes) throws Exception {
    MemberProcess leader = processes.get(0);
    processes.forEach(process -> process.ask(Request.READY));
    leader.ask(Request.FILL, warmup);
    add("entries", "%,d", leader.ask(Request.READY));
    add("writes/s, " + OUTSTANDING + " in flight", "%,d", leader.ask(Request.THROUGHPUT, seconds));
    processes.forEach(process -> process.ask(Request.READY));
    String write = "write at " + RATE + "/s";
    add("median " + write, "%.1f ms", leader.ask(Request.MEDIAN_NANOS, seconds) / 1e6);
    add(
        "longest " + write + ", with a snapshot",
        "%,.0f ms",
        leader.ask(Request.LONGEST_NANOS) / 1e6);
    add("pause in `snapshot()`", "%,.1f ms", leader.ask(Request.PAUSE_NANOS) / 1e6);
    add("live heap", "%d MiB", leader.ask(Request.LIVE_BYTES) >> 20);
    long start = System.nanoTime();
    leader.restart();
    add("restart after that snapshot", "%.1f s", (System.nanoTime() - start) / 1e9);
  }

  private void add(String row, String pattern, Number value) {
    rows.computeIfAbsent(row, name -> new ArrayList<>())
        .add(String.format(Locale.ROOT, pattern, value));
  }
}
