package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderFinderTest {
  private long now = Long.MAX_VALUE; // the clock may overflow
  private final LeaderFinder leaderFinder = new LeaderFinder(List.of("a:1", "out:1"), false);

  /** A node at this address reports the leader and the members. */
  private void report(String address, String node, String leader, long index, String... members) {
    List<Member> list =
        Arrays.stream(members).map(m -> new Member(new NodeId(m), m + ":1")).toList();
    leaderFinder.update(
        new ClientResponse.Status(
            new NodeId(node),
            leader == null ? null : new NodeId(leader),
            1,
            index,
            Configuration.of(list)),
        address,
        now);
    if (leader != null && !leaderFinder.hasLeader()) {
      leaderFinder.onReady(address);
    }
  }

  /** Returns the next addresses if no node can be reached. */
  private List<String> attempts(int count) {
    List<String> attempts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      attempts.add(leaderFinder.next(now));
      leaderFinder.left(attempts.get(i), false, now++);
    }
    return attempts;
  }

  @Test
  void allAddressesTakeTurns() {
    report("a:1", "a", null, 4, "a", "b", "c");
    assertThat(attempts(8))
        .containsExactly("a:1", "out:1", "b:1", "c:1", "a:1", "out:1", "b:1", "c:1");
  }

  /** A configured address may lead to a machine that is gone, which costs a whole timeout. */
  @Test
  void triesMembersFirstIfTheClientReachesThem() {
    report("b:1", "b", "b", 4, "b", "c");
    assertThat(attempts(4)).containsExactly("b:1", "c:1", "a:1", "out:1");
  }

  /** As with nodes in containers, and a client outside. */
  @Test
  void contactsNodeWhereItHasResponded() {
    report("out:1", "b", null, 4, "a", "b");
    report("a:1", "a", "b", 4, "a", "b");
    assertThat(leaderFinder.next(now)).isEqualTo("out:1");
    report("out:1", "a", "b", 4, "a", "b");
    assertThat(leaderFinder.next(now)).as("another node has the address now").isEqualTo("b:1");
  }

  @Test
  void followsNodesOnceToEachAddressOfAnUnreachableLeader() {
    report("out:1", "b", "b", 4, "a", "b", "c");
    leaderFinder.left("out:1", true, now);
    for (String address : List.of("b:1", "out:1")) {
      report("a:1", "a", "b", 4, "a", "b", "c");
      assertThat(leaderFinder.hasLeader()).isFalse();
      now += LeaderFinder.AVOIDANCE.toNanos();
      report("a:1", "a", "b", 4, "a", "b", "c");
      assertThat(attempts(1)).containsExactly(address);
    }
    now += LeaderFinder.AVOIDANCE.toNanos();
    report("a:1", "a", "b", 4, "a", "b", "c");
    assertThat(leaderFinder.hasLeader()).isFalse();
  }

  /** The node may have moved. */
  @Test
  void triesTheOwnAddressOfANodeThatHasRespondedElsewhere() {
    report("out:1", "b", "b", 4, "b");
    assertThat(attempts(4)).containsExactly("a:1", "out:1", "a:1", "out:1");
    now += LeaderFinder.ELECTION_TIME.toNanos();
    assertThat(attempts(3)).contains("b:1");
  }

  @Test
  void givesAnUnlikelyAddressMuchTimeOnlyInALongOutage() {
    long wait = TimeLimit.MAXIMUM.toNanos() / 2;
    report("a:1", "a", "a", 4, "a");
    attempts(1);
    assertThat(leaderFinder.delaysOthers("a:1", now, now + wait)).isFalse();
    assertThat(leaderFinder.delaysOthers("out:1", now, now + wait)).isTrue();
    now += 100 * wait;
    assertThat(leaderFinder.delaysOthers("out:1", now, now + wait)).isFalse();
  }

  @Test
  void triesUnlikelyAddressesIfTheMembersElectNoLeader() {
    report("a:1", "a", "a", 4, "a");
    for (int i = 0; i < 4; i++) {
      assertThat(leaderFinder.next(now)).isEqualTo("a:1");
      report("a:1", "a", null, 4, "a");
      now += LeaderFinder.ELECTION_TIME.toNanos() / 4 + 1;
      leaderFinder.left("a:1", true, now);
    }
    assertThat(leaderFinder.next(now)).isEqualTo("out:1");
  }

  @Test
  void adoptsMembersOfNewClusterWithShorterLog() {
    report("a:1", "a", "a", 100, "a", "b");
    report("a:1", "a", "a", 4, "a", "d");
    assertThat(attempts(3)).containsExactly("a:1", "d:1", "out:1");
  }

  /** It may have been removed long ago. */
  @Test
  void ignoresMembersThatAnOutdatedNodeReports() {
    report("d:1", "d", "d", 9, "d", "e");
    report("a:1", "a", null, 4, "a", "b");
    assertThat(attempts(4)).containsExactly("d:1", "e:1", "a:1", "out:1");
  }
}
