package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.guide.Presence.Active;
import io.balsa.raft.testkit.MemoryCluster;
import org.junit.jupiter.api.Test;

/** {@link Presence} on a {@link MemoryCluster}. */
class PresenceClusterTest {
  // docs/guides/testing.md begins
  @Test
  void usersSurviveTheLossOfTheLeader() {
    try (var cluster = MemoryCluster.start(Presence::new)) {
      RaftNode<Presence> first = cluster.leader();
      Presence.CODEC.send(new Active("ann"), first::propose).join();
      cluster.stop(first);
      Presence.CODEC.send(new Active("bob"), cluster.leader()::propose).join();
      RaftNode<Presence> restarted = cluster.restart(first);
      assertThat(restarted.read(state -> state.users.view()).join()).containsOnlyKeys("ann", "bob");
    }
  }

  // docs/guides/testing.md ends

  @Test
  void usersSurviveTheRestartOfAllNodes() {
    try (var cluster = MemoryCluster.start(Presence::new)) {
      Presence.CODEC.send(new Active("ann"), cluster.leader()::propose).join();
      var nodes = cluster.nodes();
      nodes.forEach(cluster::stop);
      assertThat(cluster.nodes()).isEmpty();
      nodes.forEach(cluster::restart);
      assertThat(cluster.nodes()).hasSize(3);
      assertThat(cluster.leader().read(state -> state.users.view()).join()).containsOnlyKeys("ann");
    }
  }
}
