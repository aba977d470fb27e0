package io.balsa.raft.tests.groups;

import static io.balsa.raft.internal.protocol.Succession.areRelated;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.testkit.disk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hosts delete groups and replicas, also across crashes and disk failures. */
class GroupDeletionTest extends GroupLifecycleFixture {
  @Test
  void hostThatHasMissedAMoveDeletesTheWholeGroup() throws IOException {
    startHostThatHasMissedAMove();
    hosts.get(3).deleteGroup(G);
    runFor(5);
    assertRunsOn();
  }

  @Test
  void deletionFailsOnAHostThatCannotTellTheOthers() throws IOException {
    startWithGroup();
    stop(3);
    refusing.add(3);
    start(3);
    assertThatThrownBy(() -> hosts.get(3).deleteGroup(G)).isInstanceOf(IllegalStateException.class);
    assertThat(deletions).isEmpty();
  }

  @Test
  void deletionReachesTheOthersAfterTheServiceHasClosedTheNode() throws IOException {
    startWithGroup();
    node(3).close();
    hosts.get(3).deleteGroup(G);
    runFor(5);
    assertRunsOn();
  }

  @Test
  void creatorThatKnowsOfTheDeletionFreesTheNameOnAFormerHost() throws IOException {
    startWithGroup();
    moveTo(1, 1, 2);
    runFor(30);
    stop(3);
    hosts.get(1).deleteGroup(G);
    start(3);
    result(hosts.get(1).createGroup(G, members(1, 2, 3)).propose(TestCluster.bytes(42)));
    assertRunsOn(1, 2, 3);
  }

  private UUID clusterId(int host) {
    return requireNonNull(node(host).status().configuration().clusterId());
  }

  /** Running clients follow only a related cluster. */
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void groupThatIsCreatedAgainIsRelatedToTheDeletedOne(boolean hasMovedAway, boolean restarts)
      throws IOException {
    startWithGroup();
    UUID deleted = clusterId(1);
    if (hasMovedAway) {
      moveTo(1, 1, 2);
      runFor(30);
    }
    hosts.get(1).deleteGroup(G);
    hosts.get(3).purgeGroup(G);
    runFor(5);
    if (restarts) {
      stop(3);
      start(3);
    }

    result(hosts.get(3).createGroup(G, members(1, 2, 3)).ready());
    RaftNode<Counter> other = hosts.get(3).createGroup("other", members(1, 2, 3));
    result(other.ready());

    assertThat(clusterId(3)).isNotEqualTo(deleted).matches(id -> areRelated(id, deleted));
    assertThat(other.status().configuration().clusterId()).matches(id -> !areRelated(id, deleted));
  }

  @Test
  void deletionReachesAbsentHostsAndFreesTheName() throws IOException {
    startWithGroup();
    stop(3);
    hosts.get(2).deleteGroup(G);
    runFor(0.1);
    assertThat(node(1)).isNull();
    hosts.get(1).deleteGroup(G); // idempotent

    stop(1, 2);
    start(1, 2);
    RaftNode<Counter> next = hosts.get(1).createGroup(G, members(1, 2, 3));
    start(3);
    result(next.ready());
    assertThat(value(1)).isZero();
    result(node(1).propose(TestCluster.bytes(42)));
    runFor(10);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void deletionIsCompletedWhenTheDiskWorksAgain() throws IOException {
    startWithGroup();
    disks.get(3).setReadOnly(true);
    hosts.get(1).deleteGroup(G);
    runFor(2);
    assertThat(hosts.get(3).failedGroups()).containsKey(G);

    disks.get(3).setReadOnly(false);
    runFor(10);
    stop(1, 2, 3);
    start(3);
    assertRunsOn();
    assertThat(hosts.get(3).failedGroups()).isEmpty();
  }

  /** The log alone lacks the data with which the group has begun. */
  @ParameterizedTest
  @CsvSource({"delete,false", "delete,true", "purge,false", "purge,true", "discard,false"})
  void groupWithoutATombstoneDoesNotReturnAfterTheDeletionOfItsState(
      String call, boolean hasSnapshot) throws IOException {
    start(1);
    RaftHost<Counter> host = hosts.get(1);
    result(host.createGroup(G, members(1)).propose(TestCluster.bytes(42)));
    if (hasSnapshot) {
      result(node(1).snapshot());
    }
    List<SimulatedDisk> crashes = new ArrayList<>();
    afterOnDelete =
        () -> {
          disks.get(1).heal();
          crashes.add(disks.get(1).copy());
        };

    if (call.equals("delete")) {
      disks.get(1).limitSpace(0);
    } else {
      node(1).close(); // the host no longer knows its cluster
    }
    switch (call) {
      case "delete" -> host.deleteGroup(G);
      case "purge" -> host.purgeGroup(G);
      default -> host.discardReplica(G);
    }
    SimulatedDisk crashed = crashes.get(0);
    crashed.cutPower();
    crashed.restorePower();
    restartFrom(1, crashed);

    assertRunsOn();
    hosts.get(1).purgeGroup(G);
    assertThat(hosts.get(1).failedGroups()).isEmpty();
    result(hosts.get(1).createGroup(G, members(1)).propose(TestCluster.bytes(42)));
    assertRunsOn(1);
  }

  /** At the crash, onDelete has removed the value, but not yet the applied index. */
  @ParameterizedTest
  @CsvSource({"discard", "move"})
  void departedReplicaDoesNotReturnWithHalfOfItsDatabase(String call) throws IOException {
    appliedOnDisk.putAll(Map.of(1, 0L, 2, 0L, 3, 0L));
    startWithGroup();

    crashWhileTheThirdReplicaLeaves(call);

    assertThat(deletions).containsExactly("g on h3", "g on h3");
    assertThat(hosts.get(3).failedGroups()).isEmpty();
  }

  @Test
  void groupMovesBackAfterAnInterruptedMove() throws IOException {
    appliedOnDisk.putAll(Map.of(1, 0L, 2, 0L, 3, 0L));
    startWithGroup();
    crashWhileTheThirdReplicaLeaves("move");
    appliedOnDisk.put(3, 0L); // the repeated onDelete has removed the rest
    moveTo(1, 1, 2, 3);
    assertRunsOn(1, 2, 3);
  }

  /** The trace of the earlier move is still there. */
  @Test
  void corruptReplicaThatHadMovedBackIsKept() throws IOException {
    startWithGroup();
    moveTo(1, 1, 2);
    moveTo(1, 1, 2, 3);
    result(node(3).snapshot());
    stop(3);
    deletions.clear();
    try (Stream<Path> files = Files.walk(directory(3))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".snap")).toList()) {
        Files.write(file, new byte[0]);
      }
    }

    start(3);
    runFor(10);

    assertThat(hosts.get(3).failedGroups()).containsKey(G);
    assertThat(deletions).isEmpty();
  }

  @Test
  void errorOfOnDeleteConcernsOnlyItsGroup() throws IOException {
    startWithGroup();
    afterOnDelete =
        () -> {
          throw new NoClassDefFoundError("on purpose");
        };
    moveTo(1, 1, 2);
    assertThat(hosts.get(3).failedGroups()).containsKey(G);

    afterOnDelete = () -> {};
    runFor(10);
    assertThat(hosts.get(3).failedGroups()).isEmpty();
  }

  @Test
  void deletionThatCannotListTheFilesThrowsAnIoException() throws IOException {
    startWithGroup();
    disks
        .get(1)
        .intercept(operation -> {
          if (operation.kind() == Operation.Kind.LIST
              && operation.toString().contains("snapshots")) {
            throw new IOException("simulated disk failure");
          }
        });

    assertThatThrownBy(() -> hosts.get(1).deleteGroup(G)).isInstanceOf(IOException.class);

    disks.get(1).heal();
    hosts.get(1).deleteGroup(G);
    assertThat(hosts.get(1).failedGroups()).isEmpty();
  }

  @Test
  void deletionMakesRoomOnAFullDisk() throws IOException {
    startWithGroup();
    disks.get(1).limitSpace(0);

    hosts.get(1).deleteGroup(G);

    assertThat(deletions).contains("g on h1");
    assertThat(hosts.get(1).failedGroups()).isEmpty();
  }

  @Test
  void repeatedDeletionKeepsTheDataOfTheNextGroup() throws IOException {
    start(1);
    RaftHost<Counter> host = hosts.get(1);
    result(host.createGroup(G, members(1)).ready());
    afterOnDelete = () -> disks.get(1).setReadOnly(true);
    assertThatThrownBy(() -> host.deleteGroup(G)).isInstanceOf(IOException.class);
    assertThat(deletions).hasSize(1);
    runFor(10);
    assertThatThrownBy(() -> host.purgeGroup(G)).isInstanceOf(IOException.class);
    assertThat(deletions).hasSize(1);
    assertThatThrownBy(() -> host.createGroup(G, members(1)))
        .isInstanceOf(IllegalStateException.class);

    afterOnDelete = () -> {};
    disks.get(1).setReadOnly(false);
    result(host.createGroup(G, members(1)).ready());
    assertThat(deletions).hasSize(1);
    host.deleteGroup(G);
    assertThat(deletions).hasSize(2);
  }

  @Test
  void hostWhoseReplicaNeverStartedKeepsNewDataAfterThePurge() throws IOException {
    refusing.add(3);
    start(1, 2, 3);
    result(hosts.get(1).createGroupWithNewName(G, members(1, 2, 3)).ready());
    hosts.get(1).deleteGroup(G);
    scheduler.runUntil(() -> node(2) == null);
    assertThat(hosts.get(3).failedGroups()).containsKey(G);
    assertThatThrownBy(() -> hosts.get(3).deleteGroup(G)).isInstanceOf(IllegalStateException.class);

    hosts.get(3).purgeGroup(G);
    assertThat(deletions).containsOnlyOnce("g on h3");

    refusing.clear();
    hosts.get(3).purgeGroup(G);
    hosts.get(3).deleteGroup(G);
    result(hosts.get(3).createGroup(G, members(1, 2, 3)).propose(TestCluster.bytes(42)));
    runFor(10);
    assertRunsOn(1, 2, 3);
    assertThat(deletions).containsOnlyOnce("g on h3");
  }

  @Test
  void leaderThatMissedTheDeletionRevivesNoReplica() throws IOException {
    startWithGroup();
    network.cut("h1", "h3");
    network.cut("h2", "h3");
    hosts.get(3).deleteGroup(G);
    stop(3);
    start(3);
    runFor(5);
    assertThat(node(1).status().role()).isEqualTo(Role.LEADER);

    network.heal();
    runFor(5);
    assertRunsOn();
    assertThat(deletions).hasSize(3);
  }
}
