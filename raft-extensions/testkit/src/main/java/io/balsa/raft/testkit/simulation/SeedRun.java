package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.StateMachine;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.testkit.schedule.RunStatistics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs one seed: a period of faults, then recovery without faults, then the final checks. */
final class SeedRun<M extends StateMachine> {
  private static final int ELECTIONS = 10;
  private static final long MINUTE = 60 * RunParameters.SECOND;

  /** Without faults, a single entry is replicated and durable in about half of this time. */
  private static final long SLOWEST_ENTRY = 10 * RunParameters.MILLI;

  private final SimulationSettings<M> settings;
  private final long seed;
  private final SimulatedCluster<M> cluster;
  private final RunParameters parameters;
  private @Nullable CatchUpCheck catchUp;

  SeedRun(SimulationSettings<M> settings, long seed, @Nullable Consumer<String> lines) {
    this.settings = settings;
    this.seed = seed;
    cluster = new SimulatedCluster<>(settings, seed, lines);
    parameters = cluster.parameters();
  }

  long seed() {
    return seed;
  }

  /** Returns a number that changes with each action and is odd during one. Thread-safe. */
  long actionNumber() {
    return cluster.timeline().actionNumber();
  }

  /** Returns the thread that runs the seed. Thread-safe. */
  Thread thread() {
    return cluster.timeline().thread();
  }

  SeedResult play() {
    cluster.timeline().bindToCurrentThread();
    try {
      faultPhase();
      recoveryPhase();
      checkFinalStates();
    } catch (RuntimeException | Error e) {
      cluster.fail(e);
    }
    String lastDecisions = cluster.failure() == null ? "" : cluster.trace().toString();
    String faultTimeline = cluster.failure() == null ? "" : cluster.faultTimeline().toString();
    cluster.hosts().forEach(SimulatedHost::kill);
    cluster.timeline().runUntil(cluster.timeline().now()); // closes the storages
    return new SeedResult(
        seed,
        parameters,
        cluster.timeline().now(),
        cluster.timeline().count(),
        cluster.counts(),
        cluster.clients().requestCount(),
        cluster.clients().responseCount(),
        cluster.trace().hash(),
        faultTimeline,
        lastDecisions,
        cluster.failure());
  }

  /**
   * Returns the result of a run that does not end. The cluster still belongs to the other thread.
   */
  SeedResult timedOut(AssertionError failure) {
    return new SeedResult(seed, parameters, 0, 0, new RunStatistics(), 0, 0, 0, "", "", failure);
  }

  private void faultPhase() {
    cluster.startAll();
    cluster.clients().start();
    cluster.staleReaders().start();
    cluster.backgroundGroups().start();
    if (seed % 3 == 0) {
      compactLogs();
    }
    cluster.faultInjector().start();
    cluster.advance(parameters.faultPeriod() - cluster.timeline().now());
  }

  /**
   * Compacts all logs before the first fault, which takes two snapshots on each node. On a bad
   * network, the faults begin after a third of their period anyway.
   */
  private void compactLogs() {
    List<SimulatedHost<M>> young = new ArrayList<>(cluster.hosts());
    while (!young.isEmpty()
        && cluster.timeline().now() < parameters.faultPeriod() / 3
        && cluster.failure() == null) {
      young.stream().filter(SimulatedHost::isUp).forEach(h -> h.process().node().snapshot());
      cluster.advance(RunParameters.SECOND / 4);
      young.removeIf(host -> cluster.hasCompactedLog(host.id()));
    }
  }

  private void recoveryPhase() {
    catchUp = new CatchUpCheck(cluster);
    cluster.endFaults();
    if (cluster.parameters().clientsStop()) {
      cluster.clients().stopRequests();
    }
    cluster.advance(RunParameters.LONGEST); // delivers delayed messages
    long electionTimeout = cluster.parameters().electionTimeout().toNanos();
    await("no restarted process counts as a duplicate", MINUTE / 3, () -> !hasDuplicate());
    if (cluster.backgroundGroups().count() > 0) { // the pause after a failed snapshot can delay it
      await("the creation of the group ends", 3 * ELECTIONS * electionTimeout, cluster::isFounded);
    }
    int before = cluster.clients().responseCount();
    await(
        "a leader commits a request within 10 election timeouts",
        ELECTIONS * electionTimeout + entriesToReplicate() * SLOWEST_ENTRY,
        () -> hasNewResponse(before));
    BackgroundGroups groups = cluster.backgroundGroups();
    groups.stop();
    await(
        "each other group executes a request within 10 election timeouts",
        ELECTIONS * electionTimeout,
        groups::allRespond);
    long untilQuiescent =
        MINUTE + 2 * ELECTIONS * electionTimeout; // a moved group stays awake longer
    await(
        "the idle groups quiesce, although a host is down",
        untilQuiescent,
        groups::allAreQuiescent);
    cluster.startLateNode();
    await("all nodes are voters again", MINUTE, cluster.administrator()::allHostsAreVoters);
    cluster.clients().stop();
    cluster.staleReaders().stop();
    await("all state machines settle", MINUTE, this::allHaveSettled);
    await("all members become equal", MINUTE, this::allEqual);
    await("the members of other groups become equal", MINUTE, groups::allConverged);
    await("the idle groups quiesce", untilQuiescent, groups::allAreQuiescent);
    await("all requests complete", 2 * ELECTIONS * electionTimeout, () -> !hasPendingRequests());
    await(
        "all administrative operations complete",
        MINUTE,
        cluster.administrator()::allOperationsCompleted);
    await("all members stay equal", MINUTE, this::allEqual);
    await("all listeners know the state of their nodes", MINUTE, this::listenersAreUpToDate);
    checkResources();
  }

  /**
   * A resource may be in use at one moment, for example for a heartbeat, but not all the time. A
   * request whose response was lost keeps its resources until its deadline. A leader waits for the
   * acknowledgements of a member that is down for good, so such runs are not checked.
   */
  private void checkResources() {
    if (cluster.hosts().stream().anyMatch(SimulatedHost::isExcluded)) {
      return;
    }
    Set<String> leaks = new TreeSet<>(leaks());
    long timeout = cluster.parameters().electionTimeout().toNanos();
    long end = cluster.timeline().now() + 70 * timeout; // health remembers a slow disk for 60
    if (cluster.backgroundGroups().count() > 0) {
      end += MINUTE * 5 / 4; // a quiescent node looks at a disk problem each minute, by its clock
    }
    while (!leaks.isEmpty() && cluster.timeline().now() < end && cluster.failure() == null) {
      cluster.advance(RunParameters.SECOND / 10);
      leaks.retainAll(leaks());
    }
    if (!leaks.isEmpty()) {
      cluster.fail(
          new AssertionError(
              "idle nodes have not released these resources: "
                  + leaks
                  + ". Release them, or list a field that holds state in IdleState.RESIDENT"));
    }
  }

  /** Returns the resources of idle nodes that are in use now. */
  private List<String> leaks() {
    List<String> leaks = new ArrayList<>();
    for (SimulatedHost<M> host : cluster.hosts()) {
      if (host.isUp()) {
        Object[] roots = {host.process().node(), host.process().log()};
        settings.leaks().apply(roots).forEach(leak -> leaks.add(host + ": " + leak));
      }
    }
    return leaks;
  }

  /**
   * While peers still have a connection to its old process, a restarted node counts as a duplicate,
   * and takes no part for up to ten seconds.
   */
  private boolean hasDuplicate() {
    return cluster.hosts().stream()
        .filter(SimulatedHost::isUp)
        .flatMap(
            h -> Stream.concat(Stream.of(h.process().node()), h.process().otherNodes().stream()))
        .flatMap(node -> node.status().unreachablePeers().stream())
        .anyMatch(peer -> peer.reason().contains("an older process"));
  }

  /**
   * Returns the number of entries to replicate before a leader can commit its first one. While a
   * host is down, the quorum may need a voter that also lacks committed entries.
   */
  private long entriesToReplicate() {
    List<NodeStatus> longestLogFirst =
        cluster.hosts().stream()
            .filter(SimulatedHost::isUp)
            .map(host -> host.process().node().status())
            .sorted(Comparator.comparingLong(NodeStatus::lastIndex).reversed())
            .toList();
    if (longestLogFirst.isEmpty()) {
      return 0;
    }
    NodeStatus longest = longestLogFirst.get(0);
    long committed = longestLogFirst.stream().mapToLong(NodeStatus::commitIndex).max().orElse(0);
    Set<NodeId> quorum = new HashSet<>();
    for (NodeStatus node : longestLogFirst) {
      quorum.add(node.id());
      if (longest.configuration().hasQuorum(quorum::contains)) {
        return longest.lastIndex() - Math.min(committed, node.lastIndex());
      }
    }
    return longest.lastIndex() - committed;
  }

  /** A restarting node may still refuse requests, so each call sends new ones. */
  private boolean hasNewResponse(int before) {
    if (cluster.clients().responseCount() > before) {
      return true;
    }
    cluster.hosts().stream()
        .filter(SimulatedHost::isUp)
        .forEach(h -> cluster.clients().sendOnce(h.process()));
    return false;
  }

  private void await(String expectation, long longest, BooleanSupplier holds) {
    long end = cluster.timeline().now() + longest;
    while (cluster.failure() == null && !holds.getAsBoolean()) {
      if (cluster.timeline().now() >= end) {
        cluster.fail(
            new AssertionError(
                "expected in time, but did not happen: " + expectation + "\n" + describeNodes()));
      }
      cluster.advance(RunParameters.SECOND / 10);
      requireNonNull(catchUp).run();
    }
  }

  private String describeNodes() {
    StringBuilder s = new StringBuilder();
    for (SimulatedHost<M> host : cluster.hosts()) {
      String state;
      if (host.isUp()) {
        state = host.process().node().status() + "; listener: " + host.process().listener();
      } else if (host.isExcluded()) {
        state = "broken";
      } else {
        state = host.processOrNull() == null ? "down" : "without the group";
      }
      s.append("  ").append(host).append(": ").append(state).append('\n');
    }
    cluster
        .clients()
        .pendingRequests()
        .forEach(call -> s.append("  pending request: ").append(call).append('\n'));
    cluster
        .staleReaders()
        .pendingReads()
        .forEach(l -> s.append("  pending request: ").append(l).append('\n'));
    cluster
        .administrator()
        .pendingOperations()
        .forEach(o -> s.append("  pending operation: ").append(o).append('\n'));
    s.append(cluster.backgroundGroups());
    return s.toString();
  }

  /**
   * Returns the earliest version of all nodes, which all of them support. A node that cannot start
   * reports none, so a later version is not activated.
   */
  private int expectedVersion(NodeStatus first) {
    int earliest = Integer.MAX_VALUE;
    for (SimulatedHost<M> host : cluster.hosts()) {
      if (host.isExcluded()) {
        return first.version();
      }
      earliest = Math.min(earliest, host.isUp() ? host.process().version() : 0);
    }
    return earliest;
  }

  private boolean allEqual() {
    NodeStatus first = null;
    for (SimulatedHost<M> host : cluster.hosts()) {
      if (host.isExcluded()) {
        continue;
      }
      if (!host.isUp()) {
        return false;
      }
      NodeStatus status = host.process().node().status();
      if (first == null) {
        first = status;
      }
      boolean same =
          status.term() == first.term()
              && status.leader() != null
              && status.leader().equals(first.leader())
              && status.ready().ok()
              && (status.safeToStop().ok() || !toleratesFailure(status))
              && host.process().node().ready().isDone()
              && status.lastIndex() == first.lastIndex()
              && status.commitIndex() == status.lastIndex()
              && status.appliedIndex() == status.commitIndex()
              && status.version() == expectedVersion(first)
              && (status.pendingRequestBytes() == 0 || hasPendingRequests());
      if (!same) {
        return false;
      }
    }
    return true;
  }

  private boolean toleratesFailure(NodeStatus status) {
    return status.configuration().voters().size() > 2
        && cluster.hosts().stream().noneMatch(SimulatedHost::isExcluded);
  }

  private boolean allHaveSettled() {
    return cluster.hosts().stream()
        .filter(SimulatedHost::isUp)
        .allMatch(host -> settings.workload().hasSettled(host.process().machine().unconfined()));
  }

  private boolean listenersAreUpToDate() {
    return cluster.hosts().stream()
        .filter(SimulatedHost::isUp)
        .allMatch(host -> host.process().listener().isUpToDate());
  }

  private boolean hasPendingRequests() {
    return !cluster.clients().pendingRequests().isEmpty()
        || !cluster.staleReaders().pendingReads().isEmpty();
  }

  private void checkFinalStates() {
    if (cluster.failure() != null) {
      return;
    }
    SimulatedHost<M> first = null;
    for (SimulatedHost<M> host : cluster.hosts()) {
      if (host.isUp()) {
        if (first == null) {
          first = host;
        }
        if (!Objects.equals(state(host), state(first))) {
          String one = String.valueOf(state(first));
          String other = String.valueOf(state(host));
          cluster.fail(
              new AssertionError(
                  "states differ after the same commands: "
                      + first
                      + " "
                      + TextDifference.of(one, other)
                      + ", "
                      + host
                      + " "
                      + TextDifference.of(other, one)));
        }
      }
    }
    cluster.clients().checkHistory();
    List.copyOf(cluster.hosts()).forEach(SimulatedHost::stop);
    cluster.advance(RunParameters.SECOND);
  }

  private @Nullable Object state(SimulatedHost<M> host) {
    return settings.workload().state(host.process().machine().unconfined());
  }
}
