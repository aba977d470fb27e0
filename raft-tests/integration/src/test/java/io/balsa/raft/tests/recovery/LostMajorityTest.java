package io.balsa.raft.tests.recovery;

import static io.balsa.raft.tests.support.TestCluster.bytes;
import static io.balsa.raft.tests.support.TestCluster.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import io.balsa.raft.tests.support.WithLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A cluster loses two of its three nodes for good. The third continues with all its data, and with
 * new nodes.
 */
class LostMajorityTest {
  private static final String[] MEMBERS = {"n1=memory:1", "n2=memory:2", "n3=memory:3"};

  /** A small limit, so that the log does not fit in one message. */
  private static final int BATCH_BYTES = 200;

  private static final int COMMANDS = 200;

  private final Path dir = TestStorage.newDisk();
  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, RaftNode<Counter>> nodes = new TreeMap<>();
  private final Map<String, Counter> counters = new TreeMap<>();

  @AfterEach
  void stop() {
    nodes.values().forEach(RaftNode::close);
  }

  private RaftNode.Builder<Counter> node(String id) throws IOException {
    counters.put(id, new Counter());
    return RaftNode.builder(id, counters.get(id))
        .storage(FileStorage.open(dir.resolve(id)))
        .transport(network.transport())
        .environment(WithLimits.batchBytes(BATCH_BYTES))
        .electionTimeout(TestCluster.ELECTION_TIMEOUT);
  }

  private void startMember(String id) throws IOException {
    nodes.put(id, node(id).members(MEMBERS).start());
  }

  private void startNew(String id, String address) throws IOException {
    nodes.put(id, node(id).joinExistingCluster(address).start());
  }

  private void stop(String id) {
    nodes.remove(id).close();
  }

  private long add(String id, long number) throws Exception {
    return number(Await.result(nodes.get(id).propose(bytes(number))));
  }

  private long read(String id) throws Exception {
    return Await.result(nodes.get(id).read(Counter::value));
  }

  private void let(String id, String member) throws Exception {
    Await.result(nodes.get(id).changeConfiguration(c -> c.withVoter(member)));
  }

  private void awaitLeader(String id) throws Exception {
    Await.until(id + " leads", () -> nodes.get(id).status().role() == Role.LEADER);
    Await.result(nodes.get(id).ready()); // it has committed an entry of its term
  }

  /** All nodes have all acknowledged commands. Then only n1 and an older copy of n2 are left. */
  private void loseMajority(boolean snapshot) throws Exception {
    for (String id : List.of("n1", "n2", "n3")) {
      startMember(id);
    }
    for (int i = 0; i < COMMANDS; i++) {
      add("n1", 1);
    }
    if (snapshot) {
      Await.result(nodes.get("n1").snapshot());
    }
    add("n1", 1000);
    Await.until("n2 has all", () -> counters.get("n2").seen() == COMMANDS + 1000);
    for (String id : List.of("n1", "n2", "n3")) {
      stop(id);
    }
    Files.move(dir.resolve("n2"), dir.resolve("kept"));
    delete(dir.resolve("n3"));
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private void recover() throws IOException {
    StoppedDirectory.recover(dir.resolve("n1"), "memory:1", UUID.randomUUID());
  }

  @Test
  void survivorContinuesAloneWithAllData() throws Exception {
    loseMajority(false);
    recover();
    startMember("n1");
    awaitLeader("n1");
    assertThat(read("n1")).isEqualTo(COMMANDS + 1000);
    assertThat(add("n1", 1)).isEqualTo(COMMANDS + 1001);
    stop("n1");
    startMember("n1");
    assertThat(read("n1")).isEqualTo(COMMANDS + 1001);
  }

  @Test
  void newNodesCopyLogOfSurvivor() throws Exception {
    loseMajority(false);
    StoppedDirectory.recoverAndKeepLog(dir.resolve("n1"), "memory:1", UUID.randomUUID());
    joinTwoAndLoseTheSurvivor("n4", "n5");
  }

  @Test
  void newNodesRestoreSnapshotOfOldCluster() throws Exception {
    loseMajority(true);
    StoppedDirectory.recoverAndKeepLog(dir.resolve("n1"), "memory:1", UUID.randomUUID());
    joinTwoAndLoseTheSurvivor("n4", "n5");
  }

  @Test
  void newNodesMayReuseIdsOfLostNodes() throws Exception {
    loseMajority(false);
    recover();
    joinTwoAndLoseTheSurvivor("n2", "n3");
  }

  private void joinTwoAndLoseTheSurvivor(String second, String third) throws Exception {
    startMember("n1");
    awaitLeader("n1");
    startNew(second, "memory:4");
    let("n1", second + "=memory:4");
    startNew(third, "memory:5");
    let("n1", third + "=memory:5");
    add("n1", 1);
    assertThat(read(second)).isEqualTo(COMMANDS + 1001);
    stop("n1");
    assertThat(add(third, 1)).isEqualTo(COMMANDS + 1002);
    stop(second);
    startNew(second, "memory:4");
    assertThat(add(second, 1)).isEqualTo(COMMANDS + 1003);
    assertThat(read(third)).isEqualTo(COMMANDS + 1003);
  }

  @Test
  void ignoresReturningMemberOfOldCluster() throws Exception {
    loseMajority(false);
    recover();
    startMember("n1");
    awaitLeader("n1");
    NodeStatus before = nodes.get("n1").status();
    Files.move(dir.resolve("kept"), dir.resolve("n2"));
    startMember("n2");
    long log = nodes.get("n2").status().lastIndex();
    Await.until(
        "n2 has requested votes for a while",
        () -> nodes.get("n2").status().role() == Role.PRE_CANDIDATE);
    for (int i = 0; i < 20; i++) {
      add("n1", 1);
    }
    NodeStatus after = nodes.get("n1").status();
    assertThat(after.term()).isEqualTo(before.term());
    assertThat(after.role()).isEqualTo(Role.LEADER);
    assertThat(after.configuration()).isEqualTo(before.configuration());
    NodeStatus outsider = nodes.get("n2").status();
    assertThat(outsider.leader()).isNull();
    assertThat(outsider.lastIndex()).isEqualTo(log);
    assertThat(counters.get("n2").seen()).isLessThanOrEqualTo(COMMANDS + 1000);
  }

  /** Even if a member takes it for a new node. */
  @Test
  void refusesToAddMemberOfOldCluster() throws Exception {
    loseMajority(false);
    recover();
    startMember("n1");
    awaitLeader("n1");
    Files.move(dir.resolve("kept"), dir.resolve("n2"));
    startMember("n2");
    List<Throwable> failures = new ArrayList<>();
    Await.result(
        nodes
            .get("n1")
            .changeConfiguration(c -> c.withVoter("n2=memory:2"))
            .whenComplete((done, failure) -> failures.add(failure))
            .handle((done, failure) -> done));
    assertThat(failures.get(0)).hasMessageContaining("n2");
    assertThat(nodes.get("n1").status().configuration().isVoter(new NodeId("n2"))).isFalse();
    assertThat(add("n1", 1)).isEqualTo(COMMANDS + 1001);
  }

  @Test
  void nodeLogsReportOfRecovery() throws Exception {
    loseMajority(false);
    recover();
    startMember("n1");
    awaitLeader("n1");
    assertThat(nodes.get("n1").events())
        .anyMatch(event -> event.text().equals("recovered from the loss"));
  }
}
