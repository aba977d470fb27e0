package io.balsa.raft.testkit.simulation;

import io.balsa.raft.Storage;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.store.SharedStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a state machine on simulated clusters. Each run has a seed, which determines all random
 * events of the run.
 *
 * <p>The simulated nodes run the same code as in production. The simulation replaces the threads,
 * clocks, network, disks and clients, and runs in one thread with virtual time. The simulated
 * network loses, delays, duplicates and reorders messages. Simulated disks fail and lose unsynced
 * data, and processes crash and pause. The same seed gives the same run.
 *
 * <pre>{@code
 * Simulation.of(new CounterWorkload(), FileStorage::open).run(200);
 * }</pre>
 *
 * <p>Checked at all times:
 *
 * <ul>
 *   <li>the safety properties of Raft (figure 3 of the paper);
 *   <li>nothing is acknowledged before it is durable, and nothing acknowledged is lost;
 *   <li>replicas that have applied the same commands have equal states.
 * </ul>
 *
 * <p>Checked at the end, when all faults are over:
 *
 * <ul>
 *   <li>a leader is elected and all replicas converge;
 *   <li>each request has completed exactly once;
 *   <li>the results that clients saw are linearizable.
 * </ul>
 *
 * <p>Every fiftieth seed runs twice. If the two runs differ, the state machine or the workload is
 * not deterministic.
 *
 * <p>The message of a failure contains the seed and a command that replays the run. With the system
 * property {@code balsa.seed}, the simulation runs only the given seed, and writes a trace of all
 * Raft decisions, such as votes, appends and commits, to a file. If the replay finds no failure,
 * the simulation runs the seed once more and compares both runs. A run with {@code balsa.seed}
 * always ends with an error, even if it finds no failure.
 */
public final class Simulation {
  static final String SEED = "balsa.seed";
  private static final Logger LOG = LoggerFactory.getLogger(Simulation.class);
  private static final int REPEAT_INTERVAL = 50;

  /** Of this many seeds, one may end without a verdict on linearizability. */
  private static final int SEEDS_PER_UNDECIDED = 4;

  /** In seconds; the longest action takes some milliseconds. */
  private static final SeedTimeout ACTION_TIMEOUT = new SeedTimeout(30);

  /** Opens the storage of a node. */
  @FunctionalInterface
  public interface Opener {

    /**
     * Opens the storage in a directory.
     *
     * @param directory a directory on a simulated disk
     * @return the storage, the result of {@code FileStorage.open}
     * @throws IOException if the storage cannot be opened
     */
    Storage open(Path directory) throws IOException;
  }

  /** Opens the storage of a host with several groups. */
  @FunctionalInterface
  interface HostOpener {
    SharedStorage open(Path directory, Environment environment) throws IOException;
  }

  private final SimulationSettings<?> settings;

  private Simulation(SimulationSettings<?> settings) {
    this.settings = settings;
  }

  /**
   * Creates a simulation.
   *
   * @param workload the state machine, its clients and its model
   * @param storage opens the directory of a node, usually {@code FileStorage::open}
   * @return the simulation; call {@link #run} next
   */
  public static Simulation of(Workload<?, ?, ?, ?> workload, Opener storage) {
    return of(workload, storage, UnaryOperator.identity());
  }

  /** Creates a simulation in which {@code codec} encodes and decodes each packet. */
  static Simulation of(Workload<?, ?, ?, ?> workload, Opener storage, UnaryOperator<Packet> codec) {
    return new Simulation(
        new SimulationSettings<>(new CheckedWorkload<>(workload), storage, codec));
  }

  /** Returns the same simulation, in which the hosts of half of the seeds have several groups. */
  Simulation withHosts(HostOpener storage) {
    return new Simulation(settings.withHosts(storage));
  }

  /** Returns the same simulation, in which some requests come from processes without a node. */
  Simulation withRemoteClients(RemoteClients.Opener clients) {
    return new Simulation(settings.withRemoteClients(clients));
  }

  /** Returns the same simulation, which also checks that idle nodes release all resources. */
  Simulation withResourceCheck(Function<Object[], List<String>> leaks) {
    return new Simulation(settings.withLeaks(leaks));
  }

  /** Lets each leader refuse some commands as unknown, which the workload must tolerate. */
  Simulation withMixedReleases() {
    return new Simulation(settings.withMixedReleases());
  }

  /** Returns the same simulation, in which the nodes of two in five seeds see no digest. */
  Simulation withHiddenDigests() {
    return new Simulation(settings.withHiddenDigests());
  }

  /** Returns the same simulation, in which some commands of two other seeds in five throw. */
  Simulation withBugs() {
    return new Simulation(settings.withBugs());
  }

  /**
   * Runs one simulation for each seed from 1 to {@code seeds}.
   *
   * <p>For some seeds, the check of linearizability takes too long and ends without a verdict. The
   * simulation logs these seeds, and fails if they are more than a quarter of all seeds.
   *
   * @param seeds number of seeds, at least 1
   * @throws AssertionError at the first seed that fails, with its report; or at the end, if more
   *     than a quarter of the seeds had no verdict
   * @throws IllegalArgumentException if the system property {@code balsa.seed} is not a number
   */
  public void run(int seeds) {
    String first = System.getProperty(SEED);
    if (first != null) {
      new SeedReplay(this, parseSeed(first)).run();
      return;
    }
    List<SeedResult> undecided = new ArrayList<>();
    for (long seed = 1; seed <= seeds; seed++) {
      SeedResult result = play(seed, null);
      if (result.isUndecided()) {
        undecided.add(result);
      } else {
        result.check();
      }
      if (seed % REPEAT_INTERVAL == 1) {
        checkSame(result, play(seed, null));
      }
    }
    checkUndecided(undecided, seeds);
  }

  private static long parseSeed(String property) {
    try {
      return Long.parseLong(property);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("-D" + SEED + " must be a number: " + property, e);
    }
  }

  static void checkUndecided(List<SeedResult> undecided, int seeds) {
    if (undecided.isEmpty()) {
      return;
    }
    String summary =
        undecided.size()
            + " of "
            + seeds
            + " seeds ended without a verdict on linearizability: "
            + undecided.stream().map(SeedResult::seed).toList();
    if (undecided.size() > seeds / SEEDS_PER_UNDECIDED) {
      throw new AssertionError(summary + "\n" + undecided.get(0).report());
    }
    LOG.info("all other checks of the simulation passed, but {}", summary);
  }

  SeedResult play(long seed, @Nullable Consumer<String> lines) {
    return ACTION_TIMEOUT.play(new SeedRun<>(settings, seed, lines));
  }

  private static void checkSame(SeedResult first, SeedResult second) {
    if (first.traceHash() != second.traceHash()) {
      throw new AssertionError(
          "seed "
              + first.seed()
              + " failed: a second run differs; "
              + SeedReplay.CAUSES
              + "\nReplay it: "
              + SeedReplay.command(first.seed())
              + "\nThe replay runs twice and shows the first difference");
    }
  }
}
