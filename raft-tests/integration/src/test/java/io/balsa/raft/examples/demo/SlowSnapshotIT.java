package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueNode;
import io.balsa.raft.tests.support.LinkProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A follower sends a large snapshot to another one over a slow link between real processes. */
@DisabledOnOs(OS.WINDOWS)
@Tag("timing")
class SlowSnapshotIT {

  /** At this size, the transfer takes at least ten election timeouts. */
  private static final int KEYS = 40;

  private static final int VALUE_BYTES = 256 << 10;
  private static final int BYTES_PER_SECOND = 1_000_000;
  private static final int WRITES = 30;

  @TempDir private Path directory;
  private RelayedCluster relayed;
  private Cluster cluster;

  @BeforeEach
  void start() throws Exception {
    relayed = RelayedCluster.start(KeyValueNode.class, directory);
    cluster = relayed.cluster();
  }

  @AfterEach
  void stop() {
    if (relayed != null) {
      relayed.close();
    }
  }

  @Test
  void tr02_slowSnapshotDoesNotDelayHeartbeats() throws Exception {
    NodeReport before = cluster.awaitLeader();
    NodeProcess leader = cluster.node(before.id());
    NodeProcess follower =
        cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    NodeProcess source = other(leader, follower);
    follower.kill();
    for (int i = 0; i < KEYS; i++) {
      put(leader, "large" + i, VALUE_BYTES);
    }
    snapshot(leader);
    put(leader, "small", 8);
    snapshot(leader); // the log is kept from the second latest snapshot on
    snapshot(source);
    long missing = cluster.report(leader).snapshotIndex();

    List<LinkProxy> links =
        List.of(
            relayed.relay(source, follower),
            relayed.relay(follower, source),
            relayed.relay(leader, follower),
            relayed.relay(follower, leader));
    links.forEach(link -> link.slowDown(BYTES_PER_SECOND));
    long sentBefore = bytes(links);
    cluster.start(follower);
    follower.awaitReady();
    Await.until("the transfer to start", () -> isReceiving(follower));
    for (int i = 0; i < WRITES; i++) {
      put(i % 2 == 0 ? leader : source, "small", 8);
    }
    NodeReport meanwhile = cluster.report(follower);
    assertThat(meanwhile.appliedIndex()).as("during the transfer").isLessThan(missing);
    assertThat(meanwhile.leader()).isEqualTo(leader.id());

    links.forEach(LinkProxy::heal);
    assertThat(cluster.awaitCaughtUp(follower).value()).isEqualTo(KEYS + 1);
    assertThat(bytes(links) - sentBefore)
        .as("bytes of the snapshot")
        .isGreaterThan(KEYS * VALUE_BYTES);
    assertThat(cluster.report(leader).term()).as("no election").isEqualTo(before.term());
  }

  /** The leader or the other follower can send the snapshot. */
  private static long bytes(List<LinkProxy> links) {
    return links.stream().mapToLong(LinkProxy::bytes).sum();
  }

  private boolean isReceiving(NodeProcess node) throws IOException, InterruptedException {
    return !cluster.report(node).snapshotDownload().equals(NodeReport.NONE);
  }

  private NodeProcess other(NodeProcess one, NodeProcess another) {
    return cluster.nodes().stream()
        .filter(node -> !List.of(one, another).contains(node))
        .findFirst()
        .orElseThrow();
  }

  private void put(NodeProcess through, String key, int bytes) throws InterruptedException {
    RemoteStore store = new RemoteStore(cluster.remote(through, RemoteNode.TIMEOUT));
    assertThat(store.put(key, new byte[bytes], KeyValueCommand.ANY))
        .isInstanceOf(Outcome.Executed.class);
  }

  private void snapshot(NodeProcess node) throws Exception {
    Cluster.administer(node, RaftAdmin::snapshot);
  }
}
