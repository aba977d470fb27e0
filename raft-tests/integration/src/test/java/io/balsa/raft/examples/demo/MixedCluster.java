package io.balsa.raft.examples.demo;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.examples.demo.BuildProcess.Build;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.builds.Tally;
import io.balsa.raft.tests.builds.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Three nodes and their clients, each in a process with its own build of the library. Every wait
 * also checks all processes, and throws an {@link AssertionError} as soon as one has a problem.
 */
final class MixedCluster {
  /**
   * The rounds of each workload and the checkpoints of each node that count as progress. A replica
   * compares a checkpoint when it applies the next one, so a difference shows within three.
   */
  private static final int PROGRESS = 4;

  /** Shorter than {@link Await#LIMIT}, because an incompatible node often just never gets ready. */
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(2);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /** A node that went back to its former build reports that it cannot continue. */
  static final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  private final Path directory;
  private final boolean hasDigest;
  private final Map<String, NodeProcess.Config> members = new TreeMap<>();
  private final Map<String, BuildProcess> running = new TreeMap<>();
  private final List<BuildProcess> started = new ArrayList<>();
  private final List<BuildProcess> refusing = new ArrayList<>();

  /** The build that may refuse to work, or null. */
  private Build mayRefuse;

  MixedCluster(Path directory, boolean hasDigest) throws IOException {
    this.directory = directory;
    this.hasDigest = hasDigest;
    TestClusters.configure(directory).nodes().forEach(n -> members.put(n.id(), n.config()));
  }

  /**
   * Lets the nodes of a build refuse to work. Nodes that start from now on run no workloads of
   * their own, because a node that refuses could not finish its rounds.
   */
  void allowRefusal(Build build) {
    mayRefuse = build;
  }

  /** Returns whether a node is running, and has not refused to work. */
  boolean works(String id) {
    return running.containsKey(id) && !refusing.contains(running.get(id));
  }

  /** Starts nodes, and waits until they have caught up. */
  void startNodes(Build build, List<String> ids) throws Exception {
    for (String id : ids) {
      start(build, members.get(id), mayRefuse == null);
    }
    for (String id : ids) {
      running.get(id).awaitStart();
    }
    for (String id : ids) {
      await(id + " to be ready", () -> status(id).ready().ok());
    }
  }

  void startClient(Build build, String id) throws Exception {
    List<String> nodes = members.values().stream().map(NodeProcess.Config::member).toList();
    start(build, new NodeProcess.Config(id, nodes, false, directory.resolve(id), 0), true);
    running.get(id).awaitStart();
  }

  private void start(Build build, NodeProcess.Config config, boolean hasWorkloads)
      throws IOException {
    String name = config.id() + "-" + started.size();
    BuildProcess process = new BuildProcess(name, build, config, hasDigest, hasWorkloads);
    started.add(process);
    running.put(config.id(), process);
  }

  /** Stops a client, or a node once the cluster can do without it, as an operator would. */
  void stop(String id) throws Exception {
    if (works(id) && members.containsKey(id)) {
      await("the cluster to do without " + id, () -> status(id).safeToStop().ok());
    }
    BuildProcess process = running.remove(id);
    if (process != null) {
      Optional<String> problem = process.stop();
      if (!refusing.contains(process)) {
        failIfPresent(process, problem);
      }
    }
  }

  /** Makes a node the leader, and waits for progress under its leadership. */
  void lead(String id) throws Exception {
    await(
        id + " to lead",
        () -> {
          if (status(id).role() != Role.LEADER) {
            running.get(id).administer(admin -> admin.transferLeadership(id));
          }
          return status(id).role() == Role.LEADER;
        });
    awaitProgress();
  }

  /** Restarts a node after the others have deleted the entries that it needs. */
  void sendSnapshot(String id) throws Exception {
    Build build = running.get(id).build;
    stop(id);
    long missed = takeSnapshots();
    takeSnapshots(); // a node keeps the entries since its previous snapshot
    startNodes(build, List.of(id));
    await("a snapshot for " + id, () -> status(id).snapshotIndex() >= missed);
    awaitProgress();
  }

  /** Lets each running node take a snapshot of a new state, and returns the lowest index. */
  long takeSnapshots() throws Exception {
    awaitProgress(1);
    long lowest = Long.MAX_VALUE;
    for (String id : members.keySet()) {
      if (works(id)) {
        lowest = Math.min(lowest, running.get(id).administer(RaftAdmin::snapshot));
      }
    }
    return lowest;
  }

  /** Waits until all workloads have run further rounds, and the replicas have compared them. */
  void awaitProgress() throws Exception {
    awaitProgress(1);
    awaitProgress(PROGRESS);
  }

  private void awaitProgress(int count) throws Exception {
    Map<Tally, Long> targets = new HashMap<>();
    running.values().stream()
        .filter(process -> !refusing.contains(process))
        .flatMap(process -> process.tallies().stream())
        .forEach(tally -> targets.put(tally, tally.count() + count));
    await(
        "rounds and checkpoints",
        () -> targets.entrySet().stream().allMatch(e -> e.getKey().count() >= e.getValue()));
  }

  private NodeStatus status(String id) throws IOException {
    return running.get(id).status();
  }

  private void await(String event, Await.Condition condition) throws Exception {
    long deadline = System.nanoTime() + WAIT_LIMIT.toNanos();
    IOException lastError = null;
    while (System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
      try {
        check();
        if (condition.holds()) {
          check();
          return;
        }
      } catch (IOException e) {
        lastError = e;
      }
    }
    throw new AssertionError(
        "timed out after %d s waiting for %s%s"
            .formatted(WAIT_LIMIT.toSeconds(), event, lastError == null ? "" : ": " + lastError));
  }

  private void check() throws IOException {
    for (BuildProcess process : running.values()) {
      if (refusing.contains(process)) {
        continue;
      }
      throwIfRefused(process); // a failed node responds to no further request
      Optional<String> problem = process.problem();
      throwIfRefused(process); // a refusal can explain the problem
      failIfPresent(process, problem);
      if (mayRefuse == null) { // later on, the peers of a refused node log the refusal too
        failIfPresent(process, process.refusal());
      }
    }
  }

  private void throwIfRefused(BuildProcess process) throws IOException {
    Optional<String> refusal =
        process.isNode() && process.build.equals(mayRefuse) ? process.refusal() : Optional.empty();
    if (refusal.isPresent()) {
      refusing.add(process);
      throw new RefusedException(process + ": " + refusal.get());
    }
  }

  private static void failIfPresent(BuildProcess process, Optional<String> problem) {
    if (problem.isPresent()) {
      throw new AssertionError(process + ": " + problem.get());
    }
  }

  /**
   * Checks that each node has exactly the rounds that the processes have finished. All workloads
   * must have stopped.
   */
  void verify() throws Exception {
    for (NodeProcess.Config node : members.values()) {
      try (RaftClient client =
              RaftClient.builder(node.raftAddress()).readFromFollowers().insecure().open();
          Coordination coordination = Coordination.connect(client)) {
        for (BuildProcess process : started) {
          for (String name : Workload.NAMES) {
            long finished = new Tally(directory, process.name, name).count();
            long stored =
                Workload.of(name, process.name, client, coordination, directory).storedRounds();
            if (stored != finished) {
              throw new AssertionError(
                  "%s has finished %d rounds of %s, but %s has %d"
                      .formatted(process, finished, name, node.id(), stored));
            }
          }
        }
      }
    }
    check();
  }

  /** Describes the finished rounds of a workload. */
  String summary(String workload) throws IOException {
    long rounds = 0;
    long longest = 0;
    for (BuildProcess process : started) {
      Tally tally = new Tally(directory, process.name, workload);
      rounds += tally.count();
      longest = Math.max(longest, tally.longestMillis());
    }
    return "%s: %d rounds, the longest took %d ms".formatted(workload, rounds, longest);
  }

  void kill() throws InterruptedException {
    for (BuildProcess process : started) {
      process.kill();
    }
  }
}
