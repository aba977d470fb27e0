package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.NodeOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A node that runs as a separate process. It can be killed and restarted with the same directory
 * and ports. The process exits when the current process exits, because its standard input ends
 * then.
 */
final class NodeProcess implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The configuration of a node.
   *
   * @param id the id of the node
   * @param members the initial members as {@code id=host:port}; only the node itself if it joins
   * @param joins whether the node joins an existing cluster
   * @param directory the directory with its data and its log file
   * @param httpPort the port for HTTP clients
   */
  record Config(String id, List<String> members, boolean joins, Path directory, int httpPort) {

    /** Returns this node as {@code id=host:port}. */
    String member() {
      return members.stream().filter(m -> m.startsWith(id + "=")).findFirst().orElseThrow();
    }

    /** Returns the address for the other nodes, and for clients that use {@code RaftClient}. */
    String raftAddress() {
      return member().substring(id.length() + 1);
    }

    String httpAddress() {
      return "127.0.0.1:" + httpPort;
    }

    Path logFile() {
      return directory.resolve("log.txt");
    }

    Path dataDirectory() {
      return directory.resolve("data");
    }
  }

  private final Class<?> program;
  private final Config config;
  private final List<String> moreArguments;
  private final List<String> javaOptions;
  private Process process;

  /**
   * Configures a process, without starting it.
   *
   * @param program a main class that accepts {@link NodeOptions}
   */
  NodeProcess(Class<?> program, Config config, List<String> moreArguments) {
    this(program, config, moreArguments, List.of());
  }

  /** Configures a process with additional options of the Java virtual machine. */
  NodeProcess(
      Class<?> program, Config config, List<String> moreArguments, List<String> javaOptions) {
    this.program = program;
    this.config = config;
    this.moreArguments = moreArguments;
    this.javaOptions = javaOptions;
  }

  /** Configures a process with the same directory and ports, and another program. */
  NodeProcess withProgram(Class<?> other) {
    return new NodeProcess(other, config, moreArguments, javaOptions);
  }

  String id() {
    return config.id;
  }

  Config config() {
    return config;
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    return process != null && process.isAlive();
  }

  RemoteNode remote(HttpClient http, Duration timeout) {
    return new RemoteNode(config.httpAddress(), http, timeout);
  }

  /** Starts the process. Call {@link #awaitReady} to find out whether the node has started. */
  void start() throws IOException {
    Files.createDirectories(config.directory);
    process =
        new ProcessBuilder(command())
            .redirectError(ProcessBuilder.Redirect.appendTo(config.logFile().toFile()))
            .start();
  }

  /** Returns the command that starts the node. */
  List<String> command() {
    List<String> command = new ArrayList<>(java());
    command.addAll(javaOptions);
    command.add(program.getName());
    command.addAll(List.of("--id", config.id));
    command.addAll(
        config.joins
            ? List.of("--join", config.raftAddress())
            : List.of("--members", String.join(",", config.members)));
    command.addAll(List.of("--data", config.dataDirectory().toString()));
    command.addAll(List.of("--http", Integer.toString(config.httpPort)));
    command.addAll(moreArguments);
    return command;
  }

  /** Returns a Java command with this class path, tuned for a quick start and little memory. */
  static List<String> java() {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-Xmx128m",
        "-cp",
        System.getProperty("java.class.path"));
  }

  /**
   * Waits until the node serves clients.
   *
   * @throws NodeFailedException if the process has exited instead
   */
  void awaitReady() throws IOException, InterruptedException {
    BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
    // The virtual machine can print its own warnings to the same stream.
    for (String line = nextLine(out); !NodeOptions.READY.equals(line); line = nextLine(out)) {
      if (line == null) {
        throw new NodeFailedException(config.id, process.waitFor(), lastLineOfLog());
      }
    }
  }

  private String nextLine(BufferedReader out) throws IOException, InterruptedException {
    try {
      Await.until("node " + config.id + " to start", () -> hasOutputOrExited(out));
    } catch (Await.TimeoutException e) {
      throw new IOException(e.getMessage() + ", see " + config.logFile(), e);
    }
    return out.readLine();
  }

  private boolean hasOutputOrExited(BufferedReader out) throws IOException {
    return out.ready() || !process.isAlive();
  }

  private String lastLineOfLog() throws IOException {
    List<String> lines = Files.readAllLines(config.logFile());
    return lines.isEmpty() ? "its log is empty" : lines.getLast();
  }

  /** Kills the process with SIGKILL, and returns when it has exited. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /** Deletes the data of the node, which must not run: its disk was lost. */
  void deleteData() throws IOException {
    ClusterDirectory.delete(config.dataDirectory());
  }

  /** Sends a signal such as "STOP". Requires a {@code kill} command. */
  void signal(String name) throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start();
    int code = kill.waitFor();
    if (code != 0) {
      throw new IOException("kill -" + name + " failed with exit code " + code);
    }
  }

  /** Waits until the process exits, kills it after a time limit, and returns its exit code. */
  int awaitExit() throws InterruptedException {
    if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      kill();
    }
    return process.exitValue();
  }

  /** Stops the process by closing its standard input. */
  @Override
  public void close() {
    if (process == null) {
      return;
    }
    try {
      process.getOutputStream().close();
      awaitExit();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      process.destroyForcibly();
      throw new UncheckedIOException(e);
    }
  }
}
