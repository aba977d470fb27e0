package io.balsa.raft.benchmarks;

import static io.balsa.raft.benchmarks.ClusterBenchmark.flag;

import io.balsa.raft.client.RaftClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Compares linearizable reads of a remote client with those of a caller on the leader, in a {@link
 * ProcessCluster}. The two take turns. The results are medians, and the CPU time is that of all
 * four processes.
 *
 * <p>Arguments: {@code [--outstanding 512,64,1] [--warmup 60] [--rounds 5] [--seconds 3]}.
 */
public final class ReadBenchmark {
  static final byte[] QUERY = new byte[16];

  private record Result(double rate, double cpuMicros) {}

  private final RaftClient client;
  private final MemberProcess leader;
  private final int seconds;

  private ReadBenchmark(ProcessCluster cluster, int seconds) {
    client = cluster.groups.get(0);
    leader = cluster.leader();
    this.seconds = seconds;
  }

  /**
   * Runs the benchmark.
   *
   * @param args see the class
   * @throws Exception if the cluster fails
   */
  public static void main(String[] args) throws Exception {
    List<String> flags = List.of(args);
    List<Integer> loads =
        Stream.of(flag(flags, "--outstanding", "512,64,1").split(","))
            .map(Integer::valueOf)
            .toList();
    int warmup = Integer.parseInt(flag(flags, "--warmup", "60"));
    int rounds = Integer.parseInt(flag(flags, "--rounds", "5"));
    int seconds = Integer.parseInt(flag(flags, "--seconds", "3"));
    try (ProcessCluster cluster = new ProcessCluster(1, 1)) {
      ReadBenchmark benchmark = new ReadBenchmark(cluster, seconds);
      for (int i = 0; i * 2 * seconds < warmup; i++) {
        benchmark.compare(loads.get(i % loads.size()), 1);
      }
      System.out.println(
          "| in flight | local reads/s | CPU us | client reads/s | CPU us | client / local |");
      System.out.println("|---|---|---|---|---|---|");
      loads.forEach(outstanding -> System.out.println(benchmark.compare(outstanding, rounds)));
    }
  }

  /** Returns a row of the table. */
  private String compare(int outstanding, int rounds) {
    List<Result> local = new ArrayList<>();
    List<Result> remote = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      local.add(measure(() -> leader.ask(MemberMain.Request.READS, outstanding, seconds)));
      remote.add(measure(() -> ClosedLoop.run(() -> client.read(QUERY), outstanding, seconds)));
    }
    return String.format(
        Locale.ROOT,
        "| %d | %,.0f | %.1f | %,.0f | %.1f | %.2f |",
        outstanding,
        median(local, Result::rate),
        median(local, Result::cpuMicros),
        median(remote, Result::rate),
        median(remote, Result::cpuMicros),
        median(remote, Result::rate) / median(local, Result::rate));
  }

  private Result measure(Supplier<Long> load) {
    long before = cpuNanos();
    double reads = load.get();
    return new Result(reads / seconds, (cpuNanos() - before) / 1e3 / reads);
  }

  private static long cpuNanos() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.children())
        .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toNanos())
        .sum();
  }

  private static double median(List<Result> results, ToDoubleFunction<Result> metric) {
    return results.stream().mapToDouble(metric).sorted().toArray()[results.size() / 2];
  }
}
