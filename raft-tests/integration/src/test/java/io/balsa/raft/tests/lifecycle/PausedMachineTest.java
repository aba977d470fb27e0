package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PausedMachineTest {
  private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");

  private final SingleThreadEnvironment environment = new SingleThreadEnvironment();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<?>> nodes = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    for (String id : List.of("n1", "n2", "n3")) {
      nodes.add(
          RaftNode.builder(id, new TestCluster.Counter())
              .members(MEMBERS)
              .storage(TestStorage.inMemory())
              .transport(network.transport())
              .environment(environment)
              .start());
    }
    environment.runUntil(() -> nodes.stream().allMatch(node -> node.status().ready().ok()));
  }

  @AfterEach
  void close() {
    nodes.forEach(RaftNode::close);
  }

  /** The first heartbeats after the pause are late for all nodes. */
  @Test
  void leaderStaysTheSameAfterPauseOfAllNodes() {
    long term = nodes.get(0).status().term();
    for (int pause = 0; pause < 10; pause++) {
      environment.pause(Duration.ofMinutes(1));
      CompletableFuture<byte[]> response = nodes.get(pause % 3).propose(TestCluster.bytes(1));
      environment.runUntil(response::isDone);
      assertThat(response).isCompleted();
    }
    assertThat(nodes).extracting(node -> node.status().term()).containsOnly(term);
  }
}
