package io.balsa.raft.examples.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of programs that start a cluster: its directory and ports. */
@Command(
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:a check failed, or the cluster did not start; see the last line",
      "2:invalid arguments"
    })
final class ClusterOptions {

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory for data and logs, kept for the next run (default: temporary).")
  private Path data;

  @Option(
      names = "--raft-port",
      paramLabel = "PORT",
      defaultValue = "7001",
      converter = FirstPort.class,
      description =
          "First of four ports between nodes, unless the cluster is temporary"
              + " (default: ${DEFAULT-VALUE}).")
  private int raftPort;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      defaultValue = "8001",
      converter = FirstPort.class,
      description =
          "First of four ports for HTTP, unless the cluster is temporary"
              + " (default: ${DEFAULT-VALUE}).")
  private int httpPort;

  /** Converts the first of several consecutive ports. */
  private static final class FirstPort implements ITypeConverter<Integer> {
    private static final int MAX = 65_536 - Cluster.PORTS;

    @Override
    public Integer convert(String text) {
      int port = Integer.parseInt(text);
      if (port < 1 || port > MAX) {
        throw new TypeConversionException("the first port must be 1 to " + MAX + ": " + port);
      }
      return port;
    }
  }

  private ClusterOptions() {}

  ClusterDirectory openDirectory(ProgressPrinter progress) throws IOException {
    return ClusterDirectory.of(data, progress);
  }

  /**
   * Starts three nodes as processes.
   *
   * @param program the main class of a node
   * @param stay whether clients will connect, so that the configured ports must be used
   */
  Cluster start(
      Class<?> program, ClusterDirectory directory, ProgressPrinter progress, boolean stay)
      throws IOException, InterruptedException {
    List<Integer> ports =
        stay || data != null ? configuredPorts() : FreePorts.find(2 * Cluster.PORTS);
    Cluster cluster =
        new Cluster(
            program,
            directory.directory(),
            ports.subList(0, Cluster.PORTS),
            ports.subList(Cluster.PORTS, 2 * Cluster.PORTS));
    directory.setCluster(cluster);
    progress.step("starting n1, n2 and n3; data and logs: %s", directory.directory());
    cluster.start();
    return cluster;
  }

  private List<Integer> configuredPorts() throws IOException {
    List<Integer> ports =
        IntStream.concat(
                IntStream.range(raftPort, raftPort + Cluster.PORTS),
                IntStream.range(httpPort, httpPort + Cluster.PORTS))
            .boxed()
            .toList();
    for (int port : ports) {
      if (!FreePorts.isFree(port)) {
        throw new IOException(
            "port %d is in use: stop that process, or set --raft-port and --http-port"
                .formatted(port));
      }
    }
    return ports;
  }
}
