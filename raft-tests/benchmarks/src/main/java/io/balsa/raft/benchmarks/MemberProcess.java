package io.balsa.raft.benchmarks;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Controls the process of a {@link MemberMain}, {@link StoreMember} or {@link Caller}. One thread
 * at a time uses it.
 */
final class MemberProcess {
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx1g",
          "-XX:+UseG1GC",
          "-XX:+ExitOnOutOfMemoryError",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
          "-Dorg.slf4j.simpleLogger.log.io.balsa=info");

  /** A line of the standard error, with the {@link System#nanoTime} of its arrival. */
  record LogLine(long time, String text) {}

  final String id;

  /** The log of all runs. Lines above the level INFO are printed, too. */
  final Queue<LogLine> log = new ConcurrentLinkedQueue<>();

  private final Path data;
  private final List<String> command = new ArrayList<>();
  private volatile Process process;

  /** Starts the process. */
  MemberProcess(
      String id, Path data, List<String> jvmOptions, Class<?> main, List<String> arguments)
      throws IOException {
    this.id = id;
    this.data = data;
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(arguments);
    start();
  }

  private void start() throws IOException {
    process = new ProcessBuilder(command).start();
    Stream<String> lines = process.errorReader().lines();
    Thread.ofPlatform().daemon().start(() -> lines.forEach(this::log));
  }

  private void log(String line) {
    log.add(new LogLine(System.nanoTime(), line));
    if (!line.contains(" INFO ")) {
      System.err.println(line);
    }
  }

  long ask(Enum<?> request, int... arguments) {
    PrintWriter input = new PrintWriter(process.outputWriter(), true);
    input.println(
        request + IntStream.of(arguments).mapToObj(n -> " " + n).collect(Collectors.joining()));
    return Long.parseLong(
        process
            .inputReader()
            .lines()
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("the process of " + id + " has ended")));
  }

  /** Shuts the member down, starts it, and waits until it has caught up. */
  void restart() throws IOException, InterruptedException {
    process.getOutputStream().close();
    if (!process.waitFor(ProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        || process.exitValue() != 0) {
      throw new IOException(id + " did not shut down in order");
    }
    start();
    ask(MemberMain.Request.READY);
  }

  long diskBytes() {
    return size(data.toFile());
  }

  /** Unlike {@code Files.walk}, tolerates that the member removes files meanwhile. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(MemberProcess::size).sum();
  }

  void kill() {
    process.toHandle().destroyForcibly(); // keeps the log open until its end
    process.onExit().join();
  }
}
