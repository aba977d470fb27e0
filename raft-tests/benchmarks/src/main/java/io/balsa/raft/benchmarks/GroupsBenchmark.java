package io.balsa.raft.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.Transport;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures three hosts with many groups in this process, which communicate over loopback TCP and
 * sync to disk. Prints the time until all groups have a leader, the CPU time of idle groups, and
 * the time until all groups have a leader again after the connections of a host have closed.
 *
 * <p>With {@code --outstanding}, measures commands instead, with so many pending commands in each
 * group. Three other hosts have one group with as many pending commands as all groups together. The
 * two loads alternate, so that a change in the speed of the machine affects both.
 *
 * <p>With {@code --overload}, measures the latency of one group instead, while a second group has
 * so many pending commands.
 *
 * <p>Arguments: {@code [--groups 1000] [--outstanding 8] [--overload 20000] [--warmup 40] [--rounds
 * 5] [--seconds 5] [--restart] [--timeout 1]}. With many groups, the just-in-time compiler needs
 * half a minute to reach the full speed. The last argument is the election timeout in seconds. On a
 * busy machine, a longer one shows how much CPU time an idle machine needs.
 */
public final class GroupsBenchmark {
  private static final int HOSTS = 3;

  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** Counts its commands. */
  private static final class CommandCounter implements StateMachine {
    private static final byte[] NOTHING = {};
    private long count;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      count++;
      return NOTHING;
    }

    @Override
    public SnapshotWriter snapshot() {
      long image = count;
      return out -> new DataOutputStream(out).writeLong(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = new DataInputStream(snapshot).readLong();
    }
  }

  private final int groups;
  private final Duration electionTimeout;
  private final Path dir;
  private final List<Transport> transports = new ArrayList<>();
  private final List<RaftHost<CommandCounter>> hosts = new ArrayList<>();
  private final String[] members = new String[HOSTS];

  private GroupsBenchmark(int groups, Duration electionTimeout, Path dir) {
    this.groups = groups;
    this.electionTimeout = electionTimeout;
    this.dir = dir;
  }

  /**
   * Runs the benchmark.
   *
   * @param args see the class
   * @throws Exception if a host or the disk fails
   */
  public static void main(String[] args) throws Exception {
    List<String> flags = List.of(args);
    int groups = number(flags, "--groups", 1000);
    int seconds = number(flags, "--seconds", 5);
    Path dir = BenchmarkDirectory.create();
    Duration electionTimeout = Duration.ofSeconds(number(flags, "--timeout", 1));
    GroupsBenchmark benchmark = new GroupsBenchmark(groups, electionTimeout, dir);
    try {
      benchmark.start("new groups");
      if (flags.contains("--restart")) {
        benchmark.close();
        benchmark.start("restarted groups");
      }
      if (flags.contains("--outstanding")) {
        GroupsBenchmark single = new GroupsBenchmark(1, electionTimeout, dir.resolve("single"));
        single.start("new group");
        benchmark.compareWith(single, flags, seconds);
        single.close();
      } else if (flags.contains("--overload")) {
        benchmark.measureOverload(flags, seconds);
      } else {
        benchmark.measureIdle(seconds);
        benchmark.measureLoss();
      }
      benchmark.close();
    } finally {
      BenchmarkDirectory.delete(dir);
    }
  }

  private static int number(List<String> flags, String name, int defaultValue) {
    int i = flags.indexOf(name);
    return i < 0 ? defaultValue : Integer.parseInt(flags.get(i + 1));
  }

  private static double seconds(long since) {
    return (System.nanoTime() - since) / 1e9;
  }

  private void start(String what) throws Exception {
    long start = System.nanoTime();
    double cpu = cpuSeconds();
    boolean isNew = members[0] == null;
    for (int h = 0; h < HOSTS; h++) {
      String id = "h" + (h + 1);
      NettyTransport transport =
          NettyTransport.insecure(
              members[h] == null ? "127.0.0.1:0" : members[h].substring(id.length() + 1));
      members[h] = id + "=" + transport.address();
      transports.add(transport);
    }
    hosts.addAll(IntStream.range(0, HOSTS).parallel().mapToObj(this::startHost).toList());
    if (isNew) {
      IntStream.range(0, HOSTS).parallel().forEach(this::createGroups);
    }
    double started = seconds(start);
    awaitLeaders(hosts);
    awaitVoters();
    System.out.printf(
        "%d %s: started after %.1f s, all have a leader and three voters after %.1f s (CPU time %.1f s);"
            + " leaders of the hosts: %s%n",
        groups, what, started, seconds(start), cpuSeconds() - cpu, Arrays.toString(leaders()));
  }

  private RaftHost<CommandCounter> startHost(int index) {
    String id = "h" + (index + 1);
    try {
      return RaftHost.builder(id, group -> new CommandCounter())
          .storage(FileHostStorage.open(dir.resolve(id)))
          .transport(transports.get(index))
          .electionTimeout(electionTimeout)
          .start();
    } catch (IOException e) {
      throw new IllegalStateException("could not start a host", e);
    }
  }

  private void createGroups(int host) {
    try {
      for (int g = host; g < groups; g += HOSTS) {
        hosts.get(host).createGroup("g" + g, members);
      }
    } catch (IOException e) {
      throw new IllegalStateException("could not create a group", e);
    }
  }

  private void awaitLeaders(List<RaftHost<CommandCounter>> running) {
    awaitEachGroup(running, status -> status.role() == Role.LEADER);
  }

  private void awaitVoters() {
    for (RaftHost<CommandCounter> host : hosts) {
      awaitEachGroup(List.of(host), status -> status.configuration().isVoter(host.id()));
    }
  }

  /** Waits until a condition holds for each group, on any of the given hosts. */
  private void awaitEachGroup(List<RaftHost<CommandCounter>> among, Predicate<NodeStatus> holds) {
    long end = System.nanoTime() + LIMIT_NANOS;
    for (int g = 0; g < groups; g++) {
      while (nodes(among, "g" + g).stream().noneMatch(n -> n != null && holds.test(n.status()))) {
        if (System.nanoTime() > end) {
          throw new IllegalStateException("group g" + g + " is not ready");
        }
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  private static List<? extends RaftNode<?>> nodes(
      List<RaftHost<CommandCounter>> hosts, String group) {
    return hosts.stream().map(host -> host.group(group)).toList();
  }

  private long[] leaders() {
    return hosts.stream()
        .mapToLong(host ->
            host.groups().values().stream()
                .filter(node -> node.status().role() == Role.LEADER)
                .count())
        .toArray();
  }

  private void measureIdle(int seconds) throws InterruptedException {
    long idleSince = System.nanoTime();
    awaitQuiescence();
    System.out.printf("%d members quiesce after %.1f s%n", quiescent(), seconds(idleSince));
    double cpu = threadSeconds();
    long start = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    double cores = (threadSeconds() - cpu) / seconds(start);
    System.gc();
    System.out.printf(
        "idle: %.1f %% of a core for each host, %d threads for all hosts, %d KiB for each member%n",
        100 * cores / HOSTS,
        ManagementFactory.getThreadMXBean().getThreadCount(),
        (ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 10)
            / groups
            / HOSTS);
  }

  private void awaitQuiescence() throws InterruptedException {
    long start = System.nanoTime();
    while (quiescent() < (long) groups * HOSTS && seconds(start) < 60) {
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  private long quiescent() {
    return hosts.stream()
        .flatMap(host -> host.groups().values().stream())
        .filter(RaftNode::isQuiescent)
        .count();
  }

  /** Returns the CPU time that this process has used so far. */
  private static double cpuSeconds() {
    var os = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return os.getProcessCpuTime() / 1e9;
  }

  /** Returns the CPU time of the Java threads. The compiler of the JVM works for minutes. */
  private static double threadSeconds() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return LongStream.of(threads.getAllThreadIds()).map(threads::getThreadCpuTime).sum() / 1e9;
  }

  /** Each group of the lost host logs its failure, which would hide the results. */
  private static void hideExpectedFailures() {
    System.setErr(
        new PrintStream(System.err, true) {
          @Override
          public void println(String line) {
            if (!line.contains("the transport was closed while")) {
              super.println(line);
            }
          }
        });
  }

  private void measureLoss() throws IOException {
    hideExpectedFailures();
    long lost = leaders()[0];
    long start = System.nanoTime();
    double cpu = cpuSeconds();
    transports.get(0).close();
    awaitLeaders(hosts.subList(1, HOSTS));
    System.out.printf(
        "loss of a host that led %d groups: all have a leader after %.1f s (CPU time %.1f s)%n",
        lost, seconds(start), cpuSeconds() - cpu);
  }

  private void compareWith(GroupsBenchmark single, List<String> flags, int seconds)
      throws InterruptedException {
    int outstanding = number(flags, "--outstanding", 8);
    int warmup = number(flags, "--warmup", 40);
    single.warmUp(groups * outstanding, Math.min(warmup, 15));
    warmUp(outstanding, warmup);
    double[] ratios = new double[number(flags, "--rounds", 5)];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] = measure(outstanding, seconds) / single.measure(groups * outstanding, seconds);
    }
    Arrays.sort(ratios);
    System.out.printf(
        "%d groups reach %.2f of the rate of one group (median; %.2f to %.2f)%n",
        groups, ratios[ratios.length / 2], ratios[0], ratios[ratios.length - 1]);
  }

  /** For comparison, a group on other hosts has the same load, so it only takes the processors. */
  private void measureOverload(List<String> flags, int seconds) throws Exception {
    int outstanding = number(flags, "--overload", 20_000);
    GroupsBenchmark others = new GroupsBenchmark(2, electionTimeout, dir.resolve("others"));
    others.start("new groups");
    measureLatency("warm-up", this, outstanding, number(flags, "--warmup", 40) / 2);
    for (int i = number(flags, "--rounds", 5); i > 0; i--) {
      measureLatency("without other load", this, 0, seconds);
      measureLatency("overload in the same hosts", this, outstanding, seconds);
      measureLatency("overload in other hosts", others, outstanding, seconds);
    }
    others.close();
  }

  private void measureLatency(String what, GroupsBenchmark busy, int outstanding, int seconds)
      throws InterruptedException {
    try (GroupLoad load = new GroupLoad()) {
      List<? extends RaftNode<?>> busyNodes = nodes(busy.hosts, "g1");
      // With the same leader, both groups also share the queues of the connections.
      RaftNode<?> leader = nodes(hosts, "g0").get(busyNodes.indexOf(GroupLoad.leader(busyNodes)));
      if (leader.status().role() != Role.LEADER) {
        leader.transferLeadership(leader.status().id().value()).join();
      }
      for (int i = 0; i < outstanding; i++) {
        load.add(busyNodes);
      }
      List<Double> millis = new ArrayList<>();
      long before = load.completed.get();
      long start = System.nanoTime();
      while (seconds(start) < seconds) {
        long proposedAt = System.nanoTime();
        leader.proposeAtMostOnce(new byte[16]).join();
        millis.add(1000 * seconds(proposedAt));
        TimeUnit.MILLISECONDS.sleep(5);
      }
      millis.sort(null);
      System.out.printf(
          "%s: median %.1f ms, 99th percentile %.1f ms; the busy group has %,.0f commands/s%n",
          what,
          millis.get(millis.size() / 2),
          millis.get(millis.size() * 99 / 100),
          (load.completed.get() - before) / seconds(start));
    }
    busy.awaitQuiescence();
  }

  private GroupLoad load(int outstanding) {
    GroupLoad load = new GroupLoad();
    for (int g = 0; g < groups; g++) {
      List<? extends RaftNode<?>> nodes = nodes(hosts, "g" + g);
      for (int i = 0; i < outstanding; i++) {
        load.add(nodes);
      }
    }
    return load;
  }

  /** Returns the commands per second. Afterwards, the groups quiesce, and so use no CPU. */
  private double measure(int outstanding, int seconds) throws InterruptedException {
    double rate;
    try (GroupLoad load = load(outstanding)) {
      TimeUnit.SECONDS.sleep(1);
      long before = load.completed.get();
      long start = System.nanoTime();
      double cpu = cpuSeconds();
      TimeUnit.SECONDS.sleep(seconds);
      long commands = load.completed.get() - before;
      rate = commands / seconds(start);
      System.out.printf(
          "%d groups with %d pending commands each: %,.0f commands/s, %.1f us of CPU time for"
              + " each command, %d failed%n",
          groups, outstanding, rate, (cpuSeconds() - cpu) * 1e6 / commands, load.failed.get());
    }
    awaitQuiescence();
    return rate;
  }

  /**
   * Also takes the first two snapshots of each group, which remove entries of the log. The
   * just-in-time compiler then compiles the event loops again. A single busy group takes snapshots
   * from the first second on, but many groups would take the first ones during the measurement.
   */
  private void warmUp(int outstanding, int seconds) throws InterruptedException {
    GroupLoad load = load(outstanding);
    for (int i = 0; i < 2; i++) {
      TimeUnit.MILLISECONDS.sleep(100L * seconds);
      hosts.forEach(host -> host.groups().values().forEach(RaftNode::snapshot));
    }
    TimeUnit.MILLISECONDS.sleep(500L * seconds);
    load.close();
    awaitQuiescence(); // the first quiescence, too, makes the compiler start again
    load = load(outstanding);
    TimeUnit.MILLISECONDS.sleep(300L * seconds);
    load.close();
    awaitQuiescence();
  }

  private void close() throws IOException {
    long start = System.nanoTime();
    hosts.parallelStream().forEach(RaftHost::close);
    hosts.clear();
    transports.clear();
    System.out.printf("closed after %.1f s%n", seconds(start));
  }
}
