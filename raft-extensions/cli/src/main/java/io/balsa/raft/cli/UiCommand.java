package io.balsa.raft.cli;

import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.output.Output;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Serves a page that shows the cluster in a browser. */
@Command(
    name = "ui",
    description = {
      "Shows the cluster in a browser on this machine, until Ctrl-C.",
      "For hosts with several groups, begins with an overview. Name all hosts with --nodes.",
      "The page cannot change the cluster. Only programs on this machine can open it."
    })
final class UiCommand implements Callable<Integer> {
  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(
      names = "--port",
      defaultValue = "7070",
      description = "Port of the page, 0 for any free one (default: ${DEFAULT-VALUE}).")
  private int port;

  @Override
  public Integer call() throws IOException {
    try (ClusterPage page =
        ClusterPage.open(connection.nodes(), connection.namedGroup(), connection::open, port)) {
      output.print("The page is at " + page.address(), Map.of("address", page.address()));
      new CountDownLatch(1).await();
      return ExitCode.OK;
    } catch (InterruptedException e) {
      return ExitCode.OK;
    }
  }
}
