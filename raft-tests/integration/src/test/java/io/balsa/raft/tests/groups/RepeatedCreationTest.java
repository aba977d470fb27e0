package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A creation meets an earlier one of the same name, which may be unfinished. */
class RepeatedCreationTest extends GroupLifecycleFixture {
  @Test
  void correctedMembersReplaceAnUnfinishedCreationAndKeepTheStateOfTheCreator() throws IOException {
    start(1, 2, 3);
    hosts.get(1).createGroup(G, members(1, 2, 9));
    runFor(5);
    stop(1);
    start(1);
    RaftNode<Counter> waiting = node(1);
    assertThat(hosts.get(1).createGroup(G, members(9, 2, 1))).isSameAs(waiting);

    result(hosts.get(1).createGroup(G, members(1, 2, 3)).propose(TestCluster.bytes(42)));
    assertThatThrownBy(waiting.ready()::join).hasCauseInstanceOf(ClosedException.class);
    assertRunsOn(1, 2, 3);
    assertThat(deletions).containsExactly("g on h2");
  }

  @Test
  void hostThatCorrectedMembersLeaveOutCannotDeleteTheGroup() throws IOException {
    start(1, 2, 3);
    hosts.get(1).createGroup(G, members(1, 2, 9));
    runFor(5);
    result(hosts.get(1).createGroup(G, members(1, 3)).propose(TestCluster.bytes(42)));
    runFor(5);
    hosts.get(2).deleteGroup(G);
    runFor(5);
    assertRunsOn(1, 3);
  }

  @Test
  void creationThatWaitsForAllNeverSettlesForAMajority() throws IOException {
    start(1, 2);
    RaftNode<Counter> waiting = hosts.get(1).createGroup(G, members(1, 2, 3));
    assertThat(hosts.get(1).createGroupWithNewName(G, members(1, 2, 3))).isSameAs(waiting);
    runFor(5);
    assertThat(waiting.ready()).isNotDone();
  }

  @Test
  void correctedAddressReplacesAnUnfinishedCreation() throws IOException {
    start(1);
    hosts.get(1).createGroup(G, "h1=h1:1", "h2=typo:1");
    runFor(5);
    hosts.get(1).createGroup(G, members(1, 2));
    start(2);
    result(node(1).ready());
    assertThat(node(1).status().configuration().voters())
        .map(Member::address)
        .containsExactly("h1:1", "h2:1");
  }

  @Test
  void otherMembersReplaceNeitherAJoinerNorAFoundedGroup() throws IOException {
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    RaftNode<Counter> joiner = node(2);
    assertThat(hosts.get(2).createGroup(G, members(2))).isSameAs(joiner);

    start(3);
    result(node(1).propose(TestCluster.bytes(42)));
    hosts.get(1).createGroup(G, members(1));
    stop(1);
    start(1);
    hosts.get(1).createGroup(G, members(1));
    runFor(5);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void creatorThatWasReplacedSplitsNoGroupAfterTheNextRepair() throws IOException {
    startWithGroup();
    loseDisk(1);
    start(4);
    runFor(5);
    moveTo(2, 2, 3, 4);
    start(1);
    RaftNode<Counter> second = hosts.get(1).createGroup(G, members(1, 2, 3));
    assertThatThrownBy(() -> result(second.ready()))
        .hasCauseInstanceOf(ClosedException.class)
        .hasMessageContaining(node(2).status().configuration().clusterId().toString());
    assertThatThrownBy(() -> hosts.get(1).deleteGroup(G)).isInstanceOf(IllegalStateException.class);

    loseDisk(3);
    start(3);
    runFor(5);
    assertRunsOn(2, 3, 4);
    assertThat(deletions).isEmpty();
  }

  /** The group runs on h3 alone, which is down. h2 has joined a second creation by h1. */
  private void startSecondCreation() throws IOException {
    start(3);
    result(hosts.get(3).createGroup(G, members(3)).propose(TestCluster.bytes(42)));
    stop(3);
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    assertThat(node(2).status().configuration().isFounding()).isTrue();
  }

  @Test
  void tombstoneOfTheCreatorFreesTheJoiners() throws IOException {
    startSecondCreation();
    start(3);
    runFor(5);
    assertRunsOn(3);
    assertThat(deletions).containsExactly("g on h2");
  }

  @Test
  void joinerFollowsAFoundedClusterAndLeavesTheDecisionToItsCreator() throws IOException {
    startSecondCreation();
    stop(1);
    start(3);
    runFor(5);
    assertThat(deletions).isEmpty();
    moveTo(3, 2, 3);
    assertRunsOn(2, 3);
    stop(2);
    try (SharedStorage storage = SharedDirectoryStorage.open(directory(2), scheduler)) {
      storage.claim(new NodeId("h2"));
      assertThat(storage.departures()).isEmpty();
    }
  }

  @Test
  void joinerWithoutDataFollowsAFoundedClusterAndKeepsItsState() throws IOException {
    start(1, 2, 3);
    result(hosts.get(3).createGroup(G, members(3)).propose(TestCluster.bytes(42)));
    isLost = packet -> packet instanceof Packet.SnapshotChunk;
    hosts.get(1).createGroup(G, members(1, 2));
    runFor(2);
    RaftNode<Counter> joiner = node(2);
    CompletableFuture<Void> change = node(3).changeConfiguration(now -> now.withVoter("h2=h2:1"));
    scheduler.runUntil(joiner.ready()::isCompletedExceptionally);
    isLost = packet -> false;
    result(change);
    runFor(5);
    assertRunsOn(2, 3);
    assertThat(deletions).isEmpty();
  }

  @Test
  void creatorInvitesAHostAgainWhoseEmptyNodeHasClosedUnnoticed() throws IOException {
    start(1, 2);
    isLost = packet -> packet instanceof Packet.SnapshotChunk;
    hosts.get(1).createGroup(G, members(1, 2));
    runFor(2);
    loseDisk(1);
    start(1);
    hosts.get(1).createGroup(G, members(1, 2));
    isLost =
        packet ->
            packet instanceof Packet.HostedGroups m
                && m.groups().stream().anyMatch(group -> group.incarnation() == null);
    result(node(1).ready());
  }

  @Test
  void crashWhileACreationGivesWayKeepsTheStateOfTheCreator() throws IOException {
    startSecondCreation();
    stop(2);
    List<SimulatedDisk> crashes = new ArrayList<>();
    SimulatedDisk disk = disks.get(1);
    disk.intercept(operation -> crashes.add(disk.copy()));
    start(3);
    runFor(5);
    disk.heal();
    assertThat(crashes).isNotEmpty();
    for (SimulatedDisk crashed : crashes) {
      restartFrom(1, crashed);
      runFor(5);
      assertRunsOn(3);
    }
    assertThat(deletions).isEmpty();
  }

  @Test
  void joinersLearnOfNoTombstoneThatTheCreatorCanForget() throws IOException {
    startSecondCreation();
    disks.get(1).setReadOnly(true);
    start(3);
    runFor(5);
    assertThat(hosts.get(1).failedGroups()).containsKey(G);
    stop(1, 3);
    disks.get(1).setReadOnly(false);
    start(1);
    runFor(5);
    assertThat(deletions).isEmpty();
  }
}
