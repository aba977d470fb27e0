package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests to a follower that has lost its connections, with an election timeout of 1 s. */
class CutOffFollowerTest {
  private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");
  private static final Duration LONG = Duration.ofMinutes(1);

  private final SingleThreadEnvironment environment = new SingleThreadEnvironment();
  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, RaftNode<Counter>> nodes = new TreeMap<>();
  private String leader;
  private String follower;
  private String other;

  @BeforeEach
  void start() throws IOException {
    for (String id : List.of("n1", "n2", "n3")) {
      nodes.put(
          id,
          RaftNode.builder(id, new Counter())
              .members(MEMBERS)
              .storage(TestStorage.inMemory())
              .transport(network.transport())
              .environment(environment)
              .start());
    }
    for (RaftNode<?> node : nodes.values()) {
      CompletableFuture<Void> ready = node.ready();
      environment.runUntil(ready::isDone);
      assertThat(node.status().ready().ok()).isTrue();
    }
    nodes.forEach((id, node) -> {
      if (node.status().role() == Role.LEADER) {
        leader = id;
      } else {
        other = follower;
        follower = id;
      }
    });
  }

  @AfterEach
  void close() {
    nodes.values().forEach(RaftNode::close);
  }

  private CompletableFuture<byte[]> propose() {
    return nodes.get(follower).withTimeout(LONG).propose(TestCluster.bytes(1));
  }

  private long secondsUntil(CompletableFuture<?> isDone) {
    long begin = environment.nanoTime();
    environment.runUntil(isDone::isDone);
    return TimeUnit.NANOSECONDS.toSeconds(environment.nanoTime() - begin);
  }

  @Test
  void refusesRequestsWhileOthersHaveLeader() {
    network.cut(leader, follower);
    CompletableFuture<byte[]> first = propose();
    assertThat(secondsUntil(first)).as("waits for an election").isBetween(4L, 8L);
    assertThat(first.handle((response, failure) -> failure).join())
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("does not reach the leader");
    assertThat(nodes.get(follower).status().lag().toSeconds()).isBetween(3L, 9L);
    CompletableFuture<byte[]> second = propose();
    assertThat(secondsUntil(second)).isZero();
    assertThat(second).isCompletedExceptionally();

    network.heal();
    environment.runUntil(() -> nodes.get(follower).status().leader() != null);
    CompletableFuture<byte[]> third = propose();
    environment.runUntil(third::isDone);
    assertThat(TestCluster.number(third.join())).isEqualTo(1);
  }

  /** A majority may return, for example after a restart of all nodes. */
  @Test
  void requestsWaitForMajority() {
    network.cut(leader, follower);
    network.cut(other, follower);
    long begin = environment.nanoTime();
    CompletableFuture<byte[]> request = propose();
    environment.runUntil(() -> environment.nanoTime() - begin > TimeUnit.SECONDS.toNanos(30));
    assertThat(request).isNotDone();
    network.heal();
    environment.runUntil(request::isDone);
    assertThat(TestCluster.number(request.join())).isEqualTo(1);
  }

  /** No leader informs the node, because the members have forgotten it. */
  @Test
  void tellsNodeThatItMayHaveBeenRemoved() {
    network.cut(leader, follower);
    network.cut(other, follower);
    CompletableFuture<?> removal = nodes.get(leader).changeConfiguration(c -> c.without(follower));
    environment.runUntil(removal::isDone);
    long removedAt = environment.nanoTime();
    environment.runUntil(() -> environment.nanoTime() - removedAt > TimeUnit.SECONDS.toNanos(15));
    network.heal();
    RaftNode<?> removed = nodes.get(follower);
    assertThat(removed.status().health().problem()).contains("has known no leader");
    environment.runUntil(() -> removed.status().health().problem().contains("other nodes do"));
    String problem = removed.status().health().problem();
    assertThat(problem).contains("Check whether this node was removed");
    long toldAt = environment.nanoTime();
    environment.runUntil(() -> environment.nanoTime() - toldAt > TimeUnit.SECONDS.toNanos(15));
    assertThat(removed.events()).as("each once").filteredOn(NodeEvent::isProblem).hasSize(3);
    assertThat(removed.status().health().problem()).contains("not a member");
  }
}
