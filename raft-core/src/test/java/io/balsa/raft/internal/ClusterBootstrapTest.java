package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.settings.BootstrapPermission;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterBootstrapTest {
  private static final Configuration MEMBERS =
      Configuration.of(
          List.of(Member.parse("n1=host:1"), Member.parse("n2=host:2"), Member.parse("n3=host:3")));

  private final ClusterBootstrap bootstrap =
      new ClusterBootstrap(
          new Identity(new UUID(1, 1), new NodeId("n1"), new UUID(1, 2)),
          MEMBERS,
          0,
          BootstrapPermission.VALID,
          "data");

  /** Members that refuse this node identify themselves several times per second. */
  @Test
  void conditionStaysTheSameWhileMembersRefuseTheNode() {
    bootstrap.onPeerIdentified(new NodeId("n2"), new UUID(2, 2), true);
    String condition = bootstrap.waitingFor();
    assertThat(condition)
        .as("a normal first start also logs this")
        .contains("n2", "In a new cluster, that takes a moment")
        .doesNotContain("replaced", "delete");
    bootstrap.onPeerIdentified(new NodeId("n3"), new UUID(3, 3), true);
    assertThat(bootstrap.waitingFor()).isEqualTo(condition);
  }

  /** Otherwise, the new nodes of a group that was deleted and created again wait for each other. */
  @Test
  void startsAfterTheOldLogsWereDeleted() {
    bootstrap.onPeerIdentified(new NodeId("n2"), new UUID(2, 2), true);
    bootstrap.onPeerIdentified(new NodeId("n3"), new UUID(3, 3), false);
    assertThat(bootstrap.isReady()).isFalse();
    bootstrap.onDisconnected(new NodeId("n2"));
    bootstrap.onPeerIdentified(new NodeId("n4"), new UUID(4, 4), false); // not a member
    assertThat(bootstrap.isReady()).isFalse();
    bootstrap.onPeerIdentified(new NodeId("n2"), new UUID(2, 4), false);
    assertThat(bootstrap.isReady()).isTrue();
  }
}
