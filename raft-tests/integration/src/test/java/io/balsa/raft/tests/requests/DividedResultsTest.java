package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Half of the replicas have other results or another version, so neither half is a majority. */
class DividedResultsTest {
  private static final List<String> MEMBERS =
      List.of("n1=memory:1", "n2=memory:2", "n3=memory:3", "n4=memory:4");

  private final SingleThreadEnvironment environment = new SingleThreadEnvironment();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<?>> nodes = new ArrayList<>();

  private static final class Wrong extends TestCluster.Counter {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      super.apply(context, command);
      return new byte[0];
    }
  }

  private void start(int voters, IntFunction<RaftNode.Builder<?>> builder) throws IOException {
    for (int i = 1; i <= voters; i++) {
      nodes.add(
          builder
              .apply(i)
              .members(MEMBERS.subList(0, voters))
              .storage(TestStorage.inMemory())
              .transport(network.transport())
              .environment(environment)
              .start());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void halfOfTheVotersCannotActivateAVersion(int voters) throws IOException {
    start(voters, i -> RaftNode.builder("n" + i, new TestCluster.Counter()).version(1 + i % 2));
    RaftNode<?> upgraded = nodes.get(0);
    environment.runUntil(upgraded.ready()::isDone);
    upgraded.transferLeadership("n1");
    long end = environment.nanoTime() + Duration.ofSeconds(10).toNanos();
    environment.runUntil(() -> environment.nanoTime() >= end);
    CompletableFuture<?> activation = upgraded.activateVersion(2);
    environment.runUntil(activation::isDone);
    assertThatThrownBy(activation::join).hasMessageContaining("n2 has version 1");
    assertThat(nodes).extracting(RaftNode::version).containsOnly(1);
    nodes.forEach(RaftNode::close);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void stopNoReplicaButAreReported(int voters) throws IOException {
    start(
        voters,
        i -> RaftNode.builder("n" + i, i % 2 == 0 ? new Wrong() : new TestCluster.Counter()));
    CompletableFuture<byte[]> response = nodes.get(0).propose(TestCluster.bytes(1));
    environment.runUntil(response::isDone);
    environment.runUntil(() ->
        nodes.stream()
            .flatMap(node -> node.events().stream())
            .anyMatch(event -> event.text().contains("RESULTS_DIFFER")));
    CompletableFuture<byte[]> next = nodes.get(0).propose(TestCluster.bytes(1));
    environment.runUntil(next::isDone);
    assertThat(nodes)
        .extracting(node -> node.status().health().state())
        .containsOnly(NodeStatus.State.OK);
    nodes.forEach(RaftNode::close);
  }
}
