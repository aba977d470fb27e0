package io.balsa.raft.tests.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.disk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs whole nodes on failing disks. Acknowledged commands survive, the node reports the cause, and
 * it resumes by itself.
 */
@Tag("slow")
class FailingDiskTest {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final long SEGMENT_BYTES = 16 << 10;

  private final Path dir = TestStorage.newDisk();
  private final Map<String, SimulatedDisk> disks = new TreeMap<>();
  private TestCluster cluster;
  private long acknowledged;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(dir, 3);
    for (String id : IDS) {
      disks.put(id, new SimulatedDisk(new SplittableRandom(id.hashCode())));
      startNode(id);
    }
    add(cluster.leader());
  }

  private void startNode(String id) throws IOException {
    Path place = disks.get(id).root().resolve("data");
    cluster.start(id, new Counter(), TestStorage.open(place, SEGMENT_BYTES));
  }

  @AfterEach
  void stop() {
    disks.values().forEach(SimulatedDisk::heal);
    cluster.close();
  }

  private void add(String id) throws Exception {
    cluster.add(id, 1);
    acknowledged++;
  }

  private void awaitHealth(String id, NodeStatus.State state) {
    Await.until(id + " is " + state, () -> cluster.node(id).status().health().state() == state);
  }

  private void awaitEqual() {
    for (String id : IDS) {
      Await.until(
          id + " has " + acknowledged, () -> cluster.counters.get(id).seen() == acknowledged);
    }
  }

  @Test
  void st03_followerStopsAcknowledgingAfterFailedSync() throws Exception {
    String follower = cluster.followers().get(0);
    disks.get(follower).failForce(1);
    add(cluster.leader());
    Await.until("the storage is open again after the failed fsync", () -> resumed(follower));
    for (int i = 0; i < 20; i++) {
      add(cluster.leader());
    }
    awaitEqual();
    restartAll();
    awaitEqual();
  }

  /** An operator mounts another disk under a running node, and then the right one again. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cm15_refusesEmptiedDirectory(boolean takesSnapshot) throws Exception {
    String follower = cluster.followers().get(0);
    SimulatedDisk disk = disks.get(follower);
    Path place = disk.root().resolve("data");
    Path away = disk.root().resolve("away");
    Files.move(place, away);
    Files.createDirectory(place);
    add(cluster.leader()); // to the open files, which a restart would not find
    if (takesSnapshot) {
      cluster.node(follower).snapshot().handle((_, failure) -> failure).join();
      assertThat(place.resolve("groups")).doesNotExist();
    }
    Await.until(
        "it reports the cause",
        () ->
            cluster
                .node(follower)
                .status()
                .health()
                .problem()
                .contains("is not the directory that this node has used so far"));
    Files.delete(place);
    Files.move(away, place);
    Await.until("it resumes", () -> resumed(follower));
    add(cluster.leader());
    awaitEqual();
  }

  /** Returns whether a node is healthy, follows a leader, and has all acknowledged commands. */
  private boolean resumed(String id) {
    NodeStatus status = cluster.node(id).status();
    return status.health().state() == NodeStatus.State.OK
        && status.leader() != null
        && cluster.counters.get(id).seen() >= acknowledged;
  }

  @Test
  void st03_leaderStepsDownAfterDiskFailureAndResumes() throws Exception {
    String old = cluster.leader();
    SimulatedDisk disk = disks.get(old);
    disk.limitSpace(0);
    fillUntilFailed(old);
    NodeStatus.Health health = cluster.node(old).status().health();
    assertThat(health.state()).isEqualTo(NodeStatus.State.STORAGE_FAILED);
    assertThat(health.problem()).contains("No space left on device");
    assertThat(cluster.node(old).status().role()).isEqualTo(Role.FOLLOWER);

    List<String> others = IDS.stream().filter(id -> !id.equals(old)).toList();
    String next = cluster.leaderAmong(others.toArray(new String[0]));
    long before = cluster.read(next);
    assertThat(before).isGreaterThanOrEqualTo(acknowledged);
    acknowledged = before; // includes unknown outcomes, which are decided by now
    add(next);

    disk.heal();
    awaitHealth(old, NodeStatus.State.OK);
    awaitEqual();
    restartAll();
    awaitEqual();
  }

  /** Linux makes a file system read-only after an error of the disk. */
  @Test
  void st04_resumesWhenTheFileSystemIsWritableAgain() throws Exception {
    String old = cluster.leader();
    disks.get(old).setReadOnly(true);
    Await.until(
        "the idle leader reports it", () -> problem(old).toLowerCase().contains("read-only"));
    CompletableFuture<byte[]> pending = cluster.node(old).propose(TestCluster.bytes(1));
    CompletableFuture<Throwable> outcome = pending.handle((result, failure) -> failure);
    Throwable failure = Await.result(outcome);
    assertThat(failure == null || failure instanceof RaftException).isTrue();
    awaitHealth(old, NodeStatus.State.STORAGE_FAILED);
    assertThat(problem(old)).contains("Read-only file system");

    List<String> others = IDS.stream().filter(id -> !id.equals(old)).toList();
    String next = cluster.leaderAmong(others.toArray(new String[0]));
    acknowledged = cluster.read(next); // includes the pending command if it was committed
    add(next);
    disks.get(old).setReadOnly(false);
    awaitHealth(old, NodeStatus.State.OK);
    awaitEqual();
    restartAll();
    awaitEqual();
  }

  private String problem(String id) {
    return cluster.node(id).status().health().problem();
  }

  @Test
  void sn08_appliedCommandsStayCommittedAfterReopening() throws Exception {
    String old = cluster.leader();
    disks.get(old).limitSpace(0);
    fillUntilFailed(old);
    for (String id : IDS) {
      if (!id.equals(old)) {
        cluster.stop(id); // no other node can send its commit index
      }
    }
    long applied = cluster.node(old).status().appliedIndex();
    disks.get(old).heal();
    awaitHealth(old, NodeStatus.State.OK);
    NodeStatus status = cluster.node(old).status();
    long known = status.lastIndex() < applied ? 0 : applied; // the disk may lack the last entry
    assertThat(status.commitIndex()).isGreaterThanOrEqualTo(known);
  }

  /** Proposes until the disk of the node has failed. Only commands with a response count. */
  private void fillUntilFailed(String id) throws Exception {
    RaftNode<?> node = cluster.node(id);
    byte[] command = new byte[1024];
    command[7] = 1;
    while (node.status().health().state() == NodeStatus.State.OK) {
      try {
        Await.result(node.propose(command));
        acknowledged++;
      } catch (ExecutionException e) {
        assertThat(e).hasCauseInstanceOf(RaftException.class);
      }
    }
  }

  @Test
  void st04_groupResumesWhenDisksHaveSpace() throws Exception {
    String leader = cluster.leader();
    List<String> full = cluster.followers();
    full.forEach(id -> disks.get(id).limitSpace(0));
    CompletableFuture<byte[]> last = null;
    while (full.stream()
        .anyMatch(id -> cluster.node(id).status().health().state() == NodeStatus.State.OK)) {
      last = cluster.node(leader).propose(bigCommand());
      CompletableFuture<byte[]> settled = last.handle((r, e) -> r);
      Await.until("a response or a failed disk", () -> settled.isDone() || anyFailed(full));
      if (settled.isDone() && settled.get() != null) {
        acknowledged++;
      }
    }
    CompletableFuture<byte[]> stuck = cluster.node(leader).propose(bigCommand());
    assertThatThrownBy(() -> Await.result(stuck)).hasCauseInstanceOf(RaftException.class);

    disks.values().forEach(SimulatedDisk::heal);
    full.forEach(id -> awaitHealth(id, NodeStatus.State.OK));
    long value = cluster.read(cluster.leader());
    assertThat(value).isGreaterThanOrEqualTo(acknowledged);
    acknowledged = value;
    add(cluster.leader());
    awaitEqual();
  }

  private boolean anyFailed(List<String> ids) {
    return ids.stream()
        .anyMatch(id -> cluster.node(id).status().health().state() != NodeStatus.State.OK);
  }

  private static byte[] bigCommand() {
    byte[] command = new byte[4096];
    command[7] = 1;
    return command;
  }

  @Test
  void st06_st07_acknowledgedCommandsSurvivePowerCutOfAllNodes() throws Exception {
    for (int i = 0; i < 50; i++) {
      add(IDS.get(i % 3));
    }
    disks.values().forEach(SimulatedDisk::cutPower);
    cluster.stopAll();
    for (String id : IDS) {
      disks.get(id).restorePower();
      startNode(id);
    }
    assertThat(cluster.read("n1")).isEqualTo(acknowledged);
    add("n2");
    awaitEqual();
  }

  @Test
  void el01_sendsNoVoteThatCannotBeWritten() throws Exception {
    String leader = cluster.leader();
    List<String> voters = cluster.followers();
    long term = cluster.node(leader).status().term();
    voters.forEach(id -> disks.get(id).limitSpace(0));
    voters.forEach(id -> disks.get(id).failForce(1));
    cluster.stop(leader);
    // A campaign and a vote need a durable new term, which no node can write.
    Await.until("a storage has failed", () -> anyFailed(voters));
    voters.forEach(id -> assertThat(cluster.node(id).status().role()).isNotEqualTo(Role.LEADER));
    voters.forEach(id -> disks.get(id).heal());
    assertThat(cluster.read(voters.get(0))).isEqualTo(acknowledged);
    assertThat(cluster.node(voters.get(0)).status().term()).isGreaterThan(term);
  }

  @Test
  void cl04_proposalDuringDiskFailureHasUnknownOutcome() throws Exception {
    cluster.stopAll();
    TestCluster alone = new TestCluster(dir.resolve("alone"), 1);
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    try (alone) {
      RaftNode<?> node =
          alone.start(
              "n1", new Counter(), TestStorage.open(disk.root().resolve("data"), SEGMENT_BYTES));
      alone.add("n1", 1);
      disk.intercept( // the node also writes small entries of its own
          operation -> {
            if (operation.kind() == Operation.Kind.WRITE && operation.length() > 4096) {
              throw new IOException("injected failure");
            }
          });
      CompletableFuture<byte[]> lost = node.propose(bigCommand());
      assertThatThrownBy(() -> Await.result(lost))
          .hasCauseInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("the storage failed");
      disk.heal();
      Await.until("it has resumed", () -> node.status().health().state() == NodeStatus.State.OK);
      assertThat(alone.add("n1", 1)).isBetween(2L, 3L);
      disk.heal();
    }
  }

  private void restartAll() throws Exception {
    cluster.stopAll();
    for (String id : IDS) {
      startNode(id);
    }
  }
}
