package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.StateMachine;
import io.balsa.raft.core.Decision;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.testkit.invariant.Invariants;
import io.balsa.raft.testkit.invariant.Observation;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.testkit.schedule.FaultTimeline;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.testkit.schedule.RunStatistics;
import io.balsa.raft.testkit.schedule.Timeline;
import io.balsa.raft.testkit.schedule.Trace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of one seed: hosts, network, clients and time.
 *
 * <ul>
 *   <li>It uses one thread, and takes all randomness from the seed.
 *   <li>The first failure ends the run.
 * </ul>
 */
final class SimulatedCluster<M extends StateMachine> {
  private final SimulationSettings<M> settings;
  private final SplittableRandom random;
  private final Timeline timeline = new Timeline();
  private final RunStatistics counts = new RunStatistics();
  private final Trace trace;
  private final FaultTimeline faultTimeline = new FaultTimeline(timeline);
  private final SimulatedNetwork<M> network;
  private final Clients<M, ?, ?, ?> clients;
  private final List<SimulatedHost<M>> hosts = new ArrayList<>();
  private int startedProcesses;
  private int latestVersion;
  private Invariants invariants;
  private final LogTimeCheck logTime = new LogTimeCheck();
  private final Administrator<M> administrator;
  private final Set<NodeId> nodesWithLog = new TreeSet<>();
  private final Set<NodeId> compactedNodes = new TreeSet<>();
  private final Set<Long> gainedTerms = new HashSet<>();
  private final FaultInjector<M> faultInjector;
  private final StaleReaders<M> staleReaders;
  private final boolean statesAreOnDisk;
  private final boolean hidesDigest;
  private final Bugs bugs;
  private final BackgroundGroups backgroundGroups;
  private final @Nullable SimulatedHost<M> lateNode;
  private RunParameters parameters;
  private @Nullable Throwable failure;
  private boolean isFounded;

  /** Whether all intended members of the main group have become voters. */
  private boolean hasBeenComplete;

  SimulatedCluster(SimulationSettings<M> settings, long seed, @Nullable Consumer<String> lines) {
    this(settings, seed, RunParameters::draw, lines);
  }

  /** Creates a cluster with given parameters. */
  SimulatedCluster(
      SimulationSettings<M> settings,
      long seed,
      RunParameters parameters,
      @Nullable Consumer<String> lines) {
    this(settings, seed, ignored -> parameters, lines);
  }

  private SimulatedCluster(
      SimulationSettings<M> settings,
      long seed,
      Function<SplittableRandom, RunParameters> parametersOf,
      @Nullable Consumer<String> lines) {
    this.settings = settings;
    random = new SplittableRandom(seed);
    hidesDigest = settings.hidesDigest(seed);
    if (hidesDigest) {
      counts.digestHidden();
    }
    parameters = parametersOf.apply(random.split());
    trace = new Trace(timeline, lines);
    network = new SimulatedNetwork<>(this);
    for (int i = 1; i <= parameters.nodes(); i++) {
      NodeId id = new NodeId("n" + i);
      hosts.add(new SimulatedHost<>(this, id));
    }
    invariants = Invariants.all(Configuration.NONE);
    administrator = new Administrator<>(this, random.split());
    faultInjector = new FaultInjector<>(this);
    clients = new Clients<>(this, settings.workload(), settings.remoteClients().open(this));
    statesAreOnDisk = settings.workload().mayBeOnDisk() && random.nextInt(4) == 0;
    bugs = new Bugs(this, seed, settings.hasBugs(seed) && !statesAreOnDisk);
    staleReaders = new StaleReaders<>(this, random.split());
    SimulatedHost<M> any = hosts.get(random.nextInt(hosts.size()));
    lateNode = parameters.lateNode() && parameters.mayCorrupt() && hosts.size() > 2 ? any : null;
    boolean isHosted =
        random.nextInt(2) == 0
            && settings.hosts() != null
            && Collections.disjoint(parameters.faults().keySet(), RunParameters.CORRUPTION);
    backgroundGroups =
        new BackgroundGroups(this, random.split(), isHosted ? 1 + random.nextInt(3) : 0);
  }

  // ---- its parts

  SplittableRandom random() {
    return random;
  }

  Timeline timeline() {
    return timeline;
  }

  RunParameters parameters() {
    return parameters;
  }

  SimulatedNetwork<M> network() {
    return network;
  }

  Clients<M, ?, ?, ?> clients() {
    return clients;
  }

  StaleReaders<M> staleReaders() {
    return staleReaders;
  }

  Bugs bugs() {
    return bugs;
  }

  BackgroundGroups backgroundGroups() {
    return backgroundGroups;
  }

  /** Returns the terms in which listeners learned that their node leads. */
  Set<Long> gainedTerms() {
    return gainedTerms;
  }

  FaultInjector<M> faultInjector() {
    return faultInjector;
  }

  Administrator<M> administrator() {
    return administrator;
  }

  boolean mixesReleases() {
    return settings.mixesReleases();
  }

  /** Returns the application's version for the next process. The version rises during a run. */
  int nextVersion() {
    latestVersion = 1 + startedProcesses++ / (3 * parameters.nodes());
    return latestVersion;
  }

  /** Returns the highest version that a process has had. */
  int latestVersion() {
    return latestVersion;
  }

  List<SimulatedHost<M>> hosts() {
    return hosts;
  }

  /** Returns the members with which all nodes are started. */
  List<String> members() {
    return hosts.stream().map(host -> host.id() + "=" + host.id() + ":1").toList();
  }

  RunStatistics counts() {
    return counts;
  }

  FaultTimeline faultTimeline() {
    return faultTimeline;
  }

  Trace trace() {
    return trace;
  }

  /** Returns whether state machines are durable and keep their state across restarts. */
  boolean statesAreOnDisk() {
    return statesAreOnDisk;
  }

  /** Returns whether only the checks of the simulation see the digest, and the nodes do not. */
  boolean hidesDigest() {
    return hidesDigest;
  }

  Workload<M, ?, ?, ?> workload() {
    return settings.workload();
  }

  NodeStorage openStorage(Path directory) throws IOException {
    return NodeStorage.of(settings.storage().open(directory));
  }

  SharedStorage openHostStorage(Path directory, Environment environment) throws IOException {
    return requireNonNull(settings.hosts()).open(directory, environment);
  }

  Packet encodeAndDecode(Packet packet) {
    return settings.codec().apply(packet);
  }

  private SimulatedHost<M> host(NodeId id) {
    for (SimulatedHost<M> host : hosts) {
      if (host.id().equals(id)) {
        return host;
      }
    }
    throw new AssertionError("no host " + id);
  }

  // ---- events

  void observe(Observation observation) {
    if (failure() == null) {
      host(observation.node()).durability().observe(observation);
      try {
        invariants.observe(observation);
        logTime.observe(observation);
        if (observation instanceof Observation.Written written) {
          written.entries().forEach(counts::written);
        }
      } catch (RuntimeException | Error e) {
        fail(e);
      }
      if (observation instanceof Observation.Restarting
          || observation instanceof Observation.SnapshotSaved) {
        faultInjector.onSnapshot(host(observation.node()));
      }
    }
  }

  void decided(SimulatedProcess<M> process, Decision decision, RaftView view) {
    if (!process.hasEnded()) {
      NodeId id = process.host().id();
      trace.decided(id, decision, view);
      counts.decided(decision);
      bugs.decided(view);
      if (decision instanceof Decision.RoleChanged r && r.to() == Role.LEADER) {
        faultTimeline.leads(id, view.term());
      }
      if (decision instanceof Decision.Appended a && view.role() == Role.LEADER) {
        logTime.onAppended(a.first(), process.clock());
      }
      if (decision instanceof Decision.Persisted p && p.index() > 1) {
        nodesWithLog.add(id);
      }
      isFounded |= knowsEndOfCreation(view);
      hasBeenComplete = hasBeenComplete || isComplete(view);
      if (view.start().index() > 0) {
        compactedNodes.add(id);
      }
      Observation decided = new Observation.Decided(id, decision, view);
      observe(process.hasLaterRelease() ? LaterRelease.convert(decided) : decided);
      process.queues().onDecision(decision, view);
      if (decision instanceof Decision.Reconfigured r) {
        faultInjector.onConfiguration(process.host(), r.configuration());
      }
    }
  }

  private static boolean knowsEndOfCreation(RaftView view) {
    Configuration members = view.configuration();
    return view.commitIndex() >= Math.max(1, view.configurationIndex())
        && members.isSimple()
        && !members.isFounding();
  }

  private static boolean isComplete(RaftView view) {
    Configuration members = view.configuration();
    return knowsEndOfCreation(view)
        && members.learners().stream().noneMatch(learner -> members.isRejoining(learner.id()));
  }

  /**
   * Returns whether each node has received entries of a leader. Bootstrapping needs all members
   * with their original directories.
   */
  boolean isBootstrapped() {
    return nodesWithLog.size() == hosts.size() && hasBeenComplete;
  }

  /** A creator that has lost the first entry begins another cluster, which no other host knew. */
  void onCreation() {
    if (nodesWithLog.isEmpty()) {
      invariants = Invariants.all(Configuration.NONE);
    }
  }

  /** Returns whether the creation of the main group has ended, if hosts run it. */
  boolean isFounded() {
    return isFounded;
  }

  /** Returns whether the log of a node has been compacted. */
  boolean hasCompactedLog(NodeId id) {
    return compactedNodes.contains(id);
  }

  /** Called after a fault has been injected. */
  void injected(Fault fault, NodeId target) {
    counts.fault(fault);
    faultTimeline.injected(fault, target);
  }

  void note(NodeId id, String text) {
    trace.note(id, text);
  }

  void fail(Throwable why) {
    if (failure == null) {
      failure = why;
    }
  }

  /** Returns the first failure. The use of another thread takes precedence. */
  @Nullable Throwable failure() {
    return timeline.threadError() == null ? failure : timeline.threadError();
  }

  /** Advances the time, until a failure occurs. */
  void advance(long nanos) {
    long end = timeline.now() + nanos;
    while (failure() == null && timeline.now() < end) {
      timeline.runUntil(Math.min(end, timeline.now() + RunParameters.SECOND / 10));
      hosts.forEach(SimulatedHost::supervise);
      if (parameters.faultPeriod() > 0) {
        counts.leaderSampled(hosts.stream().anyMatch(SimulatedHost::leads));
      }
    }
  }

  /** Starts most hosts at once and the others some seconds later. */
  void startAll() {
    for (SimulatedHost<M> host : hosts) {
      if (random.nextInt(3) == 0) {
        restartLater(host);
      } else {
        host.start();
      }
    }
  }

  void restartLater(SimulatedHost<M> host) {
    timeline.after(random.nextLong(RunParameters.MILLI, 4 * RunParameters.SECOND), host::start);
  }

  /** Returns the host that restarts last after the faults, or null. */
  @Nullable SimulatedHost<M> lateNode() {
    return lateNode;
  }

  /** Ends all faults and starts all hosts except the late host. */
  void endFaults() {
    parameters = parameters.withoutFaults();
    network.heal();
    bugs.end();
    for (SimulatedHost<M> host : hosts) {
      host.heal();
      if (host == lateNode
          && isBootstrapped()
          && hosts.stream().noneMatch(SimulatedHost::isCorrupt)) {
        host.stayDown();
      }
      host.start();
    }
  }

  void startLateNode() {
    if (lateNode != null) {
      lateNode.endDowntime();
    }
  }
}
