package io.balsa.raft.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client requests a snapshot of a leader that does not know yet that it is isolated. */
class BackupOfIsolatedLeaderTest {
  private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");

  private final Path dir = TestStorage.newDisk();

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, ForwardingTransport> transports = new TreeMap<>();

  private RaftNode<TestCluster.Counter> start(String id) throws IOException {
    transports.put(id, new ForwardingTransport(network.transport()));
    return RaftNode.builder(id, new TestCluster.Counter())
        .members(MEMBERS)
        .storage(FileStorage.open(dir.resolve(id)))
        .transport(transports.get(id))
        .electionTimeout(TestCluster.ELECTION_TIMEOUT)
        .environment(FastEnvironment.INSTANCE)
        .requestTimeout(TestCluster.LONG) // the snapshot waits for the election
        .start();
  }

  @Test
  void snapshotHasAllAcknowledgedCommands() throws IOException {
    try (RaftNode<?> n1 = start("n1");
        RaftNode<?> n2 = start("n2");
        RaftNode<?> n3 = start("n3")) {
      n1.propose(TestCluster.bytes(1)).join();
      String leader = String.valueOf(n1.status().leader());
      MEMBERS.forEach(member -> cut(leader, member.substring(0, 2)));
      CompletableFuture<ClientResponse> snapshot = new CompletableFuture<>();
      transports
          .get(leader)
          .receiver()
          .clientRequested(
              "client", "default", new ClientRequest.TakeSnapshot(), snapshot::complete);
      RaftNode<?> other = leader.equals("n2") ? n3 : n2;
      other.propose(TestCluster.bytes(1)).join();
      long acknowledged = other.status().commitIndex();
      assertThat(snapshot).isNotDone();
      network.heal();
      assertThat(snapshot.join())
          .isInstanceOfSatisfying(
              ClientResponse.SnapshotTaken.class,
              taken -> assertThat(taken.snapshot().index()).isGreaterThanOrEqualTo(acknowledged));
    }
  }

  private void cut(String leader, String other) {
    if (!other.equals(leader)) {
      network.cut(leader, other);
    }
  }
}
