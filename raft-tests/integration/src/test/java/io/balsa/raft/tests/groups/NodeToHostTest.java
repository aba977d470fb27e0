package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Standalone nodes become hosts, and keep their group. */
class NodeToHostTest extends GroupLifecycleFixture {
  private List<RaftNode<Counter>> startSingleNodes() throws IOException {
    List<RaftNode<Counter>> singles = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      singles.add(
          RaftNode.builder("h" + id, counter(id))
              .group(G)
              .members(members(1, 2, 3))
              .storage(FileStorage.open(directory(id)))
              .transport(network.transport())
              .environment(new HangingDisk())
              .start());
    }
    return singles;
  }

  @Test
  void singleNodesBecomeHostsOneByOneWithoutAnInterruption() throws IOException {
    List<RaftNode<Counter>> singles = startSingleNodes();
    for (int id = 1; id <= 3; id++) {
      result(singles.get(id - 1).propose(TestCluster.bytes(7)));
      singles.get(id - 1).close();
      start(id);
      result(node(id).propose(TestCluster.bytes(7)));
      runFor(70);
      NodeStatus status = node(id).status();
      assertThat(status.unreachablePeers()).isEmpty();
      assertThat(node(id).events()).noneMatch(event -> event.text().contains("lost a connection"));
    }
    assertRunsOn(1, 2, 3);
  }

  /** Single nodes with the same existing data begin without a snapshot. */
  @ParameterizedTest
  @CsvSource({"discard,false", "discard,true", "move,false", "move,true"})
  void departedReplicaDoesNotReturnWithoutItsExistingData(String call, boolean hasSnapshot)
      throws IOException {
    withExistingData.addAll(List.of(1, 2, 3));
    List<RaftNode<Counter>> singles = startSingleNodes();
    result(singles.get(0).propose(TestCluster.bytes(2)));
    singles.forEach(RaftNode::close);
    start(1, 2);
    result(node(1).ready());
    start(3);
    runFor(5);
    if (hasSnapshot) {
      result(node(3).snapshot());
    }

    crashWhileTheThirdReplicaLeaves(call);

    if (hosts.get(3).failedGroups().containsKey(G)) {
      assertThat(hasSnapshot).as("a replica with a snapshot needs no operator").isFalse();
      hosts.get(3).discardReplica(G);
    }
    moveTo(1, 1, 2, 3);
    assertRunsOn(1, 2, 3);
  }
}
