package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CanStopCommandTest {
  private static final Configuration MEMBERS =
      Configuration.of(
              Stream.of("n1=host1:1", "n2=host2:1", "n3=host3:1").map(Member::parse).toList())
          .withLearner("n4=host4:1");

  private static boolean canStop(String node, String... unavailable) {
    Set<NodeId> ids = Stream.of(unavailable).map(NodeId::new).collect(Collectors.toSet());
    return CanStopCommand.isAvailableWithout(new NodeId(node), MEMBERS, ids, (from, to) -> true);
  }

  @Test
  void otherAvailableVotersMustBeAMajority() {
    assertThat(canStop("n1")).isTrue();
    assertThat(canStop("n1", "n1", "n4")).isTrue();
    assertThat(canStop("n1", "n3")).isFalse();
    assertThat(canStop("n4", "n3")).isTrue();
  }

  @Test
  void otherVotersMustReachEachOther() {
    NodeId n1 = new NodeId("n1");
    NodeId n2 = new NodeId("n2");
    BiPredicate<NodeId, NodeId> star = (from, to) -> from.equals(n1) || to.equals(n1);
    assertThat(CanStopCommand.isAvailableWithout(n1, MEMBERS, Set.of(), star)).isFalse();
    assertThat(CanStopCommand.isAvailableWithout(n2, MEMBERS, Set.of(), star)).isTrue();
    BiPredicate<NodeId, NodeId> oneWay = (from, to) -> from.equals(n2);
    assertThat(CanStopCommand.isAvailableWithout(n1, MEMBERS, Set.of(), oneWay)).isTrue();
  }
}
