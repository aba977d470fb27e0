package io.balsa.raft.comparison;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs each library in a process of its own, one after the other, and prints the results. Every
 * second round has the reverse order, because the speed of a machine changes with time.
 */
public final class Comparison {
  private static final Path DATA = Path.of("target/data");
  private static final String BEGIN = "<!-- results of peer-bench -->";
  private static final String END = "<!-- end of the results -->";
  private static final int TIMEOUT_MINUTES = 20;

  /** The same for all libraries. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms2g",
          "-Xmx2g",
          "-XX:+UseG1GC",
          "-XX:MaxDirectMemorySize=4g", // for 100 groups of Ratis
          "-XX:+AlwaysPreTouch",
          // With one thread, which is the default on two cores, CompletableFuture starts a thread
          // for each asynchronous task.
          "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
          "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", // for Aeron
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=error");

  private final Options options;
  private final Path results;
  private final File log;

  private Comparison(Options options) throws IOException {
    this.options = options;
    String name = LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss"));
    Path directory = Files.createDirectories(Path.of("target/results")).toAbsolutePath();
    results = directory.resolve(name + ".tsv");
    log = directory.resolve(name + ".log").toFile();
  }

  public static void main(String[] args) throws Exception {
    if (List.of(args).contains("--help")) {
      System.out.println(Options.USAGE);
      return;
    }
    try {
      List<String> arguments = new ArrayList<>(List.of(args));
      boolean isPublished = arguments.remove("--publish");
      Options options = Options.parse(arguments.toArray(String[]::new));
      new Comparison(isPublished ? options.withBothLayouts() : options).run(isPublished);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + Options.USAGE);
      System.exit(2);
    }
  }

  private void run(boolean isPublished) throws Exception {
    if (options.number("--sync-micros") > 0) {
      compileSyncDelay();
    }
    List<String> libraries = new ArrayList<>(options.libraries());
    for (String library : libraries) {
      if (!Files.isDirectory(Path.of(module(library), "target"))) {
        throw new IllegalArgumentException("unknown library: " + library);
      }
    }
    if (libraries.contains(Options.BASELINE)) {
      checkBaseline();
    }
    for (int round = 1; round <= options.number("--rounds"); round++) {
      System.out.println("round " + round + ": " + String.join(", ", libraries));
      List<String> arguments =
          List.of(results.toString(), options.text("--members"), options.text("--link-micros"));
      start(LimitProbe.class, List.of(), List.of(arguments));
      for (int processes : options.processes()) {
        for (String library : libraries) {
          if (measure(library, processes > 1) != 0) {
            System.out.println(library + " failed with --processes " + processes + ", see " + log);
          }
        }
      }
      Collections.reverse(libraries);
    }
    List<Sample> samples = Sample.readAll(results);
    String setup = options.describe() + "; " + versions(libraries);
    String report = setup + "\n\n" + Report.create(samples);
    Path file = Path.of(results.toString().replace(".tsv", ".md"));
    Files.writeString(file, report);
    System.out.println("\n" + report + "saved in " + file);
    if (isPublished) {
      publish(samples, setup);
    }
  }

  private void checkBaseline() {
    File directory = new File(options.text("--baseline"));
    String[] jars = directory.list((parent, name) -> name.matches("raft-core.*\\.jar"));
    if (!directory.isAbsolute() || jars == null || jars.length != 1) {
      throw new IllegalArgumentException(
          "--baseline must be the absolute path of a copy of balsa/target/lib: " + directory);
    }
  }

  /** Returns the name of a library without its variant. */
  static String module(String library) {
    return library.replaceFirst("\\+.*", "");
  }

  private static String versions(List<String> libraries) throws IOException {
    String pom = Files.readString(Path.of("pom.xml"));
    return libraries.stream()
        .map(Comparison::module)
        .distinct()
        .sorted()
        .map(name -> name + " " + pom.replaceFirst("(?s).*<" + name + ".version>([^<]*).*", "$1"))
        .collect(Collectors.joining(", "));
  }

  /** Replaces the plot, and the results in the documentation. */
  private static void publish(List<Sample> samples, String setup) throws IOException {
    Report.checkPublishable(samples);
    Path docs = Path.of("../../../docs/reference");
    String plot = Plot.create(samples);
    String measured = "\n\nMeasured on " + LocalDate.now() + ": " + setup + ".\n\n";
    replaceResults(docs.resolve("performance.md"), BEGIN, measured + Report.compact(samples));
    Files.writeString(docs.resolve("comparison.svg"), plot);
  }

  /**
   * Replaces the text between a marker and the end marker that follows it.
   *
   * @throws IOException if either marker is missing; the page is then unchanged
   */
  static void replaceResults(Path page, String marker, String results) throws IOException {
    String text = Files.readString(page);
    int begin = text.indexOf(marker) + marker.length();
    // Only the next comment can end these results. A later end marker belongs to another section.
    int end = text.indexOf("<!--", begin);
    if (!text.contains(marker) || !text.startsWith(END, end)) {
      throw new IOException(
          "a marker is missing in %s: enclose the results in %s and %s"
              .formatted(page, marker, END));
    }
    Files.writeString(page, text.substring(0, begin) + results + text.substring(end));
  }

  private int measure(String library, boolean isSeparate) throws Exception {
    int members = options.number("--members");
    int roundTrip = options.number("--link-micros");
    List<Integer> free = Setup.freePorts(2 * members);
    List<Integer> ports = free.subList(0, members);
    List<Integer> bindPorts = roundTrip > 0 ? free.subList(members, free.size()) : ports;
    List<Integer> all = IntStream.range(0, members).boxed().toList();

    List<List<String>> processes = new ArrayList<>();
    for (String indexes :
        isSeparate ? all.stream().map(String::valueOf).toList() : List.of(join(all))) {
      List<String> arguments =
          new ArrayList<>(
              List.of(library, results.toString(), indexes, join(ports), join(bindPorts)));
      arguments.addAll(options.arguments());
      processes.add(arguments);
    }
    List<SlowLink> links = new ArrayList<>();
    try {
      for (int i = 0; roundTrip > 0 && i < members; i++) {
        links.add(new SlowLink(ports.get(i), bindPorts.get(i), roundTrip));
      }
      return start(LibraryRun.class, List.of(library), processes);
    } finally {
      for (SlowLink link : links) {
        link.close();
      }
    }
  }

  private static String join(List<Integer> numbers) {
    return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /**
   * Runs a class in new processes with an empty directory, until the first of them ends.
   *
   * @param arguments those of each process
   * @return the status of the process that ended
   */
  private int start(Class<?> main, List<String> libraries, List<List<String>> arguments)
      throws Exception {
    List<String> classPath = new ArrayList<>();
    for (String library : Stream.concat(Stream.of("harness"), libraries.stream()).toList()) {
      Path target = Path.of(module(library), "target").toAbsolutePath();
      classPath.add(target.resolve(module(library) + ".jar").toString());
      boolean isBaseline = library.equals(Options.BASELINE);
      classPath.add((isBaseline ? options.text("--baseline") : target.resolve("lib")) + "/*");
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), main.getName()));
    deleteData();
    Files.createDirectories(DATA);
    ProcessBuilder process = new ProcessBuilder().directory(DATA.toFile());
    process.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log));
    if (options.number("--sync-micros") > 0) {
      process.environment().put("LD_PRELOAD", syncDelay().toString());
      process.environment().put("SYNC_MICROS", options.text("--sync-micros"));
    }
    List<Process> started = new ArrayList<>();
    for (List<String> each : arguments) {
      process.command(Stream.concat(command.stream(), each.stream()).toList());
      started.add(process.start());
    }
    CompletableFuture.anyOf(started.stream().map(Process::onExit).toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, TIMEOUT_MINUTES, TimeUnit.MINUTES)
        .join();
    int status =
        started.stream()
            .filter(p -> !p.isAlive())
            .mapToInt(Process::exitValue)
            .findFirst()
            .orElse(-1);
    for (Process each : started) {
      each.destroyForcibly().waitFor();
    }
    deleteData();
    return status;
  }

  private static void deleteData() throws IOException {
    delete(DATA);
    delete(Setup.SHARED_MEMORY);
  }

  static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static Path syncDelay() {
    return Path.of("target/sync-delay.so").toAbsolutePath();
  }

  private static void compileSyncDelay() throws IOException, InterruptedException {
    int status =
        new ProcessBuilder("cc", "-shared", "-fPIC", "-o", syncDelay().toString(), "sync-delay.c")
            .inheritIO()
            .start()
            .waitFor();
    if (status != 0) {
      throw new IOException("cannot compile sync-delay.c");
    }
  }
}
