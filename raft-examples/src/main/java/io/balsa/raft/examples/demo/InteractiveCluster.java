package io.balsa.raft.examples.demo;

import io.balsa.raft.cli.Balsa;
import io.balsa.raft.cli.ClusterPage;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.examples.common.ClusterClient;
import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.counter.CounterClient;
import io.balsa.raft.examples.demo.Await.TimeoutException;
import io.balsa.raft.examples.kv.KeyValueClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps a cluster running until the standard input ends, and prints commands to try. */
final class InteractiveCluster {
  private static final String GROUP = "default";

  private final Cluster cluster;
  private final Path directory;
  private final ProgressPrinter progress;
  private final Class<?> client;
  private final List<String> commands;
  private final List<String> requests;

  /**
   * Creates an interactive cluster.
   *
   * @param client the command-line client, or null if there is none
   * @param commands arguments of the client
   * @param requests arguments of curl; {@code %s} stands for the address of a node
   */
  private InteractiveCluster(
      Cluster cluster,
      Path directory,
      ProgressPrinter progress,
      Class<?> client,
      List<String> commands,
      List<String> requests) {
    this.cluster = cluster;
    this.client = client;
    this.commands = commands;
    this.requests = requests;
    this.directory = directory;
    this.progress = progress;
  }

  static InteractiveCluster withCounter(Cluster cluster, Path directory, ProgressPrinter progress) {
    return new InteractiveCluster(
        cluster,
        directory,
        progress,
        CounterClient.class,
        List.of("increment --by 5", "get"),
        List.of("-X POST 'http://%s/increment?by=5'", "'http://%s/get'"));
  }

  static InteractiveCluster withStore(Cluster cluster, Path directory, ProgressPrinter progress) {
    return new InteractiveCluster(
        cluster,
        directory,
        progress,
        KeyValueClient.class,
        List.of("put greeting hello", "get greeting --with-version"),
        List.of("-i -X PUT -d hello 'http://%s/keys/greeting'", "-i 'http://%s/keys/greeting'"));
  }

  static InteractiveCluster withLocks(Cluster cluster, Path directory, ProgressPrinter progress) {
    return new InteractiveCluster(
        cluster,
        directory,
        progress,
        null,
        List.of(),
        List.of(
            "-X POST 'http://%s/locks/printer?wait=90'",
            "'http://%s/locks'", "-X DELETE 'http://%s/locks/printer'"));
  }

  void run() throws IOException, InterruptedException, TimeoutException {
    NodeReport leader = cluster.awaitLeader();
    progress.step("%s is the leader of term %d", leader.id(), leader.term());
    progress.print("");
    progress.print(
        "The cluster keeps running. To stop it, press Ctrl-C or run: kill %d",
        ProcessHandle.current().pid());
    progress.print("");
    try (ClusterPage page = openPage()) {
      progress.print("See it in a browser: %s", page.address());
      progress.print("");
      printCommands();
      while (System.in.read() >= 0) {
        continue;
      }
    }
  }

  private ClusterPage openPage() throws IOException {
    return ClusterPage.open(
        cluster.nodes().stream().map(node -> node.config().raftAddress()).toList(),
        GROUP,
        RaftAdmin::connectInsecure,
        0);
  }

  private void printCommands() throws IOException {
    String address = cluster.nodes().get(0).config().httpAddress();
    progress.print("Use it from another terminal:");
    progress.print("");
    progress.print("  java @%s status", writeArguments("balsa", Balsa.class));
    if (client != null) {
      Path arguments = writeArguments("client", client);
      commands.forEach(command -> progress.print("  java @%s %s", arguments, command));
    }
    requests.forEach(request -> progress.print("  curl " + request, address));
    progress.print("");
    progress.print("Kill a node and try again. The second command starts it with its old data:");
    progress.print("");
    for (NodeProcess node : cluster.nodes()) {
      List<String> command = node.command();
      Path arguments = write("start-" + node.id(), command.subList(1, command.size()));
      progress.print("  kill -9 %d", node.pid());
      progress.print("  java @%s", arguments);
    }
  }

  /** Writes the arguments of a program to a file, which keeps the printed commands short. */
  private Path writeArguments(String file, Class<?> program) throws IOException {
    String nodes =
        cluster.nodes().stream()
            .map(node -> node.config().raftAddress())
            .collect(Collectors.joining(","));
    List<String> arguments =
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "-D" + ClusterClient.PROPERTY + "=" + nodes,
            program.getName());
    return write(file, arguments);
  }

  private Path write(String file, List<String> arguments) throws IOException {
    return Files.write(
        directory.resolve(file), arguments.stream().map(InteractiveCluster::quoted).toList());
  }

  private static String quoted(String argument) {
    return '"' + argument.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
