package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A host gets a replica back that it has lost or discarded. */
class LostReplicaTest extends GroupLifecycleFixture {
  @Test
  void hostGetsItsGroupsBackAfterTheLossOfItsDisk() throws IOException {
    startWithGroup();
    loseDisk(3);
    runFor(10);
    assertThat(groupsWith(Condition.VOTER_MISSING)).isOne();
    start(3);
    runFor(5);
    assertRunsOn(1, 2, 3);
  }

  @Test
  void creationThatIsRepeatedAfterTheLossOfTheDiskGivesWay() throws IOException {
    startWithGroup();
    loseDisk(1);
    runFor(5);
    start(1);
    CompletableFuture<byte[]> early =
        hosts.get(1).createGroup(G, members(1, 2, 3)).propose(TestCluster.bytes(1));
    runFor(10);
    assertThatThrownBy(early::join).hasCauseInstanceOf(ClosedException.class);
    assertThat(deletions).isEmpty();
    assertRunsOn(1, 2, 3);
  }

  @Test
  void discardedReplicaIsRebuiltUnlessTheGroupNeedsIt() throws IOException {
    startWithGroup();
    assertThatThrownBy(() -> hosts.get(1).discardReplica(G))
        .isInstanceOf(IllegalStateException.class);
    hosts.get(2).discardReplica(G);
    assertThat(deletions).containsExactly("g on h2");
    runFor(5);
    assertRunsOn(1, 2, 3);

    stop(3);
    runFor(3);
    assertThatThrownBy(() -> hosts.get(2).discardReplica(G))
        .isInstanceOf(IllegalStateException.class);
  }
}
