package io.balsa.raft.tests.requests;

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
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Followers receive the leader's packets, but theirs are lost, as with a wrong address of the
 * leader.
 */
class UnreachableLeaderTest {
  private static Transport mute(Transport real) {
    return new ForwardingTransport(real) {
      @Override
      public boolean send(ProcessId to, long channel, Packet packet) {
        return !packet.expectsOutcome() && super.send(to, channel, packet);
      }
    };
  }

  private final Path dir = TestStorage.newDisk();

  private RaftNode<?> start(int number, MemoryNetwork network) throws IOException {
    return RaftNode.builder("n" + number, new TestCluster.Counter())
        .members("n1=memory:1", "n2=memory:2")
        .storage(FileStorage.open(dir.resolve("n" + number)))
        .transport(mute(network.transport()))
        .electionTimeout(TestCluster.ELECTION_TIMEOUT)
        .environment(FastEnvironment.INSTANCE)
        .start();
  }

  /** The roles can change meanwhile, so the test asks both nodes until a follower reports it. */
  @Test
  void rt17_reportsThatLeaderIsUnreachable() throws IOException {
    MemoryNetwork network = new MemoryNetwork();
    try (RaftNode<?> n1 = start(1, network);
        RaftNode<?> n2 = start(2, network)) {
      n1.ready().join();
      n2.ready().join();
      Await.until(
          "a follower reports that the leader is unreachable",
          () ->
              List.of(n1, n2).stream()
                  .map(node -> node.propose(TestCluster.bytes(1)))
                  .map(UnreachableLeaderTest::problem)
                  .anyMatch(problem ->
                      problem.matches(".*the send queue from node n[12] to leader n[12] .*")));
    }
  }

  private static String problem(CompletableFuture<byte[]> response) {
    return response.handle((value, e) -> e == null ? "" : e.getMessage()).join();
  }
}
