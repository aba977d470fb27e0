package io.balsa.raft.comparison;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Starts the cluster of one system, measures it, and checks the results. */
final class ServerRun {
  static final List<Integer> CONNECTIONS = List.of(1, 4);
  static final int CALLERS = 64;

  private static final int KEYS = 512;
  private static final int CONTENDERS = 8;
  private static final String PADDING = "x".repeat(246);
  private static final double WARM_UP_TRIAL_SECONDS = 0.25;
  private static final int MAX_SETTLE_SECONDS = 20;
  private static final int SETTLED_CPU_PERCENT = 10;

  /** A run begins with one of the first two steps, which start the cluster. */
  enum Step {
    COLD_START,
    WARM_UP,
    RATES,
    FAILOVER
  }

  private interface Measurement {
    Map<String, Double> run(double seconds) throws Exception;
  }

  private record Workload(String name, int callers, int connections, Measurement measurement) {}

  private final String system;
  private final ServerCluster cluster;
  private final Path results;
  private final List<Client> sessions = new ArrayList<>();
  private final String[] written = new String[KEYS];
  private final AtomicLong sequence = new AtomicLong(1_000_000_000);

  ServerRun(String system, ServerCluster cluster, Path results) {
    this.system = system;
    this.cluster = cluster;
    this.results = results;
  }

  /** Returns the subject of the samples of a system. */
  static String subject(String system, int connections) {
    return system + "/" + connections;
  }

  /** Appends each result to the file at once, so that a later failure does not lose it. */
  void perform(Step step, int seconds) throws Exception {
    switch (step) {
      case COLD_START -> Sample.append(results, "start", 0, subject(system, 1), start());
      case WARM_UP -> {
        start();
        warmUp(seconds);
        settle();
      }
      case RATES -> measureRates(seconds);
      case FAILOVER -> Sample.append(results, "failover", 0, subject(system, 1), killLeader());
    }
  }

  private void measureRates(int seconds) throws Exception {
    for (Workload load : workloads()) {
      Map<String, Double> values = load.measurement.run(seconds);
      Sample.append(results, load.name, load.callers, subject(system, load.connections), values);
    }
    settle();
    Map<String, Double> idle =
        Map.of("CPU %", cpuPercent(2 * seconds), "MiB", cluster.residentMebibytes());
    Sample.append(results, "idle", 0, subject(system, 1), idle);
  }

  private Map<String, Double> start() throws Exception {
    long startedAt = System.nanoTime();
    for (int member : ServerCluster.MEMBERS) {
      cluster.start(member);
    }
    List<Integer> leader = List.of(cluster.awaitLeader()); // the shortest path in each system
    Client client = cluster.connect(leader);
    client.create("probe", "");
    long readyAt = System.nanoTime();
    for (int key = 0; key < KEYS; key++) {
      client.create("key" + key, nextValue(key));
    }
    double putMillis = (System.nanoTime() - readyAt) / 1e6 / KEYS;
    sessions.add(client);
    while (sessions.size() < CONTENDERS) {
      sessions.add(cluster.connect(leader));
    }
    return Map.of(
        "s", (readyAt - startedAt) / 1e9, "put ms", putMillis, "MiB", cluster.residentMebibytes());
  }

  private List<Workload> workloads() {
    List<Workload> workloads = new ArrayList<>();
    CONNECTIONS.forEach(connections -> workloads.addAll(requests(CALLERS, connections)));
    workloads.addAll(requests(1, 1));
    workloads.add(new Workload("hand-over", 0, 1, this::handOvers));
    workloads.add(new Workload("watch", 0, 1, this::watch));
    return workloads;
  }

  private List<Workload> requests(int callers, int connections) {
    IntFunction<Client> clients = caller -> sessions.get(caller % connections);
    return List.of(
        new Workload("put", callers, connections, seconds -> puts(callers, clients, seconds)),
        new Workload("get", callers, connections, seconds -> gets(callers, clients, seconds)),
        new Workload("lock", callers, connections, seconds -> locks(callers, clients, seconds)));
  }

  /** Logs the rates of each pass, which show whether the warm-up is long enough. */
  private void warmUp(int seconds) throws Exception {
    long end = System.nanoTime() + SECONDS.toNanos(seconds);
    while (System.nanoTime() - end < 0) {
      List<Long> rates = new ArrayList<>();
      for (Workload load : workloads()) {
        rates.add(Math.round(load.measurement.run(WARM_UP_TRIAL_SECONDS).get("ops/s")));
      }
      System.err.println("warm-up, ops/s: " + rates);
    }
  }

  /** Returns a unique value of 256 bytes, which later reads of the key must return. */
  private String nextValue(int key) {
    written[key] = sequence.incrementAndGet() + PADDING;
    return written[key];
  }

  private CompletableFuture<?> verify(Client reader, int key) throws Exception {
    return reader.get("key" + key).thenAccept(v -> check(v.equals(written[key]), "a wrong value"));
  }

  private void verifyAll(Client reader, int keys) throws Exception {
    CompletableFuture<?>[] reads = new CompletableFuture<?>[keys];
    for (int key = 0; key < keys; key++) {
      reads[key] = verify(reader, key);
    }
    CompletableFuture.allOf(reads).get(30, SECONDS);
  }

  private static void check(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalStateException(problem);
    }
  }

  private Map<String, Double> puts(int callers, IntFunction<Client> clients, double seconds)
      throws Exception {
    Map<String, Double> result =
        new Trial(seconds)
            .asynchronous(callers, key -> clients.apply(key).put("key" + key, nextValue(key)));
    verifyAll(sessions.get(1), callers);
    return result;
  }

  private Map<String, Double> gets(int callers, IntFunction<Client> clients, double seconds)
      throws Exception {
    return new Trial(seconds).asynchronous(callers, key -> verify(clients.apply(key), key));
  }

  private Map<String, Double> locks(int callers, IntFunction<Client> clients, double seconds)
      throws Exception {
    Trial.Operation<Boolean> pair =
        caller -> {
          clients.apply(caller).lock("lock" + caller).close();
          return true;
        };
    return new Trial(seconds).blocking(callers, pair);
  }

  /** Counts only the grants that go to another session. */
  private Map<String, Double> handOvers(double seconds) throws Exception {
    AtomicInteger holder = new AtomicInteger(-1);
    Trial.Operation<Boolean> turn =
        caller -> {
          AutoCloseable grant = sessions.get(caller).lock("contended");
          try (grant) {
            int previous = holder.getAndSet(caller);
            Thread.yield();
            check(holder.get() == caller, "two holders");
            return previous != caller;
          }
        };
    return new Trial(seconds).blocking(CONTENDERS, turn);
  }

  /** Each put waits until another session has seen the previous value. */
  private Map<String, Double> watch(double seconds) throws Exception {
    Client client = sessions.get(0);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    AutoCloseable watch = sessions.get(1).watch("key0", seen::add);
    try (watch) {
      do {
        client.put("key0", nextValue(0)).get(); // until the watch has begun
      } while (!arrives(seen, 100));
      Trial.Operation<Boolean> change =
          caller -> {
            CompletableFuture<?> put = client.put("key0", nextValue(0));
            check(arrives(seen, 10_000), "the watcher missed a value");
            put.get();
            return true;
          };
      return new Trial(seconds).blocking(1, change);
    }
  }

  private boolean arrives(BlockingQueue<String> seen, long millis) throws InterruptedException {
    String value;
    do {
      value = seen.poll(millis, MILLISECONDS);
    } while (value != null && !value.equals(written[0]));
    return value != null;
  }

  /** Lets the JIT and the GC of the members finish. */
  private void settle() throws InterruptedException {
    for (int i = 0; i < MAX_SETTLE_SECONDS; i++) {
      if (cpuPercent(1) < SETTLED_CPU_PERCENT) {
        return;
      }
    }
    System.err.println("the members are still busy after " + MAX_SETTLE_SECONDS + " idle seconds");
  }

  private double cpuPercent(int seconds) throws InterruptedException {
    long start = System.nanoTime();
    double before = cluster.cpuNanos();
    SECONDS.sleep(seconds);
    return 100 * (cluster.cpuNanos() - before) / (System.nanoTime() - start);
  }

  /** Starts a put every 10 ms, so that the timeout of a lost request does not count. */
  private Map<String, Double> killLeader() throws Exception {
    int leader = cluster.awaitLeader();
    Client survivor = cluster.connect(ServerCluster.MEMBERS);
    new Trial(1).asynchronous(1, key -> survivor.put("key" + key, nextValue(key)));
    long killedAt = System.nanoTime();
    cluster.kill(leader);
    CompletableFuture<Long> first = new CompletableFuture<Long>().orTimeout(30, SECONDS);
    while (!first.isDone()) {
      survivor.put("probe", "").thenRun(() -> first.complete(System.nanoTime()));
      Thread.sleep(10);
    }
    double millis = (first.get() - killedAt) / 1e6;
    verifyAll(survivor, KEYS);
    cluster.start(leader);
    return Map.of("ms", millis);
  }
}
