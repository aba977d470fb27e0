package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.counter.CounterNode;
import io.balsa.raft.examples.counter.PublishedCounter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Limits how long clients wait for a response after the loss of the leader. */
@DisabledOnOs(OS.WINDOWS)
@Tag("timing")
class FailoverIT {
  /** The default of the nodes. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  /** Tolerates the noise of a shared machine. */
  private static final Duration ALLOWANCE = Duration.ofSeconds(5);

  private static final int REQUESTS = 20;

  /** Sends increments one after the other, and records the longest time until a response. */
  private static final class Client implements AutoCloseable {
    private final Runnable request;
    private final Thread thread = new Thread(this::run);
    private volatile boolean closed;
    private volatile int responses;
    private volatile long longestNanos;

    Client(Runnable request) {
      this.request = request;
      thread.start();
    }

    private void run() {
      while (!closed) {
        long start = System.nanoTime();
        request.run();
        longestNanos = Math.max(longestNanos, System.nanoTime() - start);
        responses++;
      }
    }

    void awaitResponses() throws InterruptedException, Await.TimeoutException {
      int target = responses + REQUESTS;
      Await.until("responses", () -> responses >= target);
    }

    @Override
    public void close() {
      closed = true;
      Threads.join(List.of(thread));
    }
  }

  private interface Fault {
    void inject(NodeProcess leader) throws Exception;
  }

  @TempDir private Path directory;

  @Test
  void clientsFindTheNextLeader() throws Exception {
    try (Cluster cluster = TestClusters.start(directory)) {
      String[] addresses =
          cluster.nodes().stream().map(n -> n.config().raftAddress()).toArray(String[]::new);
      NodeProcess suspended = assertFailover(cluster, addresses, leader -> leader.signal("STOP"));
      suspended.signal("CONT");
      assertFailover(cluster, addresses, NodeProcess::kill);
    }
  }

  /** The clients reach all nodes, but not at the addresses that the nodes use. */
  @Test
  void clientsLeaveIsolatedLeader() throws Exception {
    try (RelayedCluster relayed = RelayedCluster.start(CounterNode.class, directory)) {
      assertFailover(
          relayed.cluster(),
          relayed.addresses(),
          leader -> {
            for (NodeProcess other : relayed.cluster().nodes()) {
              if (other != leader) {
                relayed.relay(leader, other).blackHole();
                relayed.relay(other, leader).blackHole();
              }
            }
          });
    }
  }

  /** Returns the node that was the leader. */
  private static NodeProcess assertFailover(Cluster cluster, String[] addresses, Fault fault)
      throws Exception {
    NodeProcess leader = cluster.node(cluster.awaitLeader().id());
    try (RaftClient raft = RaftClient.builder(addresses).insecure().open()) {
      Map<String, Client> clients = new TreeMap<>();
      clients.put("proposals", new Client(() -> raft.propose(PublishedCounter.bytes(1)).join()));
      clients.put("reads", new Client(() -> raft.read(PublishedCounter.QUERY).join()));
      try {
        assertFailover(clients, fault, leader);
      } finally {
        clients.values().forEach(Client::close);
      }
    }
    return leader;
  }

  private static void assertFailover(Map<String, Client> clients, Fault fault, NodeProcess leader)
      throws Exception {
    for (Client client : clients.values()) {
      client.awaitResponses();
      client.longestNanos = 0;
    }
    fault.inject(leader);
    for (Client client : clients.values()) {
      client.awaitResponses();
    }
    Map<String, Duration> times = new TreeMap<>();
    clients.forEach((name, client) -> times.put(name, Duration.ofNanos(client.longestNanos)));
    Duration limit = ELECTION_TIMEOUT.multipliedBy(2).plus(ALLOWANCE);
    assertThat(times.values()).as(times.toString()).allMatch(time -> time.compareTo(limit) < 0);
  }
}
