package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.counter.CounterNode;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client outside of the network of the nodes, which reaches one follower by a forwarded port.
 * Only the nodes can resolve the names of the members.
 */
class OnlyOneMemberReachableIT {

  @TempDir private Path directory;

  private static long add(RaftClient client, long number) {
    byte[] command = BigInteger.valueOf(number).toByteArray();
    return new BigInteger(client.withTimeout(Await.LIMIT).propose(command).join()).longValue();
  }

  @Test
  void followerForwardsAlsoAfterChangeOfLeader() throws Exception {
    List<Integer> ports = FreePorts.find(7);
    Path hosts = directory.resolve("hosts");
    Files.writeString(hosts, "127.0.0.1 n1.test\n127.0.0.1 n2.test\n127.0.0.1 n3.test\n");
    List<String> members = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      members.add("n%d=n%d.test:%d".formatted(i, i, ports.get(i)));
    }
    List<NodeProcess> nodes = new ArrayList<>();
    try {
      for (int i = 1; i <= 3; i++) {
        nodes.add(
            new NodeProcess(
                CounterNode.class,
                new NodeProcess.Config(
                    "n" + i, members, false, directory.resolve("n" + i), ports.get(i + 3)),
                List.of("--bootstrap-until=9999-12-31"),
                List.of("-Djdk.net.hosts.file=" + hosts)));
        nodes.get(i - 1).start();
      }
      for (NodeProcess node : nodes) {
        node.awaitReady();
      }
      int leader = leader(ports.get(1));
      int follower = leader % 3 + 1;
      try (RaftClient client = client(ports.get(follower))) {
        assertThat(add(client, 5)).isEqualTo(5);
        nodes.get(leader - 1).kill();
        assertThat(add(client, 2)).isEqualTo(7);
        assertThat(add(client, 1)).isEqualTo(8);
      }
    } finally {
      nodes.forEach(NodeProcess::close);
    }
  }

  private static RaftClient client(int port) throws Exception {
    return RaftClient.builder("127.0.0.1:" + port).insecure().open();
  }

  /** Returns the number of the leader, according to any node. */
  private static int leader(int port) throws Exception {
    try (RaftClient client = client(port)) {
      add(client, 0); // now there is a leader
      return Integer.parseInt(client.clusterStatus().join().leader().id().value().substring(1));
    }
  }
}
