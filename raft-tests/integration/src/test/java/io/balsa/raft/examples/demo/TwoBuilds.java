package io.balsa.raft.examples.demo;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.examples.common.ExitCode;
import io.balsa.raft.examples.counter.CounterClient;
import io.balsa.raft.examples.counter.CounterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Upgrades a cluster from another build to this one, node by node and under load, and downgrades it
 * again. {@code two-builds.sh} runs it.
 *
 * <ul>
 *   <li>Nodes of each build lead nodes of the other one, and send them a snapshot.
 *   <li>No acknowledged increment may be lost, and no frame may be rejected.
 *   <li>A build may refuse to work with the other one. Then a log must name the versions, and the
 *       node must continue with its former build.
 * </ul>
 */
final class TwoBuilds {
  private static final int INCREMENTS = 50;
  private static final int REFUSED = 3;

  /** The errors that name an unsupported version. Each build must keep these words. */
  private static final Pattern REFUSAL =
      Pattern.compile("supports the protocol versions|supports at most");

  private static final Pattern REJECTED_FRAME = Pattern.compile("malformed");

  /**
   * One of the two builds.
   *
   * @param name the name for the output
   * @param classPath the class path of its examples
   */
  private record Build(String name, String classPath) {
    NodeProcess node(NodeProcess.Config config) {
      return new NodeProcess(CounterNode.class, config, List.of(), List.of("-cp", classPath));
    }
  }

  private static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedException(String reason) {
      super(reason);
    }
  }

  private final ProgressPrinter progress = new ProgressPrinter(System.out);
  private final Cluster cluster;
  private final Path directory;
  private final Clients clients;

  private TwoBuilds(Cluster cluster, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
    this.clients = Clients.start(cluster);
  }

  /**
   * Runs the test. The exit code is 0 if the builds work together, 3 if one of them refuses the
   * other in order, and 1 otherwise.
   *
   * @param args an empty directory, the name of the other build, and its class path
   */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    Build other = new Build(args[1], args[2]);
    Build current = new Build("this build", System.getProperty("java.class.path"));
    int code = ExitCode.FAILED;
    try (Cluster cluster = TestClusters.configure(directory)) {
      cluster.nodes().replaceAll(node -> other.node(node.config()));
      cluster.start();
      code = new TwoBuilds(cluster, directory).run(other, current);
    } catch (IOException | Await.TimeoutException e) {
      System.out.println("FAILED: " + e.getMessage());
      logLines(directory, REFUSAL).forEach(System.out::println);
    }
    System.out.println("Logs and data: " + directory);
    System.exit(code);
  }

  private int run(Build other, Build current) throws Exception {
    int code = ExitCode.OK;
    try {
      clients.awaitMore(INCREMENTS);
      replaceAll(other, current);
      replaceAll(current, other);
    } catch (RefusedException e) {
      progress.step("REFUSED: %s", e.getMessage());
      code = REFUSED;
    } finally {
      clients.close();
    }
    List<String> problems = new ArrayList<>(clients.problems());
    progress.step("%s", clients.ledger().summary());
    logLines(directory, REJECTED_FRAME).stream().limit(1).forEach(problems::add);
    problems.forEach(problem -> progress.detail("%s", problem));
    progress.print(problems.isEmpty() ? "No acknowledged increment was lost." : "FAILED");
    return problems.isEmpty() ? code : ExitCode.FAILED;
  }

  private void replaceAll(Build before, Build after) throws Exception {
    for (int i = 0; i < Cluster.SIZE; i++) {
      NodeProcess node = replace(i, before, after);
      lead(node);
      progress.step("%s runs %s, and leads", node.id(), after.name);
      clients.awaitMore(INCREMENTS);
      if (i == 0) {
        sendSnapshot(cluster.nodes().get(Cluster.SIZE - 1));
        progress.detail("a node with %s has installed its snapshot", before.name);
        useClient(before);
      }
    }
  }

  private NodeProcess replace(int position, Build before, Build after)
      throws IOException, InterruptedException, Await.TimeoutException, RefusedException {
    NodeProcess.Config config = cluster.nodes().get(position).config();
    try {
      return restart(position, after.node(config));
    } catch (NodeFailedException | Await.TimeoutException e) {
      List<String> refusals = logLines(directory, REFUSAL);
      if (refusals.isEmpty()) {
        throw e;
      }
      restart(position, before.node(config));
      clients.awaitMore(INCREMENTS);
      throw new RefusedException(refusals.get(refusals.size() - 1));
    }
  }

  private NodeProcess restart(int position, NodeProcess next)
      throws IOException, InterruptedException, Await.TimeoutException {
    NodeProcess former = cluster.nodes().get(position);
    stop(former);
    cluster.nodes().set(position, next);
    clients.exclude(next);
    cluster.start(next);
    next.awaitReady();
    cluster.awaitCaughtUp(next);
    clients.exclude(null);
    return next;
  }

  /** Stops a node after most of its requests, because each unknown outcome slows the check down. */
  private void stop(NodeProcess node) throws InterruptedException, Await.TimeoutException {
    clients.exclude(node);
    clients.awaitMore(INCREMENTS);
    node.close();
  }

  private void lead(NodeProcess node) throws InterruptedException, Await.TimeoutException {
    Await.until(
        node.id() + " to lead",
        () -> {
          if (!cluster.report(node).isLeader()) {
            Cluster.administer(node, admin -> admin.transferLeadership(node.id()));
          }
          return cluster.report(node).isLeader();
        });
  }

  /** Stops a node until the others have deleted the entries that it needs. */
  private void sendSnapshot(NodeProcess node)
      throws IOException, InterruptedException, Await.TimeoutException {
    stop(node);
    long lastIndex = cluster.awaitLeader().commitIndex();
    for (int i = 0; i < 2; i++) {
      clients.awaitMore(INCREMENTS);
      for (NodeProcess other : cluster.nodes()) {
        if (other != node) {
          Await.until(
              "a snapshot on " + other.id(),
              () -> Cluster.administer(other, RaftAdmin::snapshot) != null);
        }
      }
    }
    cluster.start(node);
    node.awaitReady();
    Await.until(
        "a snapshot for " + node.id(), () -> cluster.report(node).snapshotIndex() > lastIndex);
    cluster.awaitCaughtUp(node);
    clients.exclude(null);
  }

  /** Reads the counter with the client of a build. */
  private void useClient(Build build) throws IOException, InterruptedException {
    List<String> addresses =
        cluster.nodes().stream().map(node -> node.config().raftAddress()).toList();
    List<String> command = new ArrayList<>(NodeProcess.java());
    command.addAll(List.of("-cp", build.classPath, CounterClient.class.getName()));
    command.addAll(List.of("get", "--cluster", String.join(",", addresses)));
    int code = new ProcessBuilder(command).inheritIO().start().waitFor();
    if (code != ExitCode.OK) {
      throw new IOException("the client of " + build.name + " failed with exit code " + code);
    }
  }

  /** Returns the lines in the logs of all nodes that contain a pattern. */
  private static List<String> logLines(Path directory, Pattern pattern) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int i = 1; i <= Cluster.SIZE; i++) {
      Path log = directory.resolve("n" + i).resolve("log.txt");
      if (Files.exists(log)) {
        Files.readAllLines(log).stream().filter(pattern.asPredicate()).forEach(lines::add);
      }
    }
    return lines;
  }
}
