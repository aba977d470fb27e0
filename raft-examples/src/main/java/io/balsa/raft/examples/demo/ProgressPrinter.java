package io.balsa.raft.examples.demo;

import java.io.PrintStream;
import java.util.Locale;

/** Prints the steps of a demonstration, with the seconds since it started. Thread-safe. */
final class ProgressPrinter {
  private static final String INDENT = " ".repeat(9);

  private final PrintStream out;
  private final long start = System.nanoTime();
  private volatile boolean muted;

  ProgressPrinter(PrintStream out) {
    this.out = out;
  }

  /** Prints a line with the current time. */
  void step(String format, Object... arguments) {
    double seconds = (System.nanoTime() - start) / 1e9;
    println(String.format(Locale.ROOT, "%5.1f s  ", seconds) + text(format, arguments));
  }

  /** Prints a line that belongs to the previous step. */
  void detail(String format, Object... arguments) {
    println(INDENT + text(format, arguments));
  }

  /** Prints text without a time. */
  void print(String format, Object... arguments) {
    println(text(format, arguments));
  }

  private static String text(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }

  private void println(String line) {
    if (!muted) {
      out.println(line);
    }
  }

  /** Suppresses all further output, for example after the user has pressed Ctrl-C. */
  void mute() {
    muted = true;
  }
}
