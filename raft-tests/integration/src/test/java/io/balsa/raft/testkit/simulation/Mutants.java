package io.balsa.raft.testkit.simulation;

import io.balsa.raft.testkit.disk.HostCrashes;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Puts the known bugs of {@code raft-tests/integration/mutants.txt} into the library, one at a
 * time, and checks that the simulation or a test finds each; started by {@code
 * raft-tests/integration/mutants.sh}.
 *
 * <p>Only a copy of the changed classes is compiled, and comes first on the class path. A failed
 * seed or test counts only if the library passes it without the bug.
 */
public final class Mutants {
  private static final Path FILE = Path.of("raft-tests/integration/mutants.txt");
  private static final Path WORK = Path.of("raft-tests/integration/target/mutants");
  private static final Duration SEARCH = Duration.ofMinutes(5);
  private static final String SEED = "  seed ";
  private static final String TEST = "  test ";
  private static final List<Path> LIBRARY = roots("src/main/java", "raft-extensions/coordination");
  private static final List<Path> TESTS = roots("src/test/java", "raft-tests/integration");
  private static final Pattern FAILED = Pattern.compile("(.*)\nfailed seed=(\\d+) after=\\d+\\s*$");

  /** Replaces a text that occurs once in a class. Line breaks and indentation do not matter. */
  private record Replacement(String className, String text, String by) {
    String in(String source) {
      String words =
          Stream.of(text.trim().split("\\s+"))
              .map(Pattern::quote)
              .collect(Collectors.joining("\\s+"));
      Pattern pattern = Pattern.compile(words);
      List<MatchResult> places = pattern.matcher(source).results().toList();
      if (places.size() != 1) {
        throw new IllegalArgumentException(
            className
                + " contains this text "
                + places.size()
                + " times instead of once:\n"
                + text);
      }
      return pattern.matcher(source).replaceFirst(Matcher.quoteReplacement(by));
    }
  }

  /** A known bug. Its seed and its test may be null. */
  private record Mutant(String name, String seed, String test, List<Replacement> replacements) {}

  private enum Verdict {
    FITS,
    FOUND_BY_SIMULATION,
    FOUND_BY_TEST,
    FAILED
  }

  private record Result(Verdict verdict, String text) {}

  private Mutants() {}

  private static List<Path> roots(String sources, String lastModule) {
    return Stream.of("raft-core", "raft-storage", "raft-transport-netty", lastModule)
        .map(module -> Path.of(module, sources))
        .toList();
  }

  /** Exits with code 1 if a bug does not fit the sources or is not found. */
  public static void main(String[] args) throws IOException, InterruptedException {
    List<String> selection = new ArrayList<>(List.of(args));
    boolean check = selection.remove("--check");
    Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
    for (Mutant mutant : select(read(Files.readString(FILE)), selection)) {
      String problem = compile(mutant);
      Result result =
          problem != null
              ? new Result(Verdict.FAILED, problem)
              : check ? new Result(Verdict.FITS, "compiles") : find(mutant);
      System.out.println(mutant.name + ": " + result.text);
      counts.merge(result.verdict, 1, Integer::sum);
    }
    System.out.println("mutants: " + counts);
    System.exit(counts.containsKey(Verdict.FAILED) ? 1 : 0);
  }

  private static List<Mutant> select(Map<String, Mutant> mutants, List<String> selection) {
    List<Mutant> all = List.copyOf(mutants.values());
    Matcher shard =
        Pattern.compile("--shard ([1-9]\\d*)/([1-9]\\d*)").matcher(String.join(" ", selection));
    if (shard.matches()) {
      int shards = Integer.parseInt(shard.group(2));
      return IntStream.iterate(
              Integer.parseInt(shard.group(1)) - 1, i -> i < all.size(), i -> i + shards)
          .mapToObj(all::get)
          .toList();
    } else if (!mutants.keySet().containsAll(selection)) {
      selection.removeAll(mutants.keySet());
      throw new IllegalArgumentException("not in " + FILE + ": " + selection);
    }
    return selection.isEmpty() ? all : selection.stream().map(mutants::get).toList();
  }

  private static Map<String, Mutant> read(String text) {
    Map<String, Mutant> mutants = new LinkedHashMap<>();
    for (String block : text.split("\n\n+")) {
      String[] lines = block.strip().split("\n");
      if (lines[0].startsWith("#")) {
        continue;
      }
      List<Replacement> replacements = new ArrayList<>();
      String className = null;
      int i = 2;
      String seed = lines[i].startsWith(SEED) ? lines[i++].substring(SEED.length()) : null;
      String test = lines[i].startsWith(TEST) ? lines[i++].substring(TEST.length()) : null;
      while (i < lines.length) {
        if (!isChange(lines[i])) {
          className = lines[i++].strip();
        }
        StringBuilder old = new StringBuilder();
        while (i < lines.length && lines[i].startsWith("  - ")) {
          old.append(lines[i++].substring(4)).append('\n');
        }
        StringBuilder by = new StringBuilder();
        while (i < lines.length && lines[i].startsWith("  + ")) {
          by.append(lines[i++].substring(4)).append('\n');
        }
        replacements.add(new Replacement(className, old.toString(), by.toString()));
      }
      mutants.put(lines[0], new Mutant(lines[0], seed, test, replacements));
    }
    return mutants;
  }

  private static boolean isChange(String line) {
    return line.startsWith("  - ") || line.startsWith("  + ");
  }

  /** Returns the problem, or null if the classes with the bug are ready. */
  private static String compile(Mutant mutant) throws IOException {
    Map<Path, String> sources = new LinkedHashMap<>();
    try {
      if (mutant.test != null) {
        sourceOfTest(mutant.test);
      }
      for (Replacement replacement : mutant.replacements) {
        Path path = sourceOf(replacement.className, LIBRARY);
        String source = sources.containsKey(path) ? sources.get(path) : Files.readString(path);
        sources.put(path, replacement.in(source));
      }
    } catch (IllegalArgumentException e) {
      return "DOES NOT FIT: " + e.getMessage();
    }
    Path classes = classesOf(mutant);
    deleteAll(classes);
    List<String> command =
        new ArrayList<>(List.of("-proc:none", "-nowarn", "-d", classes.toString()));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    for (Map.Entry<Path, String> source : sources.entrySet()) {
      Path copy = classes.resolve("sources").resolve(source.getKey().getFileName());
      Files.createDirectories(copy.getParent());
      command.add(Files.writeString(copy, source.getValue()).toString());
    }
    int code =
        ToolProvider.getSystemJavaCompiler().run(null, null, null, command.toArray(String[]::new));
    return code == 0 ? null : "DOES NOT COMPILE";
  }

  private static Path sourceOf(String className, List<Path> roots) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        files.filter(file -> file.endsWith(className + ".java")).forEach(found::add);
      }
    }
    if (found.size() != 1) {
      throw new IllegalArgumentException("classes with the name " + className + ": " + found);
    }
    return found.get(0);
  }

  private static Path sourceOfTest(String test) throws IOException {
    String[] names = test.split("#");
    Path source = sourceOf(names[0], TESTS);
    if (names.length > 1 && !Files.readString(source).contains("void " + names[1] + "()")) {
      throw new IllegalArgumentException("no test without parameters has the name " + test);
    }
    return source;
  }

  /** Tries the stored seed, a search, and the test. Without a seed, a test replaces the search. */
  private static Result find(Mutant mutant) throws IOException, InterruptedException {
    if (mutant.seed == null && mutant.test != null) {
      return findByTest(mutant); // known to escape the simulation
    }
    String output = mutant.seed == null ? "" : simulate(mutant, true, mutant.seed, 1);
    Matcher failed = FAILED.matcher(output);
    if (!failed.find() && !failed.reset(simulate(mutant, true, "1", Integer.MAX_VALUE)).find()) {
      store(mutant, "");
      return findByTest(mutant);
    }
    String seed = failed.group(2);
    if (!simulate(mutant, false, seed, 1).contains("clean seeds=1")) {
      return new Result(Verdict.FAILED, "NOT FOUND: seed " + seed + " also fails without the bug");
    }
    store(mutant, SEED + seed + "\n");
    return new Result(
        Verdict.FOUND_BY_SIMULATION, "found with seed " + seed + ": " + failed.group(1));
  }

  private static void store(Mutant mutant, String seedLine) throws IOException {
    String head = "(?m)^(" + Pattern.quote(mutant.name) + "\n.*\n)(" + SEED + ".*\n)?";
    Files.writeString(FILE, Files.readString(FILE).replaceFirst(head, "$1" + seedLine));
  }

  private static Result findByTest(Mutant mutant) throws IOException, InterruptedException {
    if (mutant.test == null) {
      return new Result(Verdict.FAILED, "NOT FOUND: name a test for it in " + FILE);
    } else if (!test(mutant, false).contains(FastTests.PASSED)) {
      return new Result(
          Verdict.FAILED, "NOT FOUND: " + mutant.test + " is slow, or fails without the bug");
    }
    return test(mutant, true).contains(FastTests.FAILED)
        ? new Result(Verdict.FOUND_BY_TEST, "found only by " + mutant.test)
        : new Result(Verdict.FAILED, "NOT FOUND: " + mutant.test + " does not fail");
  }

  private static String simulate(Mutant mutant, boolean withBug, String first, int seeds)
      throws IOException, InterruptedException {
    String prefix = mutant.name.substring(0, mutant.name.indexOf('-'));
    String workload = List.of("locks", "map").contains(prefix) ? prefix : "registers";
    Class<?> main = prefix.equals("hosts") ? HostCrashes.class : Campaign.class;
    String options =
        "--first %s --seeds %s --stop-at-first --workload %s".formatted(first, seeds, workload);
    return run(mutant, withBug, FILE.getParent(), main, options.split(" "));
  }

  private static String test(Mutant mutant, boolean withBug)
      throws IOException, InterruptedException {
    String[] place = sourceOfTest(mutant.test).getParent().toString().split(".src.test.java.");
    String name = place[1].replace(File.separatorChar, '.') + "." + mutant.test;
    return run(mutant, withBug, Path.of(place[0]), FastTests.class, name);
  }

  /** Returns the output of a JVM in the directory of a module, which also stays in a file. */
  private static String run(
      Mutant mutant, boolean withBug, Path module, Class<?> main, String... options)
      throws IOException, InterruptedException {
    List<Path> classPath = new ArrayList<>(withBug ? List.of(classesOf(mutant)) : List.of());
    classPath.add(module.resolve("target/test-classes"));
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .forEach(classPath::add);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.add("-cp");
    command.add(
        classPath.stream()
            .map(path -> path.toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator)));
    command.add(main.getName());
    command.addAll(Arrays.asList(options));
    Path output =
        WORK.resolve(
            mutant.name + "-" + main.getSimpleName() + (withBug ? ".txt" : "-without.txt"));
    Process process =
        new ProcessBuilder(command)
            .directory(module.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor(SEARCH.toSeconds(), TimeUnit.SECONDS);
    } finally {
      process.destroyForcibly().waitFor();
    }
    return new String(Files.readAllBytes(output), Charset.defaultCharset());
  }

  private static Path classesOf(Mutant mutant) {
    return WORK.resolve(mutant.name);
  }

  private static void deleteAll(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
