package io.balsa.raft.benchmarks;

import static io.balsa.raft.benchmarks.ClusterBenchmark.flag;

import io.balsa.raft.benchmarks.Caller.Call;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the calls of a service, from virtual threads that each wait for their result. They run
 * on the leader, on a follower, and in a remote client, each in a process of its own.
 *
 * <p>Arguments: {@code [--calls WRITE,...] [--threads 1,64,1000] [--warmup 20] [--seconds 2]}. A
 * read finds rows only after its write. The warm-up precedes each row of the table. The first row
 * follows three more in each process.
 */
@NullMarked
public final class CallsBenchmark {
  private static final List<String> PLACES = List.of("leader", "follower", "client");
  private static final int WARMUP_THREADS = 256;

  private CallsBenchmark() {}

  /**
   * Runs the benchmark.
   *
   * @param args see the class
   * @throws Exception if the cluster fails
   */
  public static void main(String[] args) throws Exception {
    List<String> members = new ArrayList<>();
    for (String id : BenchmarkCluster.IDS) {
      members.add(id + "=127.0.0.1:" + BenchmarkCluster.freePort());
    }
    Path dir = BenchmarkDirectory.create();
    List<MemberProcess> processes = new ArrayList<>();
    try {
      for (String id : Stream.concat(BenchmarkCluster.IDS.stream(), Stream.of("client")).toList()) {
        Path data = dir.resolve(id);
        List<String> arguments = new ArrayList<>(List.of(id, data.toString()));
        arguments.addAll(members);
        processes.add(new MemberProcess(id, data, List.of(), Caller.class, arguments));
      }
      measure(List.of(processes.getFirst(), processes.get(1), processes.getLast()), List.of(args));
    } finally {
      processes.forEach(MemberProcess::kill);
      BenchmarkDirectory.delete(dir);
    }
  }

  private static void measure(List<MemberProcess> callers, List<String> flags) {
    String all = Stream.of(Call.values()).map(Call::name).collect(Collectors.joining(","));
    List<Call> calls =
        Stream.of(flag(flags, "--calls", all).split(",")).map(Call::valueOf).toList();
    List<Integer> threads =
        Stream.of(flag(flags, "--threads", "1,64,1000").split(",")).map(Integer::valueOf).toList();
    int warmup = Integer.parseInt(flag(flags, "--warmup", "20"));
    int seconds = Integer.parseInt(flag(flags, "--seconds", "2"));

    callers.forEach(caller -> caller.ask(Call.WRITE, WARMUP_THREADS, 3 * warmup));
    System.out.print("| calls per second | caller |");
    threads.forEach(count -> System.out.printf(Locale.ROOT, " %,d |", count));
    System.out.println("\n|---|---|" + "---|".repeat(threads.size()));
    for (Call call : calls) {
      for (int i = 0; i < callers.size(); i++) {
        callers.get(i).ask(call, WARMUP_THREADS, warmup);
        StringBuilder row =
            new StringBuilder("| " + (i == 0 ? call.title : "") + " | " + PLACES.get(i));
        for (int count : threads) {
          row.append(
              String.format(Locale.ROOT, " | %,d", callers.get(i).ask(call, count, seconds)));
        }
        System.out.println(row + " |");
      }
    }
  }
}
