package io.balsa.raft.comparison;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs Balsa, ZooKeeper and etcd in new processes, one after the other, and prints the results.
 * Every second round has the reverse order, because the speed of a machine changes with time.
 */
public final class ServerComparison {
  private static final String USAGE =
      """
      usage: run.sh [options]
        --systems LIST  (default balsa,balsa-embedded,zookeeper,etcd). etcd 3.5 or later comes from the PATH
        --rounds N      runs of each system (default 3). With 0, only reports the earlier --results
        --seconds N     measured time for each rate (default 2)
        --warmup N      seconds before the first rate of a run (default 60)
        --results NAME  directory in target/results (default: the time). A run adds to its earlier results
        --publish       also updates README.md and docs/reference/performance.md
      """;

  private static final List<String> SYSTEMS =
      List.of("balsa", "balsa-embedded", "zookeeper", "etcd");
  private static final Path DATA = Path.of("target/data").toAbsolutePath();
  private static final String BEGIN = "<!-- results of servers -->";
  private static final Pattern JAR =
      Pattern.compile("/(raft-core|zookeeper|curator-recipes|jetcd-core)-(\\d[^/]*)\\.jar");

  private final Options options;
  private final Path directory;
  private final Path results;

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
    Runtime.getRuntime().addShutdownHook(new Thread(ServerComparison::killDescendants));
    try {
      ServerComparison comparison = new ServerComparison(parse(arguments));
      boolean isComplete = comparison.runRounds();
      comparison.report(isPublished);
      System.exit(isComplete ? 0 : 1);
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
            "--warmup", "60",
            "--results",
                LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss")));
    return new Options(Options.override(defaults, arguments.toArray(String[]::new)));
  }

  /** Returns whether all runs have succeeded. A failed run does not stop the others. */
  private boolean runRounds() throws Exception {
    List<String> systems = new ArrayList<>(List.of(options.text("--systems").split(",")));
    if (!SYSTEMS.containsAll(systems)) {
      throw new IllegalArgumentException("unknown system in " + systems);
    }
    if (!hasEtcd() && systems.remove("etcd")) {
      System.out.println("etcd is not on the PATH, so this run leaves it out");
    }
    String setup = describeSetup();
    if (options.number("--rounds") > 0) {
      Files.writeString(directory.resolve("setup.txt"), setup);
    }
    System.out.println("results and logs: " + directory);
    boolean isComplete = true;
    for (int round = 1; round <= options.number("--rounds"); round++) {
      for (String system : systems) {
        System.out.printf("%tT round %d: %s%n", LocalDateTime.now(), round, system);
        File log = directory.resolve(system + "-" + round + ".log").toFile();
        if (!measure(system, log)) {
          System.out.println(system + " failed or timed out, see " + log);
          isComplete = false;
        }
      }
      Collections.reverse(systems);
    }
    Comparison.delete(DATA);
    return isComplete;
  }

  private boolean measure(String system, File log) throws Exception {
    Comparison.delete(DATA);
    Files.createDirectories(DATA);
    // Otherwise the deletion would delay the first fsyncs.
    new ProcessBuilder("sync", "-f", DATA.toString()).inheritIO().start().waitFor();
    int warmUp = options.number("--warmup");
    int seconds = options.number("--seconds");
    List<String> command =
        ServerCluster.java(Round.class, system, results.toString(), "" + warmUp, "" + seconds);
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log))
            .start();
    boolean hasEnded = process.waitFor(warmUp + 15L * seconds + 120, TimeUnit.SECONDS);
    killDescendants();
    return hasEnded && process.exitValue() == 0;
  }

  private static void killDescendants() {
    ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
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
      Path root = Path.of("../../..");
      Comparison.replaceResults(
          root.resolve("README.md"), BEGIN, "\n" + report.summary().indent(2) + "  ");
      Comparison.replaceResults(
          root.resolve("docs/reference/performance.md"), BEGIN, "\n\n" + table + "\n");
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

  /** The process with the clients of one system. */
  static final class Round {
    /** Takes the system, the file for the results, and the seconds of the warm-up and of a rate. */
    public static void main(String[] args) {
      try {
        ServerCluster cluster =
            switch (args[0]) {
              case "balsa" -> new BalsaCluster(DATA);
              case "balsa-embedded" -> new BalsaCluster.Embedded(DATA);
              case "zookeeper" -> new ZooKeeperCluster(DATA);
              case "etcd" -> new EtcdCluster(DATA);
              default -> throw new IllegalArgumentException("unknown system: " + args[0]);
            };
        new ServerRun(args[0], cluster, Path.of(args[1]))
            .run(Integer.parseInt(args[2]), Integer.parseInt(args[3]));
        System.exit(0);
      } catch (Throwable e) {
        e.printStackTrace();
        System.exit(1); // the threads of the clients would keep this process alive
      }
    }
  }
}
