package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.counter.CounterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Creates clusters on unused ports. */
final class TestClusters {
  private TestClusters() {}

  static Cluster configure(Path directory) throws IOException {
    return configure(CounterNode.class, directory);
  }

  static Cluster configure(Class<?> program, Path directory, String... moreArguments)
      throws IOException {
    List<Integer> ports = FreePorts.find(2 * Cluster.PORTS);
    return new Cluster(
        program,
        directory,
        ports.subList(0, Cluster.PORTS),
        ports.subList(Cluster.PORTS, 2 * Cluster.PORTS),
        moreArguments);
  }

  static Cluster start(Path directory) throws IOException, InterruptedException {
    Cluster cluster = configure(directory);
    try {
      cluster.start();
    } catch (IOException | InterruptedException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }
}
