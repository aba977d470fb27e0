package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.common.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real write and fsync errors of the kernel. No acknowledged increment is lost, each term has one
 * leader, and the node reports the error and recovers without a restart.
 */
class DiskFaultsIT {
  private static final int INCREMENTS = 30;

  /** Soon exceeded by the Raft log, but neither by the vote nor by the log file of the process. */
  private static final long SMALL_LIMIT = 8 << 10;

  private static final Pattern LEADER_LINE =
      Pattern.compile(".*/(\\S+): became leader in term (\\d+): .*");

  @TempDir private Path directory;
  private Cluster cluster;
  private Clients clients;

  private void start() throws Exception {
    cluster = TestClusters.start(directory);
    clients = Clients.start(cluster);
    clients.awaitMore(INCREMENTS);
  }

  @AfterEach
  void end() {
    if (cluster != null) {
      clients.close();
      cluster.close();
    }
  }

  @Test
  void st04_leaderThatCannotWriteStepsDownAndRecovers() throws Exception {
    KernelFaults.assumeLimitsCanBeSet();
    start();
    NodeReport old = cluster.awaitLeader();
    NodeProcess leader = cluster.node(old.id());
    clients.exclude(leader); // requests there wait until the disk works again
    KernelFaults.limitFiles(leader, SMALL_LIMIT);
    assertThat(awaitHealth(leader, "STORAGE_FAILED")).contains("File too large");
    assertThat(cluster.awaitLeader(others(leader)).term()).isGreaterThan(old.term());
    clients.awaitMore(INCREMENTS);
    KernelFaults.liftLimit(leader);
    clients.exclude(null);
    assertRecovered(leader);
    assertThat(Files.readString(leader.config().logFile())).contains("File too large");
  }

  @Test
  void st03_leaderWithFailingSyncsStepsDownAndRecovers() throws Exception {
    KernelFaults.assumeSyncsCanFail();
    start();
    NodeProcess leader = cluster.node(cluster.awaitLeader().id());
    clients.exclude(leader);
    try (AutoCloseable failing = KernelFaults.failSyncs(leader)) {
      assertThat(failing).isNotNull();
      assertThat(awaitHealth(leader, "STORAGE_FAILED")).contains("Input/output error");
      cluster.awaitLeader(others(leader));
      clients.awaitMore(INCREMENTS);
    }
    clients.exclude(null);
    assertRecovered(leader);
  }

  private List<NodeProcess> others(NodeProcess node) {
    List<NodeProcess> others = new ArrayList<>(cluster.nodes());
    others.remove(node);
    return others;
  }

  private String awaitHealth(NodeProcess node, String health) throws Exception {
    return Await.value(
        node.id() + " to be " + health,
        () -> Optional.of(cluster.report(node).health()).filter(h -> h.startsWith(health)));
  }

  /** The same process takes part again, with the complete state. */
  private void assertRecovered(NodeProcess node) throws Exception {
    awaitHealth(node, "OK");
    clients.awaitMore(INCREMENTS);
    assertNothingLost();
  }

  private void assertNothingLost() throws Exception {
    clients.close();
    long value = Await.value("equal values on all nodes", this::agreedValue);
    assertThat(clients.ledger().problems(value)).as(clients.ledger().summary()).isEmpty();
    assertOneLeaderATerm();
  }

  private Optional<Long> agreedValue() throws IOException, InterruptedException {
    Set<Long> values = new TreeSet<>();
    for (NodeProcess node : cluster.nodes()) {
      Outcome<Long> outcome = cluster.counter(node).get();
      if (!(outcome instanceof Outcome.Executed<Long> executed)) {
        throw new IOException(outcome.toString());
      }
      values.add(executed.value());
      values.add(cluster.report(node).value());
    }
    return values.size() == 1 ? Optional.of(values.iterator().next()) : Optional.empty();
  }

  /** Two leaders in one term would mean that a node has voted twice. */
  private void assertOneLeaderATerm() throws IOException {
    TreeMap<String, Set<String>> leaders = new TreeMap<>();
    for (NodeProcess node : cluster.nodes()) {
      for (String line : Files.readAllLines(node.config().logFile())) {
        Matcher found = LEADER_LINE.matcher(line);
        if (found.matches()) {
          leaders.computeIfAbsent(found.group(2), t -> new TreeSet<>()).add(found.group(1));
        }
      }
    }
    assertThat(leaders).isNotEmpty().allSatisfy((term, ids) -> assertThat(ids).hasSize(1));
  }
}
