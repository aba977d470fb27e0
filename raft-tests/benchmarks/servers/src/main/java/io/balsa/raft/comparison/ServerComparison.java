package io.balsa.raft.comparison;

import io.balsa.raft.comparison.ServerRun.Step;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures Balsa, ZooKeeper and etcd in turn, and prints the results. On few cores, the JIT of four
 * JVMs needs minutes. So each cluster warms up once, and idles while the others are measured.
 */
public final class ServerComparison {
  private static final String USAGE =
      """
      usage: run.sh [options]
        --systems LIST  (default balsa,balsa-embedded,zookeeper,etcd). etcd 3.5 or later comes from the PATH
        --rounds N      measurements of each value (default 3). With 0, only reports the earlier --results
        --seconds N     measured time for each rate (default 2)
        --warmup N      seconds of load for each system before the first round (default 120)
        --results NAME  directory in target/results (default: the time). A run adds to its earlier results
        --publish       also updates docs/reference/performance.md
      """;

  private static final List<String> SYSTEMS =
      List.of("balsa", "balsa-embedded", "zookeeper", "etcd");
  private static final Path DATA = Path.of("target/data").toAbsolutePath();
  private static final String BEGIN = "<!-- results of servers -->";
  private static final Pattern JAR =
      Pattern.compile("/(raft-core|zookeeper|curator-recipes|jetcd-core)-(\\d[^/]*)\\.jar");

  /** Below the ports of outbound connections, which could take a port before its member starts. */
  private static final int FIRST_PORT = 25000;

  private final Options options;
  private final Path directory;
  private final Path results;
  private boolean isComplete = true;

  private ServerComparison(Options options) throws IOException {
    this.options = options;
    directory = Path.of("target/results").resolve(options.text("--results")).toAbsolutePath();
    results = Files.createDirectories(directory).resolve("samples.tsv");
  }

  public static void main(String[] args) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(args));
    if (arguments.contains("--help")) {
      System.out.println(USAGE);
      return;
    }
    boolean isPublished = arguments.remove("--publish");
    try {
      ServerComparison comparison = new ServerComparison(parse(arguments));
      comparison.runRounds();
      comparison.report(isPublished);
      System.exit(comparison.isComplete ? 0 : 1);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + USAGE);
      System.exit(2);
    }
  }

  private static Options parse(List<String> arguments) {
    Map<String, String> defaults =
        Map.of(
            "--systems", String.join(",", SYSTEMS),
            "--rounds", "3",
            "--seconds", "2",
            "--warmup", "120",
            "--results",
                LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss")));
    return new Options(Options.override(defaults, arguments.toArray(String[]::new)));
  }

  /** The failure of a system does not stop the others. */
  private void runRounds() throws Exception {
    List<String> systems = new ArrayList<>(List.of(options.text("--systems").split(",")));
    if (!SYSTEMS.containsAll(systems)) {
      throw new IllegalArgumentException("unknown system in " + systems);
    }
    if (!hasEtcd() && systems.remove("etcd")) {
      System.out.println("etcd is not on the PATH, so this run leaves it out");
    }
    if (options.number("--rounds") == 0) {
      return;
    }
    Files.writeString(directory.resolve("setup.txt"), describeSetup());
    System.out.println("results and logs: " + directory);
    deleteData();
    measureColdStarts(systems);
    measureWarmClusters(systems);
    deleteData();
  }

  private void measureColdStarts(List<String> systems) throws Exception {
    for (String system : alternate(systems)) {
      ClientProcess process = start(system);
      isComplete &= process.perform(Step.COLD_START, 0);
      process.stop();
      deleteData();
    }
  }

  private void measureWarmClusters(List<String> systems) throws Exception {
    List<ClientProcess> processes = new ArrayList<>();
    for (String system : systems) {
      ClientProcess process = start(system);
      processes.add(process);
      isComplete &= process.perform(Step.WARM_UP, options.number("--warmup"));
    }
    for (ClientProcess process : alternate(processes)) {
      isComplete &= process.perform(Step.RATES, options.number("--seconds"));
    }
    for (ClientProcess process : processes) { // last, because a restarted member is cold
      for (int round = 0; round < options.number("--rounds"); round++) {
        isComplete &= process.perform(Step.FAILOVER, 0);
      }
      process.stop();
    }
  }

  /** Every second round has the reverse order, because the speed of a machine changes with time. */
  private <T> List<T> alternate(List<T> systems) {
    List<T> order = new ArrayList<>(systems);
    List<T> turns = new ArrayList<>();
    for (int round = 0; round < options.number("--rounds"); round++) {
      turns.addAll(order);
      Collections.reverse(order);
    }
    return turns;
  }

  private ClientProcess start(String system) throws IOException {
    Path data = Files.createDirectories(DATA.resolve(system));
    return new ClientProcess(system, data, results, FIRST_PORT + 100 * SYSTEMS.indexOf(system));
  }

  private static void deleteData() throws Exception {
    Comparison.delete(DATA);
    // Otherwise the deletion would delay the next fsyncs.
    new ProcessBuilder("sync", "-f", ".").inheritIO().start().waitFor();
  }

  private void report(boolean isPublished) throws IOException {
    if (!Files.exists(results)) {
      throw new IllegalArgumentException("no results in " + directory);
    }
    ServerReport report = new ServerReport(Sample.readAll(results), SYSTEMS);
    String table = Files.readString(directory.resolve("setup.txt")) + "\n" + report.table();
    Path file = Files.writeString(directory.resolve("table.md"), table);
    System.out.println("\n" + table + "\nsaved in " + file);
    if (isPublished) {
      report.checkPublishable();
      Comparison.replaceResults(
          Path.of("../../../docs/reference/performance.md"), BEGIN, "\n\n" + table + "\n");
    }
  }

  private String describeSetup() throws IOException {
    List<String> versions = new ArrayList<>();
    JAR.matcher(System.getProperty("java.class.path"))
        .results()
        .forEach(
            jar -> versions.add(jar.group(1).replace("raft-core", "balsa") + " " + jar.group(2)));
    if (hasEtcd()) {
      try (BufferedReader output = new ProcessBuilder("etcd", "--version").start().inputReader()) {
        versions.add(output.readLine().replace(" Version:", ""));
      }
    }
    Collections.sort(versions);
    return "Measured on %s: warm-up of %d s, %d s per rate, Java %s, Linux, %d cores; %s.\n"
        .formatted(
            LocalDate.now(),
            options.number("--warmup"),
            options.number("--seconds"),
            System.getProperty("java.version"),
            Runtime.getRuntime().availableProcessors(),
            String.join(", ", versions));
  }

  private static boolean hasEtcd() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(entry -> Path.of(entry, "etcd"))
        .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
  }
}
