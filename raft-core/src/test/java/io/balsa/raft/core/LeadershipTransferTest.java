package io.balsa.raft.core;

import static io.balsa.raft.core.Cluster.configuration;
import static io.balsa.raft.core.Cluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Role;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leadership transfer (section 3.10); see raft-tests/failure-ids.md for the ids. */
class LeadershipTransferTest {
  private static final int ET = Cluster.OPTIONS.electionTicks();
  private static final int HB = Cluster.OPTIONS.heartbeatTicks();

  private static Cluster cluster(String... voters) {
    return Cluster.ofFixedTimeouts(voters).elect("n1").rounds(HB);
  }

  private static void assertRefused(Cluster cluster, long id, String reason) {
    assertThat(cluster.refused()).anyMatch(r -> r.id() == id && r.failure().contains(reason));
    assertThat(cluster.refused()).filteredOn(r -> r.id() == id).hasSize(1);
  }

  @Test
  void targetLeadsInNextTerm() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4", "n5");
    long id = cluster.transfer("n1", "n4");
    cluster.stabilize();
    assertThat(cluster.node("n4").leads()).isTrue();
    assertThat(cluster.raft("n4").term()).isEqualTo(2);
    assertThat(cluster.raft("n1").leader()).isEqualTo(id("n4"));
    assertThat(cluster.succeeded()).containsExactly(id);
  }

  @Test
  void targetCatchesUpFirst() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.partition("n3");
    cluster.propose("n1", "a", "b");
    cluster.stabilize();
    cluster.heal().step("n1", new Event.Disconnected(id("n3")));
    cluster.transfer("n1", "n3");
    assertThat(cluster.sent()).noneMatch(p -> p.message() instanceof Message.TimeoutNow);
    cluster.roundsUntil(ET, () -> cluster.node("n3").leads());
    assertThat(cluster.succeeded()).hasSize(1);
    assertThat(cluster.refused()).isEmpty();
  }

  /** On slow disks, both the last entry and the vote of the target take most of a timeout. */
  @Test
  void targetGetsAnotherTimeoutAfterItHasCaughtUp() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.propose("n1", "a");
    long id = cluster.transfer("n1", "n3");
    cluster.tick("n1", ET / 2);
    for (int i = 0; cluster.drop(p -> p.message() instanceof Message.TimeoutNow).isEmpty(); i++) {
      assertThat(i).as("waves of messages").isLessThan(10);
      cluster.deliver();
    }
    cluster.partition("n3").rounds(ET - 1);
    assertThat(cluster.refused()).isEmpty();
    cluster.rounds(1);
    assertRefused(cluster, id, "n3");
  }

  /** Otherwise, the leader could not respond to the commands that it had accepted. */
  @Test
  void leaderCommitsItsLogFirst() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4", "n5");
    cluster.partition("n3").partition("n4").partition("n5");
    cluster.propose("n1", "a");
    cluster.stabilize();
    cluster.transfer("n1", "n2"); // n2 has the whole log, but no majority does
    cluster.stabilize();
    assertThat(cluster.sent()).noneMatch(p -> p.message() instanceof Message.TimeoutNow);
    cluster.heal();
    cluster.roundsUntil(ET, () -> cluster.node("n2").leads());
    assertThat(cluster.succeeded()).hasSize(1);
  }

  @Test
  void el10_votersDoNotProtectTheTransferringLeader() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4", "n5");
    cluster.tick("n1", HB);
    cluster.stabilize(); // all nodes have a recent heartbeat
    cluster.transfer("n1", "n5");
    cluster.stabilize(); // no time passes
    assertThat(cluster.node("n5").leads()).isTrue();
    assertThat(
            cluster.sent().stream()
                .filter(p -> p.message() instanceof Message.RequestVote m && m.transfer()))
        .hasSize(4);
  }

  @Test
  void el10_ignoresTimeoutNowOfNonLeader() {
    Cluster cluster = cluster("n1", "n2", "n3");
    Message request = new Message.RequestVote(2, cluster.raft("n3").last(), false);
    cluster.step("n1", new Event.Received(id("n3"), request));
    assertThat(cluster.node("n1").leads()).isTrue();
    Message stray = new Message.TimeoutNow(1);
    cluster.step("n2", new Event.Received(id("n3"), stray)); // n3 is not the leader
    assertThat(cluster.raft("n2").role()).isEqualTo(Role.FOLLOWER);
    assertThat(cluster.raft("n2").term()).isEqualTo(1);
  }

  @Test
  void refusesTargetThatIsNotAnotherVoter() {
    Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);
    Configuration initial = configuration(List.of("n1", "n2"), List.of("n3"));
    cluster.form(initial, "n1", "n2", "n3").elect("n1").rounds(HB);
    assertRefused(cluster, cluster.transfer("n1", "n1"), "n1");
    assertRefused(cluster, cluster.transfer("n1", "n3"), "n3");
    assertRefused(cluster, cluster.transfer("n1", "n9"), "n9");
    assertRefused(cluster, cluster.transfer("n2", "n1"), "not the leader");
    cluster.change("n1", configuration("n1"));
    cluster.rounds(ET);
    assertRefused(cluster, cluster.transfer("n1", null), "there is no other voter");
    assertRefused(cluster, cluster.transfer("n1", "n2"), "there is no other voter");
    assertThat(cluster.node("n1").leads()).isTrue();
  }

  @Test
  void el16_learnerIgnoresTimeoutNow() {
    Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);
    Configuration initial = configuration(List.of("n1", "n2"), List.of("n3"));
    cluster.form(initial, "n1", "n2", "n3").elect("n1").rounds(HB);
    cluster.step("n3", new Event.Received(id("n1"), new Message.TimeoutNow(1)));
    assertThat(cluster.raft("n3").role()).isEqualTo(Role.FOLLOWER);
    assertThat(cluster.raft("n3").term()).isEqualTo(1);
  }

  @Test
  void el11_transferToSilentTargetFails() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.partition("n3");
    long id = cluster.transfer("n1", "n3");
    cluster.rounds(ET - 1);
    assertThat(cluster.refused()).isEmpty();
    assertThat(cluster.propose("n1", "a")).isFalse();
    cluster.rounds(1);
    assertRefused(cluster, id, "n3");
    assertThat(cluster.propose("n1", "b")).isTrue();
    cluster.rounds(HB);
    assertThat(cluster.raft("n1").commitIndex()).isEqualTo(cluster.raft("n1").last().index());
  }

  /** A service asks at each tick for other leaders, which respond, but start no election. */
  @ParameterizedTest
  @ValueSource(strings = {"n3", "n2 n3"})
  void repeatedRequestsLeaveTimeForCommands(String targets) {
    Cluster cluster = cluster("n1", "n2", "n3");
    int accepted = 0;
    for (int tick = 0; tick < 6 * ET; tick++) {
      for (String target : targets.split(" ")) {
        cluster.transfer("n1", target);
      }
      accepted += cluster.propose("n1", "a") ? 1 : 0;
      cluster.tick("n1", 1);
      for (int wave = 0; wave < 6; wave++) {
        cluster.drop(p -> p.message() instanceof Message.TimeoutNow);
        cluster.deliver();
      }
    }
    assertThat(accepted).isEqualTo(3 * ET);
  }

  /** Quiescence has no ticks, so it would extend the transfer, or the pause after it. */
  @Test
  void leaderNeedsTicksUntilItAcceptsTransfersAgain() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.partition("n3");
    cluster.transfer("n1", "n3");
    assertThat(cluster.raft("n1").ticksToTransfer()).isZero();
    cluster.rounds(2 * ET - 1);
    assertThat(cluster.raft("n1").ticksToTransfer()).isZero();
    assertRefused(cluster, cluster.transfer("n1", "n2"), "try again");
    cluster.rounds(1);
    assertThat(cluster.raft("n1").ticksToTransfer()).isPositive();
    cluster.transfer("n1", "n2");
    cluster.stabilize();
    assertThat(cluster.node("n2").leads()).isTrue();
  }

  @Test
  void transferEndsWithTheConnectionToItsTarget() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.partition("n3");
    long id = cluster.transfer("n1", "n3");
    cluster.step("n1", new Event.Disconnected(Cluster.id("n2")));
    assertThat(cluster.refused()).isEmpty();
    cluster.step("n1", new Event.Disconnected(Cluster.id("n3")));
    assertRefused(cluster, id, "lost its connection to n3");
    assertThat(cluster.propose("n1", "a")).isTrue();
  }

  @Test
  void allowsReadsButNoChangesDuringTransfer() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.partition("n3");
    cluster.transfer("n1", "n3");
    cluster.read("n1");
    cluster.stabilize();
    assertThat(cluster.readable()).hasSize(1);
    assertRefused(
        cluster, cluster.change("n1", configuration("n1", "n2")), "transferring its leadership");
  }

  @Test
  void anotherElectionEndsTheTransfer() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.partition("n3");
    cluster.propose("n1", "a");
    cluster.stabilize();
    long id = cluster.transfer("n1", "n3"); // it is behind, so it got no TimeoutNow
    Message request = new Message.RequestVote(2, cluster.raft("n2").last(), true);
    cluster.step("n1", new Event.Received(id("n2"), request));
    assertThat(cluster.raft("n1").role()).isEqualTo(Role.FOLLOWER);
    assertRefused(cluster, id, "stopped leading");
    assertThat(cluster.succeeded()).isEmpty();
  }

  @Test
  void leadershipCanBeTransferredBackAtOnce() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.transfer("n1", "n2");
    cluster.stabilize();
    cluster.transfer("n2", "n1");
    cluster.stabilize();
    assertThat(cluster.node("n1").leads()).isTrue();
    assertThat(cluster.succeeded()).hasSize(2);
  }

  @Test
  void refusesSecondTransferDuringTheFirst() {
    Cluster cluster = cluster("n1", "n2", "n3");
    long first = cluster.transfer("n1", "n2");
    long second = cluster.transfer("n1", "n3");
    assertRefused(cluster, second, "transfer to n2 is under way");
    cluster.stabilize();
    assertThat(cluster.node("n2").leads()).isTrue();
    assertThat(cluster.succeeded()).containsExactly(first);
  }

  @Test
  void choosesVoterWithLongestLogByDefault() {
    Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);
    Configuration initial = configuration(List.of("n1", "n2", "n3"), List.of("n4"));
    cluster.form(initial, "n1", "n2", "n3", "n4").elect("n1").rounds(HB);
    cluster.cut("n1", "n2");
    cluster.propose("n1", "a");
    cluster.stabilize();
    cluster.transfer("n1", null);
    cluster.stabilize();
    assertThat(cluster.node("n3").leads()).isTrue();
  }

  @Test
  void doesNotChooseSilentVoter() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.crash("n2").rounds(ET);
    cluster.transfer("n1", null);
    cluster.stabilize();
    assertThat(cluster.node("n3").leads()).isTrue();
  }

  @Test
  void preCandidateAcceptsTimeoutNow() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.step("n2", new Event.Disconnected(id("n1")));
    cluster.partition("n2").timeout("n2");
    assertThat(cluster.raft("n2").role()).isEqualTo(Role.PRE_CANDIDATE);
    cluster.heal().transfer("n1", "n2");
    cluster.stabilize();
    assertThat(cluster.node("n2").leads()).isTrue();
  }

  @Test
  void repeatsLostTimeoutNow() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.transfer("n1", "n2");
    cluster.drop(p -> p.message() instanceof Message.TimeoutNow);
    cluster.rounds(HB);
    assertThat(cluster.node("n2").leads()).isTrue();
  }
}
