package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Overloads three nodes with a heap of 128 MB, for {@code balsa.overload.seconds}.
 *
 * <ul>
 *   <li>No node runs out of memory, even while one or both followers are suspended.
 *   <li>Excess requests are refused with a reason, and no request hangs.
 *   <li>When the load decreases, all requests succeed again without intervention.
 *   <li>No acknowledged write is lost, and no refused write was executed.
 * </ul>
 */
@DisabledOnOs(OS.WINDOWS)
class OverloadIT {
  private static final Duration TIME =
      Duration.ofSeconds(Long.getLong("balsa.overload.seconds", 4));

  /** Twice as many bytes at once as a leader with this heap keeps proposals. */
  private static final int CLIENTS = 128;

  private static final int REQUESTS = 60;
  private static final String OVERLOADED = "overloaded";

  @TempDir private Path directory;
  private Cluster cluster;
  private OverloadClients clients;

  @BeforeEach
  void start() throws Exception {
    cluster = TestClusters.configure(KeyValueNode.class, directory);
    cluster.start();
    cluster.awaitLeader();
    clients = OverloadClients.start(cluster, CLIENTS);
  }

  @AfterEach
  void stop() {
    if (clients != null) {
      clients.close();
    }
    cluster.close();
  }

  @Test
  void rt16_tr03_rejectsExcessLoadAndRecovers() throws Exception {
    sleep(TIME.dividedBy(2));
    NodeProcess follower = others(cluster.awaitLeader().id()).get(0);
    clients.use(others(follower.id()));
    follower.signal("STOP");
    sleep(TIME.dividedBy(2));
    awaitRefusalsBeyond(0);
    follower.signal("CONT");
    Await.until("executed requests", () -> clients.executed() > REQUESTS);
    assertRecovered();
  }

  @Test
  void cl07_rejectsLoadWithoutQuorumAndRecovers() throws Exception {
    NodeReport leader = cluster.awaitLeader();
    clients.use(List.of(cluster.node(leader.id())));
    List<NodeProcess> followers = others(leader.id());
    for (NodeProcess follower : followers) {
      follower.signal("STOP");
    }
    int before = clients.refused(OVERLOADED);
    sleep(TIME.dividedBy(2));
    awaitRefusalsBeyond(before);
    for (NodeProcess follower : followers) {
      follower.signal("CONT");
    }
    assertRecovered();
  }

  /** On a slow machine, it takes a while until enough requests are pending at the same time. */
  private void awaitRefusalsBeyond(int before) throws Exception {
    Await.until("refused requests", () -> clients.refused(OVERLOADED) > before);
  }

  /** The same processes serve one client without refusals. */
  private void assertRecovered() throws Exception {
    clients.close();
    assertThat(clients.hung()).as(clients.summary()).isEmpty();
    Await.until("all requests to succeed", this::allSucceed);
    for (NodeProcess node : cluster.nodes()) {
      cluster.awaitCaughtUp(node);
      assertThat(Files.readString(node.config().logFile())).doesNotContain("OutOfMemoryError");
    }
    assertThat(clients.problems(cluster.nodes().get(0))).as(clients.summary()).isEmpty();
  }

  private boolean allSucceed() throws InterruptedException {
    byte[] value = new byte[OverloadClients.VALUE_BYTES];
    for (int i = 0; i < REQUESTS; i++) {
      NodeProcess node = cluster.nodes().get(i % Cluster.SIZE);
      RemoteStore store = new RemoteStore(cluster.remote(node, Await.LIMIT));
      if (!(store.put("recovered", value, KeyValueCommand.ANY) instanceof Outcome.Executed)) {
        return false;
      }
    }
    return true;
  }

  private List<NodeProcess> others(String id) {
    List<NodeProcess> others = new ArrayList<>(cluster.nodes());
    others.removeIf(node -> node.id().equals(id));
    return others;
  }

  private static void sleep(Duration time) throws Exception {
    long begin = System.nanoTime();
    Await.until("time to pass", () -> System.nanoTime() - begin >= time.toNanos());
  }
}
