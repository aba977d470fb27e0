package io.balsa.raft.examples.demo;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.model.Configuration;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Three nodes as processes on this machine, and a fourth node that can join them.
 *
 * <ul>
 *   <li>Each node keeps its addresses and its directory when its process is restarted.
 *   <li>{@link #close} stops all processes.
 * </ul>
 */
final class Cluster implements AutoCloseable {
  static final int SIZE = 3;

  /** Number of ports of each kind; one more than {@link #SIZE}, for the node that joins. */
  static final int PORTS = SIZE + 1;

  private final HttpClient http = RemoteNode.httpClient();
  private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
  private final NodeProcess newcomer;
  private boolean closed;

  /**
   * Configures a cluster, without starting it.
   *
   * @param program the main class of a node
   * @param directory the parent of the nodes' directories
   * @param raftPorts the ports of n1, n2, n3 and n4 for traffic between nodes
   * @param httpPorts the ports of n1, n2, n3 and n4 for HTTP clients
   * @param moreArguments further arguments of each node
   */
  Cluster(
      Class<?> program,
      Path directory,
      List<Integer> raftPorts,
      List<Integer> httpPorts,
      String... moreArguments) {
    this(
        members(program, directory, raftPorts, httpPorts, List.of(moreArguments)),
        new NodeProcess(
            program,
            new NodeProcess.Config(
                "n4",
                List.of("n4=127.0.0.1:" + raftPorts.get(SIZE)),
                true,
                directory.resolve("n4"),
                httpPorts.get(SIZE)),
            List.of(moreArguments)));
  }

  /**
   * Creates a cluster of configured nodes.
   *
   * @param members n1, n2 and n3
   * @param newcomer n4, which can join them
   */
  Cluster(List<NodeProcess> members, NodeProcess newcomer) {
    nodes.addAll(members);
    this.newcomer = newcomer;
  }

  private static List<NodeProcess> members(
      Class<?> program,
      Path directory,
      List<Integer> raftPorts,
      List<Integer> httpPorts,
      List<String> moreArguments) {
    List<String> members = new ArrayList<>();
    for (int i = 0; i < SIZE; i++) {
      members.add("n" + (i + 1) + "=127.0.0.1:" + raftPorts.get(i));
    }
    List<NodeProcess> nodes = new ArrayList<>();
    for (int i = 0; i < SIZE; i++) {
      String id = "n" + (i + 1);
      nodes.add(
          new NodeProcess(
              program,
              new NodeProcess.Config(id, members, false, directory.resolve(id), httpPorts.get(i)),
              moreArguments));
    }
    return nodes;
  }

  List<NodeProcess> nodes() {
    return nodes;
  }

  /** Returns the fourth node, which becomes a member only through {@link #changeMembers}. */
  NodeProcess newcomer() {
    return newcomer;
  }

  /** Starts the fourth node with an empty directory, and adds it to {@link #nodes}. */
  void startNewcomer() throws IOException, InterruptedException {
    newcomer.deleteData();
    start(newcomer);
    nodes.add(newcomer);
    newcomer.awaitReady();
  }

  /** Stops the fourth node after its removal from the members, and deletes its data. */
  void stopNewcomer() throws IOException {
    nodes.remove(newcomer);
    newcomer.close();
    newcomer.deleteData();
  }

  NodeProcess node(String id) {
    return nodes.stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no node " + id));
  }

  RemoteCounter counter(NodeProcess node) {
    return counter(node, RemoteNode.TIMEOUT);
  }

  RemoteCounter counter(NodeProcess node, Duration timeout) {
    return new RemoteCounter(remote(node, timeout));
  }

  /** Sends an administrative request to a node, and waits for its result. */
  static <T> T administer(NodeProcess node, Function<RaftAdmin, CompletableFuture<T>> request)
      throws IOException {
    String address = node.config().raftAddress();
    String port = address.substring(address.lastIndexOf(':')); // all nodes run on this machine
    try (RaftAdmin admin = RaftAdmin.connectInsecure("127.0.0.1" + port, "default")) {
      return request.apply(admin).join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause().getMessage(), e.getCause());
    }
  }

  RemoteNode remote(NodeProcess node, Duration timeout) {
    return node.remote(http, timeout);
  }

  /** Starts all three nodes, and returns when they serve clients. */
  void start() throws IOException, InterruptedException {
    for (NodeProcess node : nodes) {
      start(node);
    }
    for (NodeProcess node : nodes) {
      node.awaitReady();
    }
  }

  /** Starts a node, without waiting until it is ready. */
  synchronized void start(NodeProcess node) throws IOException {
    if (closed) {
      throw new IOException("the cluster is closed");
    }
    node.start();
  }

  /** Waits until all running nodes agree on a leader. */
  NodeReport awaitLeader() throws InterruptedException, Await.TimeoutException {
    return awaitLeader(nodes.stream().filter(NodeProcess::isAlive).toList());
  }

  /** Waits until the given nodes agree that one of them is the leader. */
  NodeReport awaitLeader(List<NodeProcess> candidates)
      throws InterruptedException, Await.TimeoutException {
    return Await.value("a leader", () -> leader(candidates));
  }

  private Optional<NodeReport> leader(List<NodeProcess> candidates)
      throws IOException, InterruptedException {
    List<NodeReport> reports = reports(candidates);
    for (NodeReport report : reports) {
      if (report.isLeader() && reports.stream().allMatch(r -> follows(r, report))) {
        return Optional.of(report);
      }
    }
    return Optional.empty();
  }

  /** Waits until a node has applied all entries that the other nodes know to be committed. */
  NodeReport awaitCaughtUp(NodeProcess node) throws InterruptedException, Await.TimeoutException {
    return Await.value(node.id() + " to catch up", () -> caughtUp(node));
  }

  private Optional<NodeReport> caughtUp(NodeProcess node) throws IOException, InterruptedException {
    long committed = 0;
    for (NodeProcess other : nodes) {
      if (other != node) {
        committed = Math.max(committed, report(other).commitIndex());
      }
    }
    NodeReport report = report(node);
    return report.appliedIndex() >= committed ? Optional.of(report) : Optional.empty();
  }

  /**
   * Changes the members through a node, and returns when all of them know the new configuration.
   * Retries until the change is complete.
   *
   * @param change computes the new configuration
   * @param ids the expected members after the change, all of them voters
   */
  void changeMembers(NodeProcess through, UnaryOperator<Configuration> change, List<String> ids)
      throws InterruptedException, Await.TimeoutException {
    Await.until(
        "the members to be " + ids,
        () -> report(through).members().areVoters(ids) || execute(through, change));
    Await.until(
        "all nodes to know the members " + ids,
        () -> {
          for (String id : ids) {
            if (!report(node(id)).members().areVoters(ids)) {
              return false;
            }
          }
          return true;
        });
  }

  /**
   * Returns whether a node knows a configuration after this index in which all nodes are voters.
   */
  boolean isVoterAgain(NodeProcess node, long index) throws IOException, InterruptedException {
    NodeReport report = report(node);
    return report.configurationIndex() > index
        && report.members().areVoters(nodes.stream().map(NodeProcess::id).toList());
  }

  private static boolean execute(NodeProcess through, UnaryOperator<Configuration> change)
      throws IOException {
    administer(through, admin -> admin.changeConfiguration(change));
    return true;
  }

  private static boolean follows(NodeReport node, NodeReport leader) {
    return node.term() == leader.term() && node.leader().equals(leader.id());
  }

  /** Returns the status of each node. */
  List<NodeReport> reports() throws IOException, InterruptedException {
    return reports(nodes);
  }

  private List<NodeReport> reports(List<NodeProcess> of) throws IOException, InterruptedException {
    List<NodeReport> reports = new ArrayList<>();
    for (NodeProcess node : of) {
      reports.add(report(node));
    }
    return reports;
  }

  NodeReport report(NodeProcess node) throws IOException, InterruptedException {
    return remote(node, RemoteNode.TIMEOUT).status();
  }

  /** Stops all processes in parallel, with an orderly shutdown if possible. */
  @Override
  public synchronized void close() {
    closed = true;
    CompletableFuture.allOf(
            Stream.concat(nodes.stream(), Stream.of(newcomer))
                .distinct()
                .map(node ->
                    CompletableFuture.runAsync(node::close, work -> new Thread(work).start()))
                .toArray(CompletableFuture[]::new))
        .join();
  }
}
