package io.balsa.raft.comparison;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Measures the library on the class path. The members write to the working directory. */
final class LibraryRun {
  private static final int IDLE_SECONDS = 10;

  /** The requests in flight during the warm-up, unless the options name some. */
  private static final int WARMUP_OUTSTANDING = 64;

  private final String library;
  private final Path results;
  private final Options options;

  private LibraryRun(String library, Path results, Options options) {
    this.library = library;
    this.results = results;
    this.options = options;
  }

  /**
   * Runs with the name of the library, the file for the results, the numbers of the members in this
   * process, the ports and the bind ports of all members, and the options.
   */
  public static void main(String[] args) {
    int status = 1;
    try {
      System.setProperty(RaftLibrary.VARIANT_PROPERTY, args[0].replaceFirst("[^+]*\\+?", ""));
      Options options = Options.parse(Arrays.copyOfRange(args, 5, args.length));
      new LibraryRun(args[0], Path.of(args[1]), options)
          .run(Options.numbers(args[2]), Options.numbers(args[3]), Options.numbers(args[4]));
      status = 0;
    } catch (Exception | Error e) {
      e.printStackTrace();
    }
    Runtime.getRuntime().halt(status); // some threads of a library may never end
  }

  private void run(List<Integer> members, List<Integer> ports, List<Integer> bindPorts)
      throws Exception {
    byte[] command = new byte[options.number("--payload")];
    new Random(1).nextBytes(command);
    int groups = options.number("--groups");
    Setup setup = new Setup(ports, bindPorts, Path.of("load").toAbsolutePath(), groups);
    long start = System.nanoTime();
    Cluster cluster = Cluster.start(setup, members);
    if (groups > 1) {
      measureIdle(groups, ports.size(), (System.nanoTime() - start) / 1e9);
    }
    int most = options.outstanding().stream().findFirst().orElse(WARMUP_OUTSTANDING);
    boolean isSeparate = members.size() < ports.size();
    boolean hasReads = cluster.hasQuorumReads() && !isSeparate;
    int warmup = options.number("--warmup") * (isSeparate ? 2 : 1); // each process has its own JIT
    Supplier<CompletableFuture<?>> write = () -> cluster.propose(command);
    long commands = Load.outstanding(write, most).run(warmup);
    for (int threads : options.list("--virtual")) { // callers that wait run other code
      commands += Load.threads(write, Thread.ofVirtual(), threads, 0).run(Math.ceilDiv(warmup, 16));
    }
    if (hasReads) {
      Load.outstanding(cluster::read, most).run(warmup / 2);
    }
    String writes =
        "writes of %,d bytes in %s"
            .formatted(command.length, isSeparate ? ports.size() + " processes" : "one process");
    commands += measure(writes, cluster, write);
    commands += measureServiceLoads(writes, write);
    if (cluster.sum() != commands * command.length) {
      throw new IOException("not each command was executed exactly once");
    }
    if (hasReads) {
      measure("quorum reads in one process", cluster, cluster::read);
    }
    int failovers = isSeparate ? 0 : options.number("--failovers");
    if (failovers > 0) {
      cluster.kill(); // takes long with many groups
    }
    for (int i = 1; i <= failovers; i++) {
      List<Integer> newPorts = Setup.freePorts(ports.size());
      Setup other = new Setup(newPorts, newPorts, Path.of("failover" + i).toAbsolutePath(), 1);
      Cluster next = Cluster.start(other, IntStream.range(0, ports.size()).boxed().toList());
      Sample.append(results, "failover", 0, library, Map.of("ms", next.failoverNanos() / 1e6));
      next.kill();
    }
  }

  /** Measures the CPU time of groups without requests, and the number of threads. */
  private void measureIdle(int groups, int hosts, double startSeconds) throws Exception {
    TimeUnit.SECONDS.sleep(IDLE_SECONDS); // the just-in-time compiler still works for a while
    Usage before = Usage.now();
    TimeUnit.SECONDS.sleep(IDLE_SECONDS);
    Usage after = Usage.now();
    double cpu = after.cpuNanos() - before.cpuNanos();
    Map<String, Double> values = new LinkedHashMap<>();
    values.put("s until all have a leader", startSeconds);
    values.put("% of a core for each host", 100 * cpu / (after.nanos() - before.nanos()) / hosts);
    values.put("threads of all hosts", (double) Thread.getAllStackTraces().size());
    Sample.append(results, groups + " idle groups", 0, library, values);
  }

  private long measure(String load, Cluster cluster, Supplier<CompletableFuture<?>> request)
      throws Exception {
    long requests = 0;
    for (int outstanding : options.outstanding()) { // most first, which also warms up the others
      cluster.findLeader();
      Map<String, Double> values = new LinkedHashMap<>();
      requests +=
          Load.outstanding(request, outstanding).measure(options.number("--seconds"), values);
      Sample.append(results, load, outstanding, library, values);
    }
    return requests;
  }

  private long measureServiceLoads(String writes, Supplier<CompletableFuture<?>> write)
      throws Exception {
    long requests = measureThreads("--threads", "threads", Thread.ofPlatform(), writes, write);
    requests += measureThreads("--virtual", "virtual threads", Thread.ofVirtual(), writes, write);
    for (int rate : options.list("--arrivals")) {
      String name = "%,d random arrivals per second, %s".formatted(rate, writes);
      requests += measure(name, Load.arrivals(write, rate));
    }
    for (int bulk : options.list("--beside")) {
      String name = "one caller beside %d in flight, %s".formatted(bulk, writes);
      requests += measure(name, Load.outstanding(write, 1), Load.outstanding(write, bulk));
    }
    return requests;
  }

  private long measureThreads(
      String option,
      String noun,
      Thread.Builder kind,
      String writes,
      Supplier<CompletableFuture<?>> write)
      throws Exception {
    long requests = 0;
    for (int threads : options.list(option)) {
      for (int think : options.list("--think-micros")) {
        String pause = think > 0 ? " that think %,d µs".formatted(think) : "";
        String name = "%,d %s%s, %s".formatted(threads, noun, pause, writes);
        requests += measure(name, Load.threads(write, kind, threads, think));
      }
    }
    return requests;
  }

  private long measure(String name, Load load, Load... beside) throws Exception {
    Map<String, Double> values = new LinkedHashMap<>();
    long requests = load.measure(options.number("--seconds"), values, beside);
    Sample.append(results, name, 0, library, values);
    return requests;
  }
}
