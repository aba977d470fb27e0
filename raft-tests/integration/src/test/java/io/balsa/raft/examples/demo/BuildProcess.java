package io.balsa.raft.examples.demo;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.State;
import io.balsa.raft.tests.builds.Application;
import io.balsa.raft.tests.builds.Tally;
import io.balsa.raft.tests.builds.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One run of the {@link Application} on a build of the library, as a node or as a client. */
final class BuildProcess {
  /** The errors that report an unsupported version. Each build must keep these words. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "supports the protocol versions|supports at most|reads only format|log format \\d+, which this node lacks");

  /** A failed workload or a rejected frame. Some commands are malformed on purpose. */
  private static final Pattern FAILURE =
      Pattern.compile(Application.FAILURE + "|^(?!.*has rejected index).*malformed");

  private static final Set<State> HARMLESS = EnumSet.of(State.OK, State.WAITING, State.BLOCKED);

  /**
   * A build of the library.
   *
   * @param tree the directory with its modules
   * @param classPath the application and this build
   */
  record Build(String name, String tree, String classPath) {}

  final String name;
  final Build build;
  private final Path directory;
  private final boolean hasWorkloads;
  private final NodeProcess process;

  /** The size of the log that earlier processes of the same node have written. */
  private final int logOffset;

  private RaftAdmin admin;

  /** Starts a process. Its name must be unique, because its workloads use the name as their key. */
  BuildProcess(
      String name, Build build, NodeProcess.Config config, boolean hasDigest, boolean hasWorkloads)
      throws IOException {
    this.name = name;
    this.build = build;
    this.hasWorkloads = hasWorkloads;
    directory = config.directory().getParent();
    logOffset = (int) config.logFile().toFile().length();
    process =
        new NodeProcess(
            Application.class,
            config,
            List.of(
                "--process", name,
                "--directory", directory.toString(),
                "--tree", build.tree,
                "--digest", Boolean.toString(hasDigest),
                "--workloads", Boolean.toString(hasWorkloads)),
            List.of("-cp", build.classPath));
    process.start();
  }

  NodeProcess.Config config() {
    return process.config();
  }

  boolean isNode() {
    return config().members().stream().anyMatch(member -> member.startsWith(process.id() + "="));
  }

  /** Waits until the process has started. If it exits instead, {@link #problem} reports that. */
  void awaitStart() throws IOException, InterruptedException {
    try {
      process.awaitReady();
    } catch (NodeFailedException e) {
      return;
    }
    if (isNode()) {
      admin = RaftAdmin.connectInsecure(config().raftAddress(), "default");
    }
  }

  /** Sends a request to the node, and waits for its result. */
  <T> T administer(Function<RaftAdmin, CompletableFuture<T>> request) throws IOException {
    if (admin == null) {
      throw new IOException(this + " has not started");
    }
    try {
      return request.apply(admin).join();
    } catch (CompletionException e) {
      throw new IOException(this + ": " + e.getCause(), e);
    }
  }

  NodeStatus status() throws IOException {
    return administer(RaftAdmin::status);
  }

  /** Returns the tallies that grow while the process is healthy. */
  List<Tally> tallies() {
    Stream<String> workloads = hasWorkloads ? Workload.NAMES.stream() : Stream.empty();
    return Stream.concat(workloads, isNode() ? Stream.of(Tally.CHECKPOINTS) : Stream.empty())
        .map(tally -> new Tally(directory, name, tally))
        .toList();
  }

  /** Returns the report of this process that it cannot work with a directory, peer or entry. */
  Optional<String> refusal() throws IOException {
    Optional<String> logged = logLine(REFUSAL); // first, because a failed node refuses all requests
    return logged.isPresent()
        ? logged
        : health()
            .filter(h -> h.state() == State.OUTDATED || REFUSAL.matcher(h.problem()).find())
            .map(BuildProcess::describe);
  }

  /** Returns the evidence that the process has failed, or that replicas have differed. */
  Optional<String> problem() throws IOException {
    boolean isAlive = process.isAlive();
    Optional<String> line = logLine(FAILURE);
    if (line.isPresent() || !isAlive) {
      return line.or(() -> Optional.of("the process has exited"));
    } else if (admin != null && administer(RaftAdmin::metrics).differentResults() > 0) {
      return Optional.of("replicas have differed at a checkpoint. " + describe(status().health()));
    }
    return health().filter(h -> !HARMLESS.contains(h.state())).map(BuildProcess::describe);
  }

  private Optional<NodeStatus.Health> health() throws IOException {
    return admin != null && process.isAlive() ? Optional.of(status().health()) : Optional.empty();
  }

  private static String describe(NodeStatus.Health health) {
    return (health.state() + ": " + health.problem() + " " + health.warning()).strip();
  }

  private Optional<String> logLine(Pattern pattern) throws IOException {
    byte[] log = Files.readAllBytes(config().logFile());
    return new String(log, logOffset, log.length - logOffset, StandardCharsets.UTF_8)
        .lines()
        .filter(pattern.asPredicate())
        .findFirst();
  }

  /** Shuts the process down, and returns its problem if that was not orderly. */
  Optional<String> stop() throws IOException, InterruptedException {
    disconnect();
    process.close();
    int code = process.awaitExit();
    return logLine(FAILURE)
        .or(() -> code == 0 ? Optional.empty() : Optional.of("exit code " + code));
  }

  void kill() throws InterruptedException {
    disconnect();
    process.kill();
  }

  private void disconnect() {
    if (admin != null) {
      admin.close();
      admin = null;
    }
  }

  @Override
  public String toString() {
    return name + " (" + build.name + ")";
  }
}
