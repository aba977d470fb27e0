package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.ExitCode;
import io.balsa.raft.examples.demo.Await.TimeoutException;
import io.balsa.raft.examples.demo.Demonstration.GuaranteeViolatedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A program that runs an example on three processes. It keeps their data after a failure. */
abstract class ClusterProgram implements Callable<Integer> {
  @Mixin private ClusterOptions options;

  final ProgressPrinter progress = new ProgressPrinter(System.out);
  private final Class<?> node;
  private final String title;

  /**
   * Creates a program.
   *
   * @param node the main class of a node
   * @param title the first line of the output
   */
  ClusterProgram(Class<?> node, String title) {
    this.node = node;
    this.title = title;
  }

  /** Returns whether clients will connect, so that the configured ports must be used. */
  boolean isInteractive() {
    return true;
  }

  /** Uses the running cluster. */
  abstract void run(Cluster cluster, Path directory)
      throws IOException, InterruptedException, TimeoutException, GuaranteeViolatedException;

  @Override
  public Integer call() throws InterruptedException {
    progress.print(title);
    progress.print("");
    try (ClusterDirectory directory = options.openDirectory(progress)) {
      run(directory);
      return ExitCode.OK;
    } catch (GuaranteeViolatedException e) {
      progress.print("FAILED: a Raft guarantee was violated: %s", e.getMessage());
    } catch (IOException | TimeoutException e) {
      progress.print("FAILED: %s", e.getMessage());
    }
    return ExitCode.FAILED;
  }

  private void run(ClusterDirectory directory)
      throws IOException, InterruptedException, TimeoutException, GuaranteeViolatedException {
    try {
      run(options.start(node, directory, progress, isInteractive()), directory.directory());
    } catch (GuaranteeViolatedException | TimeoutException | IOException e) {
      directory.keep();
      progress.print("Logs and data: %s", directory.directory());
      throw e;
    }
  }
}
