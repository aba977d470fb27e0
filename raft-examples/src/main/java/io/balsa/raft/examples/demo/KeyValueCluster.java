package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.demo.Await.TimeoutException;
import io.balsa.raft.examples.kv.KeyValueNode;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Runs a replicated key-value store on three processes, and prints how to use it. */
@Command(
    name = "kv-cluster",
    description = "Runs a replicated key-value store on three processes, until Ctrl-C.")
public final class KeyValueCluster extends ClusterProgram {
  private KeyValueCluster() {
    super(KeyValueNode.class, "A key-value store, replicated with Raft on three processes.");
  }

  /**
   * Runs the cluster.
   *
   * @param args options, see {@code --help}
   */
  public static void main(String[] args) {
    System.exit(new CommandLine(new KeyValueCluster()).execute(args));
  }

  @Override
  void run(Cluster cluster, Path directory)
      throws IOException, InterruptedException, TimeoutException {
    InteractiveCluster.withStore(cluster, directory, progress).run();
  }
}
