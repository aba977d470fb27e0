package io.balsa.raft.benchmarks;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures how fast a follower catches up, from the log and from a snapshot, and measures the cost
 * of a large state. The benchmark runs three nodes in this process, which communicate over loopback
 * TCP and sync to disk. The results are printed as Markdown.
 *
 * <p>Arguments: {@code [--parts log,snapshot,capture,heap] [--entries 200000] [--state MIB, 256]
 * [--captured MIB, 1024] [--received MIB, 1024] [--load 64]}.
 */
public final class CatchUpBenchmark {
  private static final int COMMAND_BYTES = 256;
  private static final int FILL_OUTSTANDING = 512;
  private static final int BEFORE_SECONDS = 4;
  private static final int WARMUP_SECONDS = 3;
  private static final int CAPTURES = 2;
  private static final int TIMEOUT_SECONDS = 120;
  private static final int FEW_COMMANDS = 100;
  private static final double MIB_IN_MB = 1.048576;

  private final Path dir;
  private final int load;

  private CatchUpBenchmark(Path dir, int load) {
    this.dir = dir;
    this.load = load;
  }

  /**
   * Runs the benchmark.
   *
   * @param args see the class
   * @throws Exception if a cluster or the disk fails
   */
  public static void main(String[] args) throws Exception {
    List<String> flags = List.of(args);
    List<String> parts = List.of(flag(flags, "--parts", "log,snapshot,capture,heap").split(","));
    int entries = Integer.parseInt(flag(flags, "--entries", "200000"));
    int load = Integer.parseInt(flag(flags, "--load", "64"));
    for (String part : parts) {
      Path dir = BenchmarkDirectory.create();
      CatchUpBenchmark benchmark = new CatchUpBenchmark(dir, load);
      try {
        switch (part) {
          case "log" -> benchmark.byLog(entries);
          case "snapshot" -> benchmark.bySnapshot(size(flags, "--state", "256"));
          case "capture" -> benchmark.capture(size(flags, "--captured", "1024"));
          case "heap" -> benchmark.smallHeap(size(flags, "--received", "1024"));
          default -> throw new IllegalArgumentException("unknown part: " + part);
        }
      } finally {
        BenchmarkDirectory.delete(dir);
      }
    }
  }

  private static String flag(List<String> flags, String name, String defaultValue) {
    int i = flags.indexOf(name);
    return i < 0 ? defaultValue : flags.get(i + 1);
  }

  private static int size(List<String> flags, String name, String defaultValue) {
    return Integer.parseInt(flag(flags, name, defaultValue));
  }

  private static double secondsSince(long start) {
    return (System.nanoTime() - start) / 1e9;
  }

  private void byLog(int entries) throws Exception {
    System.out.printf("%nA follower that has missed %,d entries of 256 bytes.%n%n", entries);
    System.out.println(
        "| load | entries received | s | entries/s | MB/s | commands/s, compared with before |");
    System.out.println("|---|---|---|---|---|---|");
    Table table = Table.filled(1);
    for (int outstanding : new int[] {0, load}) {
      try (ThreeNodeCluster cluster =
          ThreeNodeCluster.start(dir.resolve("log-" + outstanding), table)) {
        int follower = cluster.follower();
        cluster.stop(follower);
        CommandLoad.run(cluster.node(cluster.leader()), FILL_OUTSTANDING, entries);
        measureCatchUp(
            cluster,
            follower,
            outstanding,
            catchUp -> {
              double n = cluster.node(follower).status().appliedIndex() - catchUp.from;
              return String.format(
                  "%,.0f | %.2f | %,.0f | %.1f",
                  n,
                  catchUp.seconds,
                  n / catchUp.seconds,
                  n * COMMAND_BYTES / 1e6 / catchUp.seconds);
            });
      }
    }
  }

  private void bySnapshot(int mebibytes) throws Exception {
    System.out.printf("%nA follower that needs a snapshot of %,d MiB.%n%n", mebibytes);
    System.out.println(
        "| load | received in s | MB/s | restored in s | MB/s | total s | commands/s, compared with"
            + " before |");
    System.out.println("|---|---|---|---|---|---|---|");
    Table table = Table.filled(mebibytes);
    for (int outstanding : new int[] {0, load}) {
      try (ThreeNodeCluster cluster =
          ThreeNodeCluster.start(dir.resolve("snapshot-" + outstanding), table)) {
        int follower = cluster.follower();
        cluster.stop(follower);
        takeTwoSnapshots(cluster, follower);
        measureCatchUp(
            cluster,
            follower,
            outstanding,
            catchUp -> {
              double restored = cluster.machine(follower).restoreNanos() / 1e9;
              if (restored == 0) {
                throw new IllegalStateException(
                    "the follower received the log instead of a snapshot");
              }
              double received = catchUp.seconds - restored;
              double size = mebibytes * MIB_IN_MB;
              return String.format(
                  "%.2f | %.0f | %.2f | %.0f | %.2f",
                  received, size / received, restored, size / restored, catchUp.seconds);
            });
      }
    }
  }

  /** A node keeps its log from the second latest snapshot on, so this method takes two. */
  private static void takeTwoSnapshots(ThreeNodeCluster cluster, int follower) throws Exception {
    for (int i = 0; i < 2; i++) {
      CommandLoad.run(cluster.node(cluster.leader()), 1, FEW_COMMANDS);
      cluster.awaitCaughtUp(3 - cluster.leader() - follower);
      for (int node = 0; node < 3; node++) {
        if (node != follower) {
          cluster.node(node).snapshot().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
      }
    }
  }

  /** The previous applied index of a follower, and the seconds until it had caught up. */
  private record CatchUp(long from, double seconds) {}

  /** Formats the columns about the follower. */
  private interface Columns {
    String format(CatchUp catchUp);
  }

  private static void measureCatchUp(
      ThreeNodeCluster cluster, int follower, int outstanding, Columns columns) throws Exception {
    long from = cluster.node(follower).status().appliedIndex();
    try (CommandLoad load = CommandLoad.start(cluster.node(cluster.leader()), outstanding)) {
      double before = outstanding == 0 ? 0 : load.rate(BEFORE_SECONDS);
      long completed = load.completed();
      long start = System.nanoTime();
      cluster.start(follower);
      cluster.awaitCaughtUp(follower);
      double seconds = secondsSince(start);
      double meanwhile = (load.completed() - completed) / seconds;
      System.out.printf(
          "| %s | %s | %s |%n",
          outstanding == 0 ? "none" : outstanding + " outstanding",
          columns.format(new CatchUp(from, seconds)),
          outstanding == 0
              ? ""
              : String.format("%,.0f of %,.0f: %.2f", meanwhile, before, meanwhile / before));
    }
  }

  private void capture(int mebibytes) throws Exception {
    System.out.printf(
        "%nThe leader's state of %,d MiB, %d commands outstanding.%n%n", mebibytes, load);
    System.out.println(
        "| | s | snapshot() ms | longest gap between commands ms | commands/s | written MB/s | with"
            + " force MB/s |");
    System.out.println("|---|---|---|---|---|---|---|");
    try (ThreeNodeCluster cluster =
            ThreeNodeCluster.start(dir.resolve("capture"), Table.filled(mebibytes));
        CommandLoad commands = CommandLoad.start(cluster.node(cluster.leader()), load)) {
      commands.rate(WARMUP_SECONDS);
      int leader = cluster.leader();
      for (int i = 0; i < CAPTURES; i++) {
        double seconds = measureSnapshot(cluster, leader, commands, mebibytes * MIB_IN_MB);
        TimeUnit.SECONDS.sleep(1);
        measureWithoutSnapshot(cluster.machine(leader), commands, seconds);
      }
    }
  }

  private static double measureSnapshot(
      ThreeNodeCluster cluster, int leader, CommandLoad commands, double megabytes)
      throws Exception {
    TableMachine machine = cluster.machine(leader);
    machine.longestGapNanos();
    long completed = commands.completed();
    long start = System.nanoTime();
    CompletableFuture<Long> snapshot = cluster.node(leader).snapshot();
    snapshot.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    double seconds = secondsSince(start);
    System.out.printf(
        "| during a snapshot | %.1f | %.3f | %.0f | %,.0f | %.0f | %.0f |%n",
        seconds,
        machine.captureNanos() / 1e6,
        machine.longestGapNanos() / 1e6,
        (commands.completed() - completed) / seconds,
        megabytes * 1e9 / machine.writeNanos(),
        megabytes / seconds);
    return seconds;
  }

  /** Measures for as long as the snapshot took, because longer runs have longer gaps. */
  private static void measureWithoutSnapshot(
      TableMachine machine, CommandLoad commands, double seconds) throws InterruptedException {
    machine.longestGapNanos();
    long completed = commands.completed();
    TimeUnit.MILLISECONDS.sleep((long) (1_000 * seconds));
    System.out.printf(
        "| without a snapshot | %.1f | | %.0f | %,.0f | | |%n",
        seconds, machine.longestGapNanos() / 1e6, (commands.completed() - completed) / seconds);
  }

  private void smallHeap(int mebibytes) throws Exception {
    System.out.printf("%nA new member with a small heap receives a snapshot.%n%n");
    System.out.println(
        "| snapshot MiB | -Xmx MiB | peak heap MiB | peak resident MiB | s | MB/s |");
    System.out.println("|---|---|---|---|---|---|");
    System.out.println(new SmallHeapReceipt(dir, mebibytes).run());
  }
}
