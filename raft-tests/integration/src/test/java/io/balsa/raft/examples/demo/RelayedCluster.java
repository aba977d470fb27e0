package io.balsa.raft.examples.demo;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.tests.support.LinkProxy;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Three nodes as processes, with a {@link LinkProxy} on each link. The nodes address each other by
 * name. Each node has its own hosts file, which maps the names of the others to its proxies:
 *
 * <pre>
 *   n1 -- 127.0.1.2 --> n2        n2 -- 127.0.2.1 --> n1
 * </pre>
 *
 * <ul>
 *   <li>The links of the fourth node have no proxy.
 *   <li>Requires a system that accepts all addresses in 127.0.0.0/8, such as Linux. Elsewhere the
 *       test is skipped.
 * </ul>
 */
final class RelayedCluster implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";

  private final Cluster cluster;
  private final Map<String, LinkProxy> proxies = new TreeMap<>();

  private RelayedCluster(Cluster cluster) {
    this.cluster = cluster;
  }

  static RelayedCluster start(Class<?> program, Path directory, String... moreArguments)
      throws IOException, InterruptedException {
    assumeTrue(canBind("127.0.1.2"), "requires 127.0.1.2 as a local address");
    List<Integer> ports = FreePorts.find(2 * Cluster.PORTS);
    List<Integer> raftPorts = ports.subList(0, Cluster.PORTS);
    List<Integer> httpPorts = ports.subList(Cluster.PORTS, 2 * Cluster.PORTS);
    List<String> members = new ArrayList<>();
    for (int i = 1; i <= Cluster.SIZE; i++) {
      members.add("n" + i + "=n" + i + ":" + raftPorts.get(i - 1));
    }
    List<String> arguments = new ArrayList<>(List.of(moreArguments));
    arguments.add("--bootstrap-until=9999-12-31"); // members with names may be other machines
    List<NodeProcess> nodes = new ArrayList<>();
    for (int i = 1; i <= Cluster.PORTS; i++) {
      String id = "n" + i;
      boolean joins = i > Cluster.SIZE;
      NodeProcess.Config place =
          new NodeProcess.Config(
              id,
              joins ? List.of(id + "=" + LOOPBACK + ":" + raftPorts.get(i - 1)) : members,
              joins,
              directory.resolve(id),
              httpPorts.get(i - 1));
      String hosts = "-Djdk.net.hosts.file=" + hosts(directory, i);
      nodes.add(new NodeProcess(program, place, arguments, List.of(hosts)));
    }
    RelayedCluster relayed =
        new RelayedCluster(new Cluster(nodes.subList(0, Cluster.SIZE), nodes.get(Cluster.SIZE)));
    try {
      relayed.openRelays(raftPorts);
      relayed.cluster.start();
      return relayed;
    } catch (IOException | InterruptedException e) {
      relayed.close();
      throw e;
    }
  }

  private static boolean canBind(String host) throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
      return socket.isBound();
    } catch (BindException e) {
      return false;
    }
  }

  private static Path hosts(Path directory, int self) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(LOOPBACK + " localhost");
    for (int other = 1; other <= Cluster.SIZE; other++) {
      boolean direct = other == self || self > Cluster.SIZE;
      lines.add((direct ? LOOPBACK : between(self, other)) + " n" + other);
    }
    return Files.write(directory.resolve("hosts-n" + self), lines);
  }

  private static String between(int from, int to) {
    return "127.0." + from + "." + to;
  }

  private void openRelays(List<Integer> raftPorts) throws IOException {
    for (int from = 1; from <= Cluster.SIZE; from++) {
      for (int to = 1; to <= Cluster.SIZE; to++) {
        if (from != to) {
          int port = raftPorts.get(to - 1);
          InetSocketAddress target = new InetSocketAddress(LOOPBACK, port);
          proxies.put("n" + from + " n" + to, LinkProxy.open(between(from, to), port, target));
        }
      }
    }
  }

  Cluster cluster() {
    return cluster;
  }

  /** Returns the addresses of the nodes for {@code RaftClient}, without proxies. */
  String[] addresses() {
    return cluster.nodes().stream()
        .map(node -> node.config().raftAddress().replaceFirst("^n\\d:", LOOPBACK + ":"))
        .toArray(String[]::new);
  }

  LinkProxy relay(NodeProcess from, NodeProcess to) {
    return proxies.get(from.id() + " " + to.id());
  }

  @Override
  public void close() {
    cluster.close();
    proxies.values().forEach(LinkProxy::close);
  }
}
