package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Hosts create a group, also while members are missing or the creator fails. */
class GroupCreationTest extends GroupLifecycleFixture {
  @Test
  void restartOpensTheStoredGroups() throws IOException {
    startWithGroup();
    stop(1, 2, 3);
    start(1, 2, 3);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void groupServesOnlyAfterAllMembersHaveJoined() throws IOException {
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    stop(1);
    start(1);
    runFor(20);
    assertThat(node(1).ready()).isNotDone();
    assertThat(node(1).status().configuration().voters()).hasSize(1);
    assertThat(node(1).status().health().problem()).contains("[h3]").doesNotContain("h2");
    assertThatThrownBy(() -> moveTo(1, 1, 2)).hasCauseInstanceOf(NotExecutedException.class);

    start(3);
    result(node(1).propose(TestCluster.bytes(42)));
    assertRunsOn(1, 2, 3);
  }

  /** Until then, the creator can lose that entry, and wait for all members again. */
  @Test
  void nodesAreReadyOnlyWhenTheEndOfTheCreationIsCommitted() throws IOException {
    start(1, 2);
    RaftNode<Counter> creator = hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    long prepared = creator.status().lastIndex() + 1;
    isLost =
        packet ->
            packet instanceof Packet.Raft m
                && m.message() instanceof Message.AppendEntriesAccepted accepted
                && accepted.matchIndex() > prepared;
    start(3);
    scheduler.runUntil(() -> !node(2).status().configuration().isFounding());
    runFor(0.5);

    assertThat(creator.status().commitIndex()).isEqualTo(prepared);
    assertThat(List.of(creator.ready(), node(2).ready())).noneMatch(CompletableFuture::isDone);

    isLost = packet -> false;
    result(creator.ready());
    result(node(2).ready());
  }

  /** The joint configuration needs the creator for each quorum. */
  @Test
  void groupServesNothingWhileItDependsOnItsCreator() throws IOException {
    start(1, 2);
    RaftNode<Counter> creator = hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    CompletableFuture<byte[]> command = creator.proposeAtMostOnce(TestCluster.bytes(42));
    CompletableFuture<Long> leadership = new CompletableFuture<>();
    creator.addListener(
        new RaftListener() {
          @Override
          public void leadershipGained(long term) {
            leadership.complete(term);
          }
        });
    commitOnlyTheJointConfiguration();

    List<CompletableFuture<?>> all = List.of(creator.ready(), node(2).ready(), command, leadership);
    assertThat(all).noneMatch(CompletableFuture::isDone);

    isLost = packet -> false;
    all.forEach(this::result);
  }

  /** Starts the last member, h3. The messages with {@code C_new} are lost. */
  private void commitOnlyTheJointConfiguration() throws IOException {
    long joint = node(1).status().lastIndex() + 2;
    isLost =
        packet ->
            packet instanceof Packet.Raft m
                && m.message() instanceof Message.AppendEntries append
                && append.entries().stream()
                    .anyMatch(e -> e.index() > joint && e.type() == EntryType.CONFIGURATION);
    start(3);
    scheduler.runUntil(() -> node(1).status().commitIndex() >= joint);
    runFor(0.5);
  }

  @Test
  void snapshotOfTheJointConfigurationMakesNoNodeReady() throws IOException {
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    commitOnlyTheJointConfiguration();

    List<CompletableFuture<?>> snapshots = List.of(node(1).snapshot(), node(2).snapshot());
    node(3).snapshot();
    runFor(1);
    stop(3);
    start(3);
    runFor(3);
    assertThat(hosts.keySet()).noneMatch(id -> node(id).ready().isDone());

    isLost = packet -> false;
    snapshots.forEach(this::result);
    hosts.keySet().forEach(id -> result(node(id).ready()));
  }

  /** Only h2 gets {@code C_new}, so h3 votes with a configuration that needs the creator. */
  @Test
  void groupSurvivesTheLossOfItsCreatorOnceANodeIsReady() throws IOException {
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    commitOnlyTheJointConfiguration();
    stop(3);
    isLost = packet -> false;
    result(CompletableFuture.anyOf(node(1).ready(), node(2).ready()));
    silent.add(1);
    loseDisk(1);

    start(3);
    result(node(2).propose(TestCluster.bytes(42)));

    silent.clear();
    start(1);
    runFor(10);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void groupThatLosesItsCreatorJustBeforeItIsReadyCanBeCreatedAgain() throws IOException {
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    commitOnlyTheJointConfiguration();
    loseDisk(1);
    isLost = packet -> false;
    start(1);

    hosts.get(2).deleteGroup(G);
    runFor(5);
    result(hosts.get(1).createGroup(G, members(1, 2, 3)).propose(TestCluster.bytes(42)));
    assertRunsOn(1, 2, 3);
  }

  /** The next response ends the creation, but a quiescent leader would ask for none. */
  @Test
  void creatorStaysAwakeWhileAConnectedMemberIsSilent() throws IOException {
    start(1, 2);
    RaftNode<Counter> creator = hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    silent.addAll(Set.of(2, 3));
    start(3);
    runFor(3);
    silent.remove(3);
    long end = scheduler.nanoTime() + 10_000_000_000L;
    scheduler.runUntil(() -> creator.isQuiescent() || scheduler.nanoTime() >= end);
    assertThat(creator.isQuiescent()).isFalse();
    assertThat(creator.ready()).isNotDone();

    silent.clear();
    result(creator.ready());
  }

  @Test
  void creatorWakesWhenALateResponseContinuesTheCreation() throws IOException {
    start(1, 2);
    unaccepting.add(2); // so it does not count as connected
    RaftNode<Counter> creator = hosts.get(1).createGroup(G, members(1, 2));
    isLost = // h2 falls silent with the response that would show that it has caught up
        packet ->
            packet instanceof Packet.Raft m
                && m.message() instanceof Message.AppendEntriesAccepted accepted
                && accepted.matchIndex() > 1
                && silent.add(2);
    scheduler.runUntil(() -> lateResponses.containsKey(2));
    isLost = packet -> packet instanceof Packet.HostedGroups m && !m.groups().isEmpty();
    scheduler.runUntil(creator::isQuiescent);
    long last = creator.status().lastIndex();

    lateResponses.get(2).run();

    scheduler.runUntil(() -> creator.status().lastIndex() > last);
    assertThat(creator.isQuiescent()).isFalse();
  }

  @Test
  void majorityCreatesAGroupAndTheLastHostJoinsWhenItReturns() throws IOException {
    start(1, 2);
    result(hosts.get(1).createGroupWithNewName(G, members(1, 2, 3)).propose(TestCluster.bytes(42)));
    runFor(20);
    assertThat(groupsWith(Condition.VOTER_MISSING)).isOne();

    start(3);
    runFor(5);
    assertRunsOn(1, 2, 3);
  }

  /** The member gets all entries during another change, and is silent when that one ends. */
  @Test
  void leaderStaysAwakeUntilARejoiningMemberVotes() throws IOException {
    start(1, 2);
    result(hosts.get(1).createGroupWithNewName(G, members(1, 2, 3)).ready());
    runFor(20);
    storedUpTo.put(2, node(1).status().lastIndex() + 1);
    node(1).changeConfiguration(now -> now.withLearner("h9=h9:1"));
    runFor(0.5);
    start(3);
    runFor(5);
    silent.add(3);
    runFor(1.5);
    storedUpTo.clear();
    runFor(8);

    silent.clear();
    runFor(5);
    assertThat(node(1).status().configuration().voters()).hasSize(3);
  }

  @Test
  void minorityServesNothingAndContinuesTheCreationAfterARestart() throws IOException {
    start(1, 2);
    RaftNode<Counter> node = hosts.get(1).createGroupWithNewName(G, members(1, 2, 3, 4, 5));
    runFor(5);
    for (RaftNode<Counter> each : List.of(node, node(2))) {
      assertThatThrownBy(() -> result(each.propose(TestCluster.bytes(1))))
          .hasCauseInstanceOf(NotExecutedException.class);
      assertThatThrownBy(() -> result(each.read(Counter::value)))
          .hasCauseInstanceOf(NotExecutedException.class);
      assertThat(each.ready()).isNotDone();
    }

    stop(1);
    start(1, 3);
    result(node(1).ready());
    assertThat(value(1)).isZero();
  }

  @Test
  void hostThatRefusesTheNameIsAMissingVoterUntilItAcceptsIt() throws IOException {
    refusing.add(3);
    start(1, 2, 3);
    result(hosts.get(1).createGroupWithNewName(G, members(1, 2, 3)).propose(TestCluster.bytes(42)));
    runFor(8);
    assertThat(node(3)).isNull();
    assertThat(groupsWith(Condition.VOTER_MISSING)).isOne();

    refusing.clear();
    runFor(15);
    assertRunsOn(1, 2, 3);
    assertThat(hosts.get(3).failedGroups()).isEmpty();
  }

  /** No member waits for a leader that cannot come, and the advice works. */
  @Test
  void groupWhoseCreatorIsLostIsDeletedAndCreatedAgain() throws IOException {
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3, 4, 5));
    runFor(5);
    loseDisk(1);
    start(1, 3, 4, 5);
    runFor(20);
    assertThat(node(2).status().health().problem()).contains("delete the group");

    hosts.get(2).deleteGroup(G);
    result(hosts.get(1).createGroup(G, members(1, 2, 3, 4, 5)).propose(TestCluster.bytes(42)));
    runFor(5);
    assertRunsOn(1, 2, 3, 4, 5);
  }

  @Test
  void secondCreatorIsAConditionAndServesNothing() throws IOException {
    start(1, 2);
    network.cut("h1", "h2");
    hosts.get(1).createGroup(G, members(1, 2));
    hosts.get(2).createGroup(G, members(1, 2));
    runFor(1);
    network.heal();
    runFor(10);
    assertThat(groupsWith(Condition.TWO_CLUSTERS)).isEqualTo(2);
    assertThat(node(1).ready()).isNotDone();
    assertThat(node(2).ready()).isNotDone();
  }

  /** Both logs begin with 1@1, so the second creator could take foreign entries for its own. */
  @Test
  void secondCreatorGetsNoMessageBeforeItsFirstEntryIsDurable() throws IOException {
    start(1, 2);
    runFor(1);
    List<Packet> exchanged = new ArrayList<>();
    isLost = packet -> packet instanceof Packet.Raft && !exchanged.add(packet);
    diskHangsUntil = scheduler.nanoTime() + 500_000_000;
    hosts.get(1).createGroup(G, members(1, 2));
    hosts.get(2).createGroup(G, members(1, 2));
    runFor(10);
    assertThat(exchanged).isEmpty();
    assertThat(groupsWith(Condition.TWO_CLUSTERS)).isEqualTo(2);
  }

  @Test
  void statusReportsTheDeletionThatResolvesTwoUnfinishedCreations() throws IOException {
    start(1, 2);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(5);
    UUID orphan = node(2).status().configuration().clusterId();
    loseDisk(1);
    start(1, 3);
    hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(10);
    assertThat(Stream.of(1, 2).map(id -> node(id).status().health().problem()))
        .allMatch(problem -> problem.contains("balsa groups delete g --cluster " + orphan));
    assertThat(node(3).status().health().problem()).doesNotContain("--cluster");

    hosts.get(2).deleteGroup(G);
    result(node(1).propose(TestCluster.bytes(42)));
    assertRunsOn(1, 2, 3);
  }

  @Test
  void crashBeforeTheFirstEntryKeepsTheStateOfTheCreator() throws IOException {
    start(1);
    hosts.get(1).createGroup(G, members(1));
    restartFrom(1, disks.get(1).copy());
    assertThat(node(1)).isNull();
    result(hosts.get(1).createGroup(G, members(1)).ready());
    assertThat(deletions).isEmpty();
  }

  @Test
  void deletionOfAnUnfinishedCreationIncludesTheState() throws IOException {
    start(1);
    hosts.get(1).createGroup(G, members(1, 2));
    hosts.get(1).deleteGroup(G);
    assertThat(deletions).containsExactly("g on h1");
  }
}
