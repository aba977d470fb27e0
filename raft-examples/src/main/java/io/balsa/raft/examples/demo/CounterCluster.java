package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.counter.CounterNode;
import io.balsa.raft.examples.demo.Await.TimeoutException;
import io.balsa.raft.examples.demo.Demonstration.GuaranteeViolatedException;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a replicated counter on three processes, and demonstrates failover and administration. */
@Command(
    name = "counter-cluster",
    description =
        "Runs a replicated counter on three processes, kills the leader and checks that no"
            + " increment is lost.")
public final class CounterCluster extends ClusterProgram {
  @Option(
      names = "--stay",
      description = "Keep the cluster running after the demonstration, until Ctrl-C.")
  private boolean stay;

  private CounterCluster() {
    super(CounterNode.class, "A counter, replicated with Raft on three processes.");
  }

  /**
   * Runs the cluster.
   *
   * @param args options, see {@code --help}
   */
  public static void main(String[] args) {
    System.exit(new CommandLine(new CounterCluster()).execute(args));
  }

  @Override
  boolean isInteractive() {
    return stay;
  }

  @Override
  void run(Cluster cluster, Path directory)
      throws IOException, InterruptedException, TimeoutException, GuaranteeViolatedException {
    new Demonstration(cluster, progress).run();
    if (stay) {
      InteractiveCluster.withCounter(cluster, directory, progress).run();
    }
  }
}
