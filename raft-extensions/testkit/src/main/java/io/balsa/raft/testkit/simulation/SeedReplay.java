package io.balsa.raft.testkit.simulation;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/** Replays one seed and writes all decisions of its nodes to a file. Never passes. */
final class SeedReplay {
  static final String CAUSES =
      "the state machine or the workload depends on more than its input, for example on a clock,"
          + " its own random numbers, the order of a hash set, another thread, a static field, or a"
          + " field of the workload";

  private final Simulation simulation;
  private final long seed;
  private final Path file;

  SeedReplay(Simulation simulation, long seed) {
    this.simulation = simulation;
    this.seed = seed;
    file = file(seed).toAbsolutePath();
  }

  /** Returns the command that replays a seed of the running test. */
  static String command(long seed) {
    String testOption = test().map(name -> "-Dtest=" + name.replace("$", "\\$") + " ").orElse("");
    return "mvn test " + testOption + "-D" + Simulation.SEED + "=" + seed;
  }

  /** Returns the file for the decisions of a replay. */
  static Path file(long seed) {
    String suffix = test().map(name -> "-" + name.replace('#', '.')).orElse("");
    return Path.of("balsa-seed-" + seed + suffix + ".txt");
  }

  /**
   * Returns the running test in Maven's notation. Empty outside of JUnit, and in an abstract class:
   * the stack does not name the subclass.
   */
  private static Optional<String> test() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames -> frames.filter(SeedReplay::isTest).findFirst())
        .filter(frame -> !Modifier.isAbstract(frame.getDeclaringClass().getModifiers()))
        .map(frame -> simpleName(frame.getClassName()) + "#" + frame.getMethodName());
  }

  private static boolean isTest(StackWalker.StackFrame frame) {
    Class<?>[] parameters = frame.getMethodType().parameterArray();
    return ReflectionSupport.findMethod(
            frame.getDeclaringClass(), frame.getMethodName(), parameters)
        .filter(method -> AnnotationSupport.isAnnotated(method, Testable.class))
        .isPresent();
  }

  /** Keeps the names of enclosing classes. */
  private static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  void run() {
    try {
      write().check();
      compare();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new AssertionError(
        "seed " + seed + " passed twice, with equal decisions; they are in " + file);
  }

  private SeedResult write() throws IOException {
    try (PrintWriter lines = new PrintWriter(Files.newBufferedWriter(file))) {
      return simulation.play(seed, line -> lines.println(inOneLine(line)));
    }
  }

  private void compare() throws IOException {
    try (BufferedReader previousRun = Files.newBufferedReader(file)) {
      Comparison comparison = new Comparison(previousRun);
      simulation.play(seed, line -> comparison.with(inOneLine(line)));
      comparison.with(null);
      if (comparison.difference != null) {
        throw new AssertionError(
            "seed "
                + seed
                + " failed: a second run differs; "
                + CAUSES
                + "\nFirst difference to "
                + file
                + ": "
                + comparison.difference);
      }
    }
  }

  private static String inOneLine(String text) {
    return text.replaceAll("\\R", " | ");
  }

  /** Compares the lines of a run with those of the previous one; null marks the end. */
  private static final class Comparison {
    private final BufferedReader previousRun;
    private long lineNumber;
    private @Nullable String difference;

    Comparison(BufferedReader previousRun) {
      this.previousRun = previousRun;
    }

    void with(@Nullable String line) {
      if (difference != null) {
        return;
      }
      lineNumber++;
      String previous = next();
      if (!(line == null ? previous == null : line.equals(previous))) {
        difference = "line " + lineNumber + ":\n" + previous + "\nin the second run:\n" + line;
      }
    }

    private String next() {
      try {
        return previousRun.readLine();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
