package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.counter.CounterNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A link between real processes drops all data without any error. The majority continues without
 * delay. {@code KeyValueFaultsIT} tests other links.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag("timing")
class GreyLinksIT {
  private static final int INCREMENTS = 200;

  /** Tolerates noise of a shared machine. Waiting for the silent peer would take far longer. */
  private static final int FACTOR = 10;

  private static final Duration ALLOWANCE = Duration.ofSeconds(3);

  @TempDir private Path directory;
  private RelayedCluster relayed;
  private Cluster cluster;
  private Clients clients;

  @BeforeEach
  void start() throws Exception {
    relayed = RelayedCluster.start(CounterNode.class, directory);
    cluster = relayed.cluster();
    clients = Clients.start(cluster);
    clients.awaitMore(INCREMENTS);
  }

  @AfterEach
  void end() {
    if (relayed != null) {
      clients.close();
      relayed.close();
    }
  }

  @Test
  void tr01_silentPeerDoesNotDelayOthers() throws Exception {
    NodeReport before = cluster.awaitLeader();
    NodeProcess leader = cluster.node(before.id());
    NodeProcess follower = others(leader).get(0);
    clients.exclude(follower);
    long healthy = measureIncrements();

    relayed.relay(leader, follower).blackHole();
    relayed.relay(follower, leader).blackHole();
    long partitioned = 0;
    for (int i = 0; i < 3; i++) { // before, while and after the connections time out
      partitioned = Math.max(partitioned, measureIncrements());
      awaitElectionTimeouts(2);
    }

    assertThat(cluster.report(leader).term()).isEqualTo(before.term());
    assertThat(cluster.report(leader).isLeader()).isTrue();
    assertThat(Duration.ofNanos(partitioned))
        .isLessThan(Duration.ofNanos(healthy).multipliedBy(FACTOR).plus(ALLOWANCE));
    heal(leader, follower);
    assertNothingLost();
  }

  private void heal(NodeProcess one, NodeProcess other) {
    relayed.relay(one, other).heal();
    relayed.relay(other, one).heal();
  }

  private List<NodeProcess> others(NodeProcess node) {
    List<NodeProcess> others = new ArrayList<>(cluster.nodes());
    others.remove(node);
    return others;
  }

  private long measureIncrements() throws Exception {
    long begin = System.nanoTime();
    clients.awaitMore(INCREMENTS);
    return System.nanoTime() - begin;
  }

  private static void awaitElectionTimeouts(int count) throws Exception {
    long begin = System.nanoTime();
    long nanos = Duration.ofSeconds(count).toNanos();
    Await.until("time to pass", () -> System.nanoTime() - begin >= nanos);
  }

  private void assertNothingLost() throws Exception {
    clients.close();
    assertThat(clients.problems()).as(clients.ledger().summary()).isEmpty();
  }
}
