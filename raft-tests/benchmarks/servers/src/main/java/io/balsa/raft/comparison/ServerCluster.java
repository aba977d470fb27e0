package io.balsa.raft.comparison;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/** Three members on this machine. Their processes end with this one. */
abstract class ServerCluster {
  static final List<Integer> MEMBERS = List.of(1, 2, 3);

  /** The environment variable with the first port of the cluster. Members inherit it. */
  static final String FIRST_PORT = "FIRST_PORT";

  /** The same for all members and clients. {@link Comparison} explains the parallelism. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx1g",
          "-XX:+UseG1GC",
          "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=error");

  final Path directory;
  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();

  ServerCluster(Path directory) {
    this.directory = directory;
    Runtime.getRuntime().addShutdownHook(new Thread(this::killAll));
  }

  abstract List<String> command(int member) throws IOException;

  /** Throws if the member does not serve requests yet. */
  abstract boolean leads(int member) throws Exception;

  /** Opens a session with one of these members. */
  abstract Client connect(List<Integer> members) throws Exception;

  void start(int member) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command(member));
    builder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT);
    processes.put(member, builder.start());
  }

  void kill(int member) {
    processes.remove(member).destroyForcibly().onExit().join();
  }

  private void killAll() {
    processes.keySet().forEach(this::kill);
  }

  /** Returns the mean CPU time of the members that have a process of their own. */
  double cpuNanos() {
    return processes.values().stream()
        .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toNanos())
        .average()
        .orElseThrow();
  }

  /** Returns the mean resident memory of the members that have a process of their own. */
  double residentMebibytes() throws IOException {
    double kibibytes = 0;
    for (Process process : processes.values()) {
      String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
      kibibytes += Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
    }
    return kibibytes / 1024 / processes.size();
  }

  /** Waits until all members serve requests, and returns the leader. */
  int awaitLeader() throws Exception {
    Exception failure = new TimeoutException("no leader");
    for (int attempt = 0; attempt < 600; attempt++) {
      try {
        int leader = 0;
        for (int member : MEMBERS) {
          if (leads(member)) {
            leader = member;
          }
        }
        if (leader > 0) {
          return leader;
        }
      } catch (Exception e) {
        failure = e;
      }
      Thread.sleep(100);
    }
    throw failure;
  }

  /** Each member has up to three ports. Clients use number 0. */
  static int port(int member, int number) {
    return Integer.parseInt(System.getenv(FIRST_PORT)) + 10 * number + member;
  }

  static String address(int member) {
    return "127.0.0.1:" + port(member, 0);
  }

  static List<String> java(Class<?> main, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return command;
  }
}
