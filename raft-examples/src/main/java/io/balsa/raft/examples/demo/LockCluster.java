package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.demo.Await.TimeoutException;
import io.balsa.raft.examples.lock.LockNode;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Runs a replicated lock service on three processes, and prints how to use it. */
@Command(
    name = "lock-cluster",
    description = "Runs a replicated lock service on three processes, until Ctrl-C.")
public final class LockCluster extends ClusterProgram {
  private LockCluster() {
    super(LockNode.class, "A lock service, replicated with Raft on three processes.");
  }

  /**
   * Runs the cluster.
   *
   * @param args options, see {@code --help}
   */
  public static void main(String[] args) {
    System.exit(new CommandLine(new LockCluster()).execute(args));
  }

  @Override
  void run(Cluster cluster, Path directory)
      throws IOException, InterruptedException, TimeoutException {
    InteractiveCluster.withLocks(cluster, directory, progress).run();
  }
}
