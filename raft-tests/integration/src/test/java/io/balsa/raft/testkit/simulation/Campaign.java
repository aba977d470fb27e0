package io.balsa.raft.testkit.simulation;

import io.balsa.raft.coordination.LockWorkload;
import io.balsa.raft.coordination.MapWorkload;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.Journal;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs many seeds on all cores; started by {@code raft-tests/integration/campaign.sh}.
 *
 * <pre>
 * --seeds N         number of seeds, default 1000
 * --minutes T       time limit in place of a number of seeds
 * --first S         first seed, default 1
 * --threads P       number of threads, default one for each processor
 * --stop-at-first   stop at the first failure
 * --trace           print each decision; for a single seed
 * --hashes          print the trace hash of each seed, to compare two builds
 * --workload W      registers (default), tables, locks or map
 * --own-log         keep the logs in a LogStorage
 * </pre>
 */
public final class Campaign {
  private static final long PROGRESS_NANOS = 10_000_000_000L;

  private final Arguments arguments;
  private final AtomicLong next;
  private final long end;
  private final ConcurrentLinkedQueue<SeedResult> failed = new ConcurrentLinkedQueue<>();
  private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);
  private long nextProgress = System.nanoTime() + PROGRESS_NANOS;
  private long done;
  private long hiddenDigests;
  private long skips;
  private long nanos;
  private long requests;
  private long responses;
  private long deliveries;
  private long leaderSamples;
  private long samplesWithLeader;
  private long elections;
  private long refusals;
  private long truncations;
  private long compactions;
  private long installs;
  private long configurations;
  private long corruptLogsRefused;
  private long groupsMoved;
  private long groupsDeleted;
  private long events;

  /** The parsed command line. */
  record Arguments(
      long seeds,
      long minutes,
      long first,
      int threads,
      boolean stopAtFirst,
      boolean trace,
      boolean hashes,
      boolean ownLog,
      String workload) {
    static Arguments parse(String[] args) {
      long seeds = 1000;
      long minutes = Long.MAX_VALUE;
      long first = 1;
      int threads = Runtime.getRuntime().availableProcessors();
      boolean stopAtFirst = false;
      boolean trace = false;
      boolean hashes = false;
      boolean ownLog = false;
      String workload = "registers";
      for (int i = 0; i < args.length; i++) {
        switch (args[i]) {
          case "--seeds" -> seeds = Long.parseLong(args[++i]);
          case "--minutes" -> {
            minutes = Long.parseLong(args[++i]);
            seeds = Long.MAX_VALUE / 2;
          }
          case "--first" -> first = Long.parseLong(args[++i]);
          case "--threads" -> threads = Integer.parseInt(args[++i]);
          case "--stop-at-first" -> stopAtFirst = true;
          case "--trace" -> trace = true;
          case "--hashes" -> hashes = true;
          case "--own-log" -> ownLog = true;
          case "--workload" -> workload = args[++i];
          default -> throw new IllegalArgumentException("unknown argument " + args[i]);
        }
      }
      return new Arguments(
          seeds, minutes, first, threads, stopAtFirst, trace, hashes, ownLog, workload);
    }
  }

  Campaign(Arguments arguments) {
    this.arguments = arguments;
    next = new AtomicLong(arguments.first);
    end = arguments.first + arguments.seeds;
  }

  /** Exits with code 1 if a seed has failed. */
  public static void main(String[] args) throws InterruptedException {
    System.exit(passes(args) ? 0 : 1);
  }

  /** Runs a campaign with these options, and returns whether all seeds have passed. */
  public static boolean passes(String... options) throws InterruptedException {
    return new Campaign(Arguments.parse(options)).run();
  }

  private boolean run() throws InterruptedException {
    long start = System.nanoTime();
    CompletableFuture<?>[] workers = new CompletableFuture<?>[arguments.threads];
    for (int i = 0; i < workers.length; i++) {
      String name = "campaign-" + i;
      workers[i] =
          CompletableFuture.runAsync(() -> work(start), task -> new Thread(task, name).start());
    }
    try {
      CompletableFuture.allOf(workers).get();
    } catch (ExecutionException e) {
      throw new AssertionError("the campaign is incomplete", e.getCause());
    }
    progress(start);
    System.out.println("faults " + faults);
    SeedResult first = failed.stream().min(Comparator.comparingLong(SeedResult::seed)).orElse(null);
    if (first == null) {
      System.out.println("clean seeds=" + done);
      return true;
    }
    System.out.println(first.failure().toString().lines().findFirst().orElse(""));
    System.out.println(
        "failed seed=" + first.seed() + " after=" + (first.seed() - arguments.first + 1));
    return false;
  }

  /** Creates a simulation for one seed, because some workloads have a state. */
  private Simulation simulation() {
    Workload<?, ?, ?, ?> workload =
        switch (arguments.workload) {
          case "registers" -> new Registers();
          case "tables" -> Registers.onTables();
          case "locks" -> new LockWorkload();
          case "map" -> new MapWorkload();
          default -> throw new IllegalArgumentException("no workload " + arguments.workload);
        };
    Simulation simulation =
        arguments.ownLog
            ? Simulation.of(workload, Journal::ofNode, CodecRoundTrip::of)
                .withHosts(Journal::ofHost)
            : Simulation.of(workload, FileStorage::open, CodecRoundTrip::of)
                .withHosts(SharedDirectoryStorage::open);
    if (workload instanceof Registers registers) {
      simulation =
          simulation
              .withRemoteClients(cluster -> new NetworkClients(cluster, registers))
              .withMixedReleases()
              .withHiddenDigests()
              .withBugs();
    }
    return workload instanceof MapWorkload // whose processes always watch the map
        ? simulation
        : simulation.withResourceCheck(IdleState::leaksOf);
  }

  private void work(long start) {
    long lastSeed = start + 60_000_000_000L * Math.min(arguments.minutes, 1L << 20);
    while (System.nanoTime() < lastSeed && !(arguments.stopAtFirst && !failed.isEmpty())) {
      long seed = next.getAndIncrement();
      if (seed >= end) {
        return;
      }
      try {
        add(simulation().play(seed, arguments.trace ? System.out::println : null), start);
      } catch (RuntimeException | Error e) {
        throw new AssertionError("seed " + seed + " has no result", e);
      }
    }
  }

  private synchronized void add(SeedResult result, long start) {
    done++;
    hiddenDigests += result.counts().isDigestHidden() ? 1 : 0;
    skips += result.counts().skips();
    nanos += result.nanos();
    requests += result.requests();
    responses += result.responses();
    deliveries += result.counts().deliveries();
    refusals += result.counts().refusals();
    leaderSamples += result.counts().leaderSamples();
    samplesWithLeader += result.counts().samplesWithLeader();
    elections += result.counts().elections();
    truncations += result.counts().truncations();
    compactions += result.counts().compactions();
    installs += result.counts().installs();
    configurations += result.counts().configurations();
    corruptLogsRefused += result.counts().corruptLogsRefused();
    groupsMoved += result.counts().groupsMoved();
    groupsDeleted += result.counts().groupsDeleted();
    events += result.events();
    result
        .counts()
        .faults()
        .forEach((fault, count) -> faults.merge(fault, (long) count, Long::sum));
    if (arguments.hashes) {
      System.out.printf("hash %d %016x%n", result.seed(), result.traceHash());
    }
    if (result.failure() != null) {
      failed.add(result);
      System.out.println(
          result.report(
              "raft-tests/integration/campaign.sh --workload %s%s --trace --seeds 1 --first %d"
                  .formatted(
                      arguments.workload, arguments.ownLog ? " --own-log" : "", result.seed())));
      result.failure().printStackTrace(System.out);
    }
    if (System.nanoTime() >= nextProgress) {
      nextProgress = System.nanoTime() + PROGRESS_NANOS;
      progress(start);
    }
  }

  private void progress(long start) {
    double seconds = (System.nanoTime() - start) / 1e9;
    System.out.printf(
        "%d seeds, %d with a hidden digest, %.1f a second, %.1f simulated hours, %d requests, %d"
            + " answered, %d messages, %d"
            + " refused, %d events, a leader in %.0f %% of the fault periods, %d elections, %d"
            + " truncations, %d compactions, %d installs, %d configurations, %d corrupt logs"
            + " refused, %d groups moved, %d deleted, %d skips, %d faults, %d failed; go on with --first %d%n",
        done,
        hiddenDigests,
        done / seconds,
        nanos / 3.6e12,
        requests,
        responses,
        deliveries,
        refusals,
        events,
        100.0 * samplesWithLeader / Math.max(1, leaderSamples),
        elections,
        truncations,
        compactions,
        installs,
        configurations,
        corruptLogsRefused,
        groupsMoved,
        groupsDeleted,
        skips,
        faults.values().stream().mapToLong(Long::longValue).sum(),
        failed.size(),
        Math.min(next.get(), end));
  }
}
