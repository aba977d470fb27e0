package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A group moves to other hosts, and its former hosts give up their replicas. */
class GroupMoveTest extends GroupLifecycleFixture {
  @Test
  void movedGroupIsNeitherOpenedNorCreatedAgainButCanMoveBack() throws IOException {
    startWithGroup();
    start(4, 5, 6);
    moveTo(1, 4, 5, 6);
    assertThat(deletions).containsExactlyInAnyOrder("g on h1", "g on h2", "g on h3");
    stop(1, 2, 3);
    start(1, 2, 3);
    assertThatThrownBy(() -> hosts.get(1).createGroup(G, members(1, 2, 3)))
        .isInstanceOf(IllegalStateException.class);
    runFor(10);
    assertRunsOn(4, 5, 6);

    moveTo(4, 1, 2, 3);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void formerHostsJoinNoSecondGroupOfACreatorThatHasLostItsDisk() throws IOException {
    startWithGroup();
    start(4, 5, 6);
    moveTo(1, 4, 5, 6);
    loseDisk(1);
    start(1);
    RaftNode<Counter> second = hosts.get(1).createGroup(G, members(1, 2, 3));
    runFor(20);
    assertThat(second.ready()).isCompletedExceptionally();
    assertRunsOn(4, 5, 6);
  }

  @Test
  void hostThatMissedItsRemovalDeletesItsReplica() throws IOException {
    startHostThatHasMissedAMove();
    runFor(5);
    assertRunsOn(1, 2, 4);
  }

  @Test
  void targetOfAnAbandonedMoveKeepsNothing() throws IOException {
    startWithGroup();
    start(4);
    node(1).changeConfiguration(now -> now.withVoter("h4=h4:1"));
    scheduler.runUntil(() -> node(4) != null);
    IntStream.of(1, 2, 3).forEach(id -> network.cut("h" + id, "h4"));
    runFor(30);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void newHostStaysConnectedWhileItWaitsForItsFirstSnapshot() throws IOException {
    startWithGroup();
    start(4);
    isLost = packet -> packet instanceof Packet.SnapshotChunk;
    CompletableFuture<Void> change = node(1).changeConfiguration(now -> now.withVoter("h4=h4:1"));
    runFor(15);
    assertThat(change).isNotDone();
    assertThat(node(1).events()).noneMatch(event -> event.text().contains("lost a connection"));
    isLost = packet -> false;
    result(change);
    assertRunsOn(1, 2, 3, 4);
  }

  @Test
  void deletionFailsOnAHostThatKnowsThatItIsNoMember() throws IOException {
    startWithGroup();
    start(4);
    assertThatThrownBy(() -> hosts.get(4).deleteGroup(G)).isInstanceOf(IllegalStateException.class);
    moveTo(1, 1, 2, 4);
    assertThatThrownBy(() -> hosts.get(3).deleteGroup(G)).isInstanceOf(IllegalStateException.class);
    runFor(5);
    moveTo(1, 1, 2, 3);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void hostThatHasMissedAMoveDiscardsOnlyItsReplica() throws IOException {
    startHostThatHasMissedAMove();
    hosts.get(3).discardReplica(G);
    assertThat(deletions).containsExactly("g on h3");
    runFor(5);
    assertRunsOn(1, 2, 4);
  }
}
