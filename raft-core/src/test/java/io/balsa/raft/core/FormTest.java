package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A cluster is bootstrapped once, regardless of the information that its members have about each
 * other.
 */
class FormTest {
  private final Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);

  private static Configuration first(int incarnationOfN2) {
    List<Member> members = new ArrayList<>();
    for (String name : List.of("n1", "n2", "n3")) {
      int number = name.equals("n2") ? incarnationOfN2 : 1;
      members.add(Cluster.member(name).withIncarnation(Cluster.incarnation(name, number)));
    }
    return Configuration.of(members);
  }

  private void form(String name, Configuration configuration) {
    cluster.step(name, new Event.Bootstrap(configuration));
  }

  private void start() {
    cluster.form(Configuration.NONE, "n1", "n2", "n3");
  }

  @Test
  void membersHaveSameFirstEntryAndElectLeader() {
    start();
    List.of("n1", "n2", "n3").forEach(n -> form(n, first(1)));
    cluster.elect("n1");
    assertThat(cluster.raft("n1").term()).isEqualTo(2);
    assertThat(cluster.raft("n3").configuration()).isEqualTo(first(1));
  }

  /** The first leader needs all votes, so two concurrent candidates would block each other. */
  @Test
  void firstVoterCampaignsFirst() {
    for (int seed = 0; seed < 100; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Cluster fresh = new Cluster(Cluster.OPTIONS, id -> random::nextInt, null);
      fresh.form(Configuration.NONE, "n1", "n2", "n3").rounds(random.nextInt(20));
      List.of("n3", "n2", "n1").forEach(n -> fresh.step(n, new Event.Bootstrap(first(1))));
      fresh.roundsUntil(Cluster.OPTIONS.electionTicks() / 2, () -> fresh.node("n1").leads());
      assertThat(fresh.raft("n1").term()).as("the first term with votes").isEqualTo(2);
    }
  }

  /** A node that waited for the first voter keeps normal timeouts once there is a leader. */
  @Test
  void memberThatGetsFirstEntryFromLeaderFollowsIt() {
    start();
    List.of("n2", "n3").forEach(n -> form(n, first(1)));
    cluster.elect("n2");
    cluster.roundsUntil(100, () -> cluster.raft("n1").commitIndex() == 2);
    cluster.rounds(5 * Cluster.OPTIONS.electionTicks());
    assertThat(cluster.sent())
        .noneMatch(
            p -> p.from().equals(Cluster.id("n1")) && p.message() instanceof Message.PreVote);
  }

  /**
   * A node's knowledge of a peer may be outdated: the peer may have bootstrapped with a node that
   * is gone.
   */
  @Test
  void cm17_firstLeaderNeedsAllVotes() {
    start();
    form("n1", first(1));
    form("n2", first(1));
    cluster.partition("n3");
    cluster.timeout("n1").stabilize();
    assertThat(cluster.node("n1").leads()).isFalse();
    assertThat(cluster.raft("n1").term()).isEqualTo(1);
    cluster.heal();
    cluster.roundsUntil(100, () -> cluster.leader() != null);
    cluster.partition("n3");
    cluster.roundsUntil(100, () -> cluster.leader().raft().commitIndex() == 2);
  }

  /** The term may reach the disk without the entry of the same save. */
  @Test
  void cm17_bootstrapSucceedsAfterCrash() {
    start();
    cluster.restore("n1", 1, 0);
    assertThat(cluster.raft("n1").last()).isEqualTo(LogPosition.ZERO);
    List.of("n1", "n2", "n3").forEach(n -> form(n, first(1)));
    cluster.elect("n1");
  }

  @Test
  void cm17_nodeThatHasVotedDoesNotBootstrap() {
    start();
    Message vote = new Message.RequestVote(2, new LogPosition(1, 1), false);
    cluster.step("n3", new Event.Received(Cluster.id("n1"), vote));
    assertThat(cluster.raft("n3").votedFor()).isEqualTo(Cluster.id("n1"));
    cluster.crash("n3").restart("n3");
    form("n3", first(2));
    assertThat(cluster.raft("n3").last()).isEqualTo(LogPosition.ZERO);
  }

  @Test
  void cm17_repeatsBootstrapAfterPartialSave() {
    cluster.form(Configuration.NONE, "n1").restore("n1", 1, 0);
    form("n1", Cluster.configuration("n1"));
    cluster.elect("n1");
    assertThat(cluster.raft("n1").commitIndex()).isEqualTo(2);
  }
}
