package io.balsa.raft.examples.demo;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Injects disk errors into a running process of the same user, without privileges. Tests are
 * skipped where the required tools are missing.
 */
final class KernelFaults {
  private static final String UNLIMITED = "unlimited";

  private KernelFaults() {}

  /**
   * Limits the size of all files of the process. Beyond it write(2) fails with EFBIG, similar to
   * ENOSPC on a full disk.
   */
  static void limitFiles(NodeProcess node, long bytes) throws IOException, InterruptedException {
    setLimit(node, Long.toString(bytes));
  }

  static void liftLimit(NodeProcess node) throws IOException, InterruptedException {
    setLimit(node, UNLIMITED);
  }

  /** Sets the soft limit, which can be raised again without privileges. */
  private static void setLimit(NodeProcess node, String limit)
      throws IOException, InterruptedException {
    int code = run("prlimit", "--pid", Long.toString(node.pid()), "--fsize=" + limit + ":");
    if (code != 0) {
      throw new IOException("prlimit failed with exit code " + code);
    }
  }

  static void assumeLimitsCanBeSet() throws IOException, InterruptedException {
    assumeTrue(works("prlimit", "--version"), "requires prlimit (util-linux)");
  }

  /** Makes fdatasync(2) and fsync(2) of the process fail with EIO until the result is closed. */
  static AutoCloseable failSyncs(NodeProcess node) throws IOException {
    List<String> command = new ArrayList<>(List.of("strace", "-f", "-qq", "-o", "/dev/null"));
    command.addAll(List.of("-e", "trace=fdatasync,fsync"));
    command.addAll(List.of("-e", "inject=fdatasync,fsync:error=EIO"));
    command.addAll(List.of("-p", Long.toString(node.pid())));
    Process strace = new ProcessBuilder(command).inheritIO().start();
    return () -> {
      strace.destroy(); // SIGTERM detaches strace; the traced process continues
      strace.waitFor();
    };
  }

  /** Ubuntu lets a user trace a child, but not attach to another process. */
  static void assumeSyncsCanFail() throws IOException, InterruptedException {
    assumeTrue(works("strace", "-V"), "requires strace");
    Process sibling =
        new ProcessBuilder("yes").redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try {
      // The injected signal ends the sibling, and so strace.
      assumeTrue(
          works(
              "strace",
              "-o",
              "/dev/null",
              "-e",
              "inject=all:error=EIO:signal=KILL",
              "-p",
              "" + sibling.pid()),
          "requires that strace may attach: sysctl kernel.yama.ptrace_scope=0");
    } finally {
      sibling.destroyForcibly();
    }
  }

  private static boolean works(String... command) throws InterruptedException {
    try {
      return run(command) == 0;
    } catch (IOException e) {
      return false; // not installed
    }
  }

  private static int run(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (!process.waitFor(2, TimeUnit.MINUTES)) {
      process.destroyForcibly();
      throw new IOException(command[0] + " did not exit");
    }
    return process.exitValue();
  }
}
