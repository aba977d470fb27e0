package io.balsa.raft.core;

import static io.balsa.raft.core.Cluster.configuration;
import static io.balsa.raft.core.Cluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.model.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Voters of higher priority become the leader if that costs no availability. */
class PriorityTest {
  private static final int ET = Cluster.OPTIONS.electionTicks();
  private static final Configuration N2_PREFERRED =
      configuration("n1", "n2", "n3").withPriority("n2", 5);

  private final Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);

  PriorityTest() {
    cluster.form(N2_PREFERRED, "n1", "n2", "n3");
  }

  private long transferCount() {
    return cluster.sent().stream().filter(p -> p.message() instanceof Message.TimeoutNow).count();
  }

  @Test
  void transfersLeadershipToPreferredVoter() {
    cluster.elect("n1").rounds(29 * ET);
    assertThat(cluster.node("n1").leads()).as("it may have taken the lead for a reason").isTrue();
    cluster.roundsUntil(3 * ET, () -> cluster.node("n2").leads());
    cluster.propose("n2", "a");
    cluster.rounds(5 * ET);
    assertThat(cluster.node("n2").leads()).isTrue();
    assertThat(cluster.raft("n2").term()).as("no other election").isEqualTo(2);
  }

  @Test
  void waitsForThePauseAfterAFailedTransfer() {
    cluster.elect("n1").rounds(28 * ET + ET / 2).partition("n3");
    long id = cluster.transfer("n1", "n3");
    cluster.rounds(2 * ET - 1);
    assertThat(cluster.node("n1").leads()).isTrue();
    cluster.roundsUntil(2 * ET, () -> cluster.node("n2").leads());
    assertThat(cluster.refused()).singleElement().matches(refusal -> refusal.id() == id);
  }

  @Test
  void doesNotWaitForMissingPreferredVoter() {
    cluster.partition("n2").elect("n1").rounds(35 * ET);
    assertThat(transferCount()).isZero();
    cluster.propose("n1", "a");
    cluster.stabilize();
    assertThat(cluster.raft("n1").commitIndex()).isEqualTo(cluster.raft("n1").last().index());
  }

  /** Under load, a distant voter lacks the latest committed entries at each moment. */
  @Test
  void transfersLeadershipToDistantVoterUnderLoad() {
    cluster.elect("n1");
    List<Cluster.Packet> delayed = List.of();
    for (int i = 0; i < 33 * ET && cluster.node("n1").leads(); i++) {
      cluster.tick("n1", 1);
      cluster.propose("n1", "a");
      delayed.forEach(cluster::deliver);
      delayed = new ArrayList<>();
      while (!cluster.wires().isEmpty()) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        delayed.addAll(cluster.drop(p -> p.from().equals(id("n1")) && p.to().equals(id("n2"))));
        cluster.deliver();
      }
    }
    assertThat(cluster.node("n2").leads()).isTrue();
  }

  @Test
  void waitsWhileTheStateOfThePreferredVoterLags() {
    cluster.elect("n1").step("n1", new Event.LagReported(id("n2"), true));
    cluster.rounds(35 * ET);
    assertThat(transferCount()).isZero();
    cluster.step("n1", new Event.LagReported(id("n2"), false));
    cluster.roundsUntil(2 * ET, () -> cluster.node("n2").leads());
  }

  @Test
  void requiresUpToDateLogOfPreferredVoter() {
    cluster.partition("n2").elect("n1").propose("n1", "a", "b");
    cluster.stabilize().crash("n1");
    cluster.heal().timeout("n2").stabilize();
    assertThat(cluster.node("n2").leads()).as("it lacks what is committed").isFalse();
    cluster.elect("n3");
  }

  /** Otherwise a cluster would constantly transfer the leadership to a node that cannot take it. */
  @Test
  void waitsBeforeRepeatingFailedTransfer() {
    cluster.elect("n1");
    for (int i = 0; i < 50 * ET; i++) {
      cluster.tick("n1", 1);
      cluster.wires().removeIf(p -> p.message() instanceof Message.TimeoutNow);
      cluster.stabilize();
    }
    assertThat(cluster.node("n1").leads()).isTrue();
    assertThat(transferCount()).isBetween(1L, (long) ET);
    cluster.propose("n1", "a");
    cluster.stabilize();
    assertThat(cluster.raft("n1").commitIndex()).isEqualTo(cluster.raft("n1").last().index());
  }

  /** Each attempt blocks the commands for an election timeout. */
  @Test
  void asksVoterThatCannotLeadLessAndLessOften() {
    cluster.elect("n1");
    int blocked = 0;
    for (int i = 0; i < 400 * ET; i++) {
      cluster.tick("n1", 1);
      cluster.wires().removeIf(p -> p.message() instanceof Message.TimeoutNow);
      cluster.stabilize();
      blocked += cluster.propose("n1", "a") ? 0 : 1;
      cluster.stabilize();
    }
    assertThat(blocked).isBetween(2 * ET, 4 * ET);
  }

  /** For example, its disk hangs whenever it leads. */
  @Test
  void asksVoterThatSoonLosesItsLeadershipLessOften() {
    cluster.elect("n1");
    cluster.roundsUntil(32 * ET, () -> cluster.node("n2").leads());
    loseLeadershipOfN2();
    cluster.rounds(59 * ET);
    assertThat(cluster.node("n1").leads()).isTrue();
    cluster.roundsUntil(3 * ET, () -> cluster.node("n2").leads());
    cluster.rounds(240 * ET);
    loseLeadershipOfN2();
    cluster.roundsUntil(32 * ET, () -> cluster.node("n2").leads());
  }

  private void loseLeadershipOfN2() {
    cluster.transfer("n2", "n1");
    cluster.stabilize();
    assertThat(cluster.node("n1").leads()).isTrue();
  }

  @Test
  void keepsPriorityUntilItIsChanged() {
    Configuration moved = N2_PREFERRED.withVoter("n2=elsewhere:1");
    assertThat(moved.member(id("n2")).priority()).isEqualTo(5);
    assertThat(moved.withPriority("n2", 0).member(id("n2")).priority()).isZero();
    assertThat(Configuration.fromBytes(moved.toBytes())).isEqualTo(moved);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> moved.withPriority("n2", 101))
        .withMessage("priority 101 of node n2 is not 0 to 100");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> moved.withPriority("n9", 1))
        .withMessage("node n9 is not a member");
  }

  @Test
  void changesPriorityByConfigurationChange() {
    cluster.elect("n1");
    cluster.roundsUntil(33 * ET, () -> cluster.node("n2").leads());
    cluster.change("n2", N2_PREFERRED.withPriority("n2", 0).withPriority("n3", 7));
    cluster.roundsUntil(33 * ET, () -> cluster.node("n3").leads());
    assertThat(cluster.raft("n1").configuration().member(id("n3")).priority()).isEqualTo(7);
  }

  /** After a restart of its host, a node leads its share of the clusters again. */
  @Test
  void leadershipReturnsToTheFirstVoterOfOneOfManyClusters() {
    Cluster one = new Cluster(Cluster.SPREADING, Cluster::fixedRandom, null);
    one.form(configuration("n1", "n2", "n3"), "n1", "n2", "n3");
    String first = one.raft("n1").votersInTurn().get(0).id().value();
    String other = first.equals("n1") ? "n2" : "n1";
    one.elect(other).rounds(29 * ET);
    assertThat(one.node(other).leads()).isTrue();
    one.roundsUntil(3 * ET, () -> one.node(first).leads());
    one.rounds(65 * ET);
    assertThat(one.node(first).leads()).isTrue();
    assertThat(one.raft(first).term()).as("no other election").isEqualTo(2);
  }

  /** Otherwise, the commands of all these clusters would wait at the same time. */
  @Test
  void theLeadershipsOfManyClustersReturnOneByOne() {
    Set<Integer> times = new TreeSet<>();
    for (int seed = 0; seed < 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Cluster one = new Cluster(Cluster.SPREADING, id -> random::nextInt, null);
      one.form(configuration("n1", "n2", "n3"), "n1", "n2", "n3");
      String first = one.raft("n1").votersInTurn().get(0).id().value();
      one.elect(first.equals("n1") ? "n2" : "n1");
      int rounds = 0;
      while (!one.node(first).leads()) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        one.rounds(ET);
        rounds++;
      }
      times.add(rounds);
    }
    assertThat(times).as("in election timeouts").hasSizeGreaterThan(10);
    assertThat(times).allMatch(time -> time >= 30 && time <= 62);
  }

  @Test
  void aSingleClusterKeepsItsLeader() {
    for (String leader : List.of("n1", "n2", "n3")) {
      Cluster single = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);
      single.form(configuration("n1", "n2", "n3"), "n1", "n2", "n3");
      single.elect(leader).rounds(35 * ET);
      assertThat(single.node(leader).leads()).isTrue();
    }
  }
}
