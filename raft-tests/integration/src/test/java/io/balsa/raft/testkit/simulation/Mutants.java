package io.balsa.raft.testkit.simulation;

import io.balsa.raft.testkit.disk.HostCrashes;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Puts the known bugs of {@code raft-tests/integration/mutants.txt} into the library, one at a
 * time, and counts the seeds that the simulation needs to find each; started by {@code
 * raft-tests/integration/mutants.sh}.
 *
 * <p>Only a copy of the changed classes is compiled, and comes first on the class path. A failed
 * seed counts only if the library passes it without the bug.
 */
public final class Mutants {
  private static final Path FILE = Path.of("raft-tests/integration/mutants.txt");
  private static final Path WORK = Path.of("raft-tests/integration/target/mutants");
  private static final String SEEDS = "1000";
  private static final List<String> MODULES =
      List.of("raft-core", "raft-storage", "raft-transport-netty", "raft-extensions/coordination");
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

  /** A known bug. */
  private record Mutant(String name, String bug, List<Replacement> replacements) {}

  private Mutants() {}

  /** Exits with code 1 if a bug does not fit the sources or is not found. */
  public static void main(String[] args) throws IOException, InterruptedException {
    List<String> names = new ArrayList<>(List.of(args));
    boolean check = names.remove("--check");
    Map<String, Mutant> mutants = read(Files.readString(FILE));
    if (!mutants.keySet().containsAll(names)) {
      names.removeAll(mutants.keySet());
      throw new IllegalArgumentException("not in " + FILE + ": " + names);
    }
    mutants.keySet().removeIf(name -> !names.isEmpty() && !names.contains(name));
    int bad = 0;
    for (Mutant mutant : mutants.values()) {
      String problem = compile(mutant);
      String result = problem != null ? problem : check ? "compiles" : simulate(mutant);
      System.out.println(mutant.name + ": " + result);
      if (problem != null || result.startsWith("NOT FOUND")) {
        bad++;
      }
    }
    System.out.println(
        mutants.size() - bad + " of " + mutants.size() + (check ? " fit" : " found"));
    System.exit(bad == 0 ? 0 : 1);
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
      for (int i = 2; i < lines.length; ) {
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
      mutants.put(lines[0], new Mutant(lines[0], lines[1].strip(), replacements));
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
      for (Replacement replacement : mutant.replacements) {
        Path path = sourceOf(replacement.className);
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

  private static Path sourceOf(String className) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(Path.of(module, "src/main/java"))) {
        files.filter(file -> file.endsWith(className + ".java")).forEach(found::add);
      }
    }
    if (found.size() != 1) {
      throw new IllegalArgumentException("classes with the name " + className + ": " + found);
    }
    return found.get(0);
  }

  private static String simulate(Mutant mutant) throws IOException, InterruptedException {
    Path output = WORK.resolve(mutant.name + ".txt");
    String prefix = mutant.name.substring(0, mutant.name.indexOf('-'));
    String workload = List.of("locks", "map").contains(prefix) ? prefix : "registers";
    Class<?> main = mutant.name.startsWith("hosts-") ? HostCrashes.class : Campaign.class;
    campaign(main, mutant, output, "--seeds", SEEDS, "--stop-at-first", "--workload", workload);
    Matcher failed = FAILED.matcher(Files.readString(output));
    if (!failed.find()) {
      return "NOT FOUND, see " + output;
    }
    String seed = failed.group(2);
    Path without = WORK.resolve(mutant.name + "-without.txt");
    campaign(main, null, without, "--seeds", "1", "--first", seed, "--workload", workload);
    if (!Files.readString(without).contains("clean seeds=1")) {
      return "NOT FOUND: seed " + seed + " also fails without the bug";
    }
    return "found with seed " + seed + ": " + failed.group(1);
  }

  private static void campaign(Class<?> main, Mutant mutant, Path output, String... options)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    String classPath = System.getProperty("java.class.path");
    command.add("-cp");
    command.add(mutant == null ? classPath : classesOf(mutant) + File.pathSeparator + classPath);
    command.add(main.getName());
    command.addAll(Arrays.asList(options));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor(); // the simulation itself fails a seed that hangs
    } finally {
      process.destroyForcibly();
    }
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
