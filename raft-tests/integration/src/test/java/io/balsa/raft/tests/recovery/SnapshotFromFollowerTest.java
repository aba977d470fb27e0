package io.balsa.raft.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.Transport;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restarted node needs a snapshot, and the leader and the other follower each have one. */
class SnapshotFromFollowerTest {
  private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");

  /** After this many equal reports, the leader has compared all results. */
  private static final int SETTLED = 6;

  private final Path dir = TestStorage.newDisk();

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, RaftNode<TestCluster.Counter>> nodes = new TreeMap<>();

  /** The nodes that have sent a chunk of a snapshot to another node. */
  private final Set<String> senders = ConcurrentHashMap.newKeySet();

  /** By node, its latest report, and how many times it was sent. */
  private final Map<String, Map<Packet, Integer>> reports = new ConcurrentHashMap<>();

  private String leader;
  private String source;
  private String restarted;

  private Transport recorded(String id) {
    return new ForwardingTransport(network.transport()) {
      @Override
      public boolean send(ProcessId to, long channel, Packet packet) {
        record(id, packet);
        return super.send(to, channel, packet);
      }
    };
  }

  private void record(String id, Packet packet) {
    if (packet instanceof Packet.SnapshotChunk) {
      senders.add(id);
    } else if (packet instanceof Packet.ReplicaReport) {
      reports.compute(
          id, (node, last) -> Map.of(packet, last == null ? 1 : last.getOrDefault(packet, 0) + 1));
    }
  }

  private void start(String id) throws IOException {
    nodes.put(
        id,
        RaftNode.builder(id, new TestCluster.Counter())
            .members(MEMBERS)
            .storage(FileStorage.open(dir.resolve(id)))
            .transport(recorded(id))
            .retainedLog(0)
            .electionTimeout(TestCluster.ELECTION_TIMEOUT)
            .environment(FastEnvironment.INSTANCE)
            .requestTimeout(TestCluster.LONG) // the leader waits before it sends its own
            .start());
  }

  /** Stops a follower, and takes snapshots until the leader no longer has its next entries. */
  @BeforeEach
  void compactLogs() throws IOException {
    for (String id : List.of("n1", "n2", "n3")) {
      start(id);
    }
    add(nodes.get("n1"));
    leader = String.valueOf(nodes.get("n1").status().leader());
    restarted = leader.equals("n3") ? "n2" : "n3";
    source = leader.equals("n1") ? "n2" : "n1";
    source = source.equals(restarted) ? "n3" : source;
    nodes.remove(restarted).close();
    for (int i = 0; i < 2; i++) {
      add(nodes.get(source));
      nodes.values().forEach(node -> node.snapshot().join());
    }
    Await.until(
        "equal reports",
        () -> reports.getOrDefault(source, Map.of()).values().stream().anyMatch(n -> n >= SETTLED));
  }

  private static void add(RaftNode<?> node) {
    node.propose(TestCluster.bytes(1)).join();
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(RaftNode::close);
  }

  private void restart() throws IOException {
    start(restarted);
    assertThat(nodes.get(restarted).read(TestCluster.Counter::value).join()).isEqualTo(3);
  }

  @Test
  void followerSendsItsSnapshot() throws IOException {
    restart();
    assertThat(senders).containsExactly(source);
  }

  @Test
  void leaderSendsItsSnapshotIfTheFollowerCannot() throws IOException {
    network.cutOneWay(source, restarted);
    restart();
    assertThat(senders).contains(leader);
  }
}
