package io.balsa.raft.core;

import static io.balsa.raft.core.Cluster.configuration;
import static io.balsa.raft.core.Cluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.model.Configuration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * New voters count only after they have caught up (section 4.2.1); see raft-tests/failure-ids.md.
 */
class CatchUpTest {
  /** A host has too many groups to remember the sizes of more entries. */
  @Test
  void followerInAHostGetsEntriesWhoseSizesTheLeaderHasForgotten() {
    Cluster cluster = new Cluster(Cluster.SPREADING, Cluster::fixedRandom, null);
    cluster.form(Cluster.configuration("n1", "n2", "n3"), "n1", "n2", "n3");
    cluster.elect("n1").propose("n1", Collections.nCopies(5000, "x").toArray(String[]::new));
    assertThat(cluster.raft("n1").log.sizes().knows(100)).isFalse();
    cluster.roundsUntil(ET, () -> cluster.raft("n3").commitIndex() > 5000);
  }

  private static final int ET = Cluster.OPTIONS.electionTicks();
  private static final int HB = Cluster.OPTIONS.heartbeatTicks();
  private static final Configuration THREE = configuration("n1", "n2", "n3");
  private static final Configuration FOUR = configuration("n1", "n2", "n3", "n4");

  private static Cluster cluster(Configuration initial) {
    Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);
    cluster.form(initial, "n1", "n2", "n3", "n4", "n5").elect("n1");
    return cluster.rounds(HB);
  }

  private static long configurations(TestNode node) {
    return node.log().stream().filter(e -> e.type() == EntryType.CONFIGURATION).count();
  }

  private static void assertRefused(Cluster cluster, long id, String reason) {
    Effects.Completed last = cluster.refused().get(cluster.refused().size() - 1);
    assertThat(last.id()).isEqualTo(id);
    assertThat(last.failure()).contains(reason);
  }

  @Test
  void cm11_newVoterDoesNotCountBeforeItHasCaughtUp() {
    Cluster cluster = cluster(THREE);
    cluster.partition("n4");
    cluster.change("n1", FOUR);
    cluster.stabilize();
    cluster.crash("n3"); // of four voters, two would be too few
    cluster.propose("n1", "a");
    cluster.rounds(HB);
    assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();
    assertThat(cluster.raft("n1").commitIndex()).isEqualTo(cluster.raft("n1").last().index());
    cluster.rounds(3 * ET);
    assertThat(cluster.node("n1").leads()).isTrue();
  }

  @Test
  void cm11_learnerThatIsDownIsNotPromoted() {
    Cluster cluster = cluster(configuration(List.of("n1", "n2", "n3"), List.of("n4")));
    cluster.crash("n4"); // with the whole log
    long id = cluster.change("n1", FOUR);
    cluster.rounds(10 * ET - 1);
    assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();
    cluster.rounds(2);
    assertThat(cluster.raft("n1").configuration())
        .isEqualTo(configuration(List.of("n1", "n2", "n3"), List.of("n4")));
    assertRefused(cluster, id, "n4");
    assertThat(cluster.succeeded()).isEmpty();
  }

  @Test
  void cm11_changeFailsWhenCaughtUpVoterDisappears() {
    Cluster cluster = cluster(THREE);
    cluster.crash("n5");
    long id = cluster.change("n1", configuration("n3", "n4", "n5"));
    cluster.rounds(ET);
    assertThat(cluster.raft("n4").commitIndex()).isEqualTo(cluster.raft("n1").commitIndex());
    cluster.crash("n4").rounds(ET + HB).restart("n5").rounds(ET);
    assertThat(cluster.raft("n5").commitIndex()).isEqualTo(cluster.raft("n1").commitIndex());
    assertThat(cluster.raft("n1").configuration().isPrepared())
        .isTrue(); // n3 and n5 are no majority
    cluster.rounds(10 * ET);
    assertRefused(cluster, id, "new voter n4");
  }

  @Test
  void cm11_newVoterWithoutProgressIsNotPromoted() {
    Cluster cluster = cluster(THREE);
    cluster.propose("n1", "a");
    long id = cluster.change("n1", FOUR);
    for (int i = 0; i < 10 * ET + HB; i++) {
      assertThat(cluster.raft("n1").configuration().isJoint()).isFalse();
      cluster.nodes().values().forEach(n -> cluster.step(n, new Event.Tick()));
      for (int waves = 0; waves < 4; waves++) {
        cluster.drop(p -> p.to().equals(id("n4")) && hasEntries(p.message()));
        cluster.deliver();
      }
    }
    assertRefused(cluster, id, "new voter n4");
    assertThat(cluster.raft("n1").configuration()).isEqualTo(THREE);
  }

  @Test
  void cm11_failedDownloadOfAnotherMemberDoesNotAbortTheChange() {
    Cluster cluster = cluster(THREE);
    cluster.partition("n4");
    cluster.change("n1", FOUR);
    cluster.stabilize();
    cluster.step(cluster.node("n1"), new Event.DownloadFailed(id("n3")));
    assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();
  }

  private static boolean hasEntries(Message message) {
    return message instanceof Message.AppendEntries m && !m.entries().isEmpty();
  }

  @Test
  void cm11_newVoterHasLogBeforeItCounts() {
    Cluster cluster = cluster(THREE);
    cluster.partition("n4");
    cluster.change("n1", FOUR);
    for (int i = 0; i < 9; i++) {
      cluster.propose("n1", "c" + i);
      cluster.rounds(1);
    }
    cluster.heal();
    cluster.deliverUntil("n1", c -> tickUntil(cluster, c));
    assertThat(cluster.node("n4").log()).hasSizeGreaterThan(1);
    cluster.rounds(ET);
    assertThat(cluster.raft("n4").configuration()).isEqualTo(FOUR);
  }

  /**
   * One of four voters is down, so the new one is needed for a quorum. Commits wait for its missing
   * entries.
   */
  @Test
  void cm11_newVoterNeedsAnotherRoundAfterLongOne() {
    RaftOptions oneByOne = new RaftOptions(ET, HB, 1, 1, 1, 1 << 16, false, false);
    Cluster cluster = new Cluster(oneByOne, Cluster::fixedRandom, null);
    cluster.form(THREE, "n1", "n2", "n3", "n4").elect("n1").rounds(HB);
    cluster.partition("n4");
    cluster.change("n1", FOUR);
    cluster.stabilize();
    cluster.propose("n1", "a", "b", "c", "d", "e");
    cluster.rounds(ET);
    long committed = cluster.raft("n1").commitIndex();
    cluster.heal();
    for (int i = 0; i < 100 && !cluster.raft("n1").configuration().isJoint(); i++) {
      cluster.tick("n1", 1);
      cluster.deliver();
    }
    assertThat(cluster.raft("n4").last().index()).isGreaterThanOrEqualTo(committed);
    cluster.rounds(ET);
    assertThat(cluster.raft("n4").configuration()).isEqualTo(FOUR);
  }

  /** The new voter gets an entry every other tick, and entries are written slightly faster. */
  @Test
  void cm11_changeFailsWhenNewVoterNeverCatchesUp() {
    Cluster cluster =
        new Cluster(
            new RaftOptions(ET, HB, 1, 1, 1, 1 << 16, false, false), Cluster::fixedRandom, null);
    cluster.form(configuration("n1"), "n1", "n2").elect("n1").rounds(HB);
    cluster.propose("n1", "a", "b", "c", "d", "e", "f", "g", "h");
    long id = cluster.change("n1", configuration("n1", "n2"));
    for (int i = 0; i < 100 * ET && cluster.refused().isEmpty(); i++) {
      assertThat(cluster.raft("n1").configuration().isJoint()).isFalse();
      if (i % 2 == 0 || i % 8 == 1) {
        cluster.propose("n1", "x");
      }
      cluster.nodes().values().forEach(n -> cluster.step(n, new Event.Tick()));
      cluster.deliver();
    }
    assertRefused(cluster, id, "10 rounds");
  }

  private static boolean tickUntil(Cluster cluster, Configuration c) {
    cluster.tick("n1", 1);
    return c.isJoint();
  }

  @Test
  void cm12_changeHappensAtMostOnceWhereverLeaderFails() {
    for (int waves = 0; waves < 16; waves++) {
      Cluster cluster = cluster(THREE);
      cluster.change("n1", configuration("n1", "n2", "n4"));
      for (int i = 0; i < waves; i++) {
        cluster.deliver();
      }
      cluster.crash("n1");
      cluster.roundsUntil(20 * ET, () -> cluster.leader() != null);
      cluster.rounds(3 * ET).restart("n1").rounds(3 * ET);
      TestNode leader = cluster.leader();
      boolean made = leader.raft().configuration().equals(configuration("n1", "n2", "n4"));
      assertThat(made || leader.raft().configuration().equals(THREE)).isTrue();
      assertThat(configurations(leader)).as("after %s waves", waves).isEqualTo(made ? 3 : 0);
      assertThat(waves == 0 || made).isTrue();
    }
  }

  @Test
  void cm12_eachStepWaitsForPreviousCommit() {
    for (Configuration target : List.of(FOUR, configuration("n1", "n2"))) {
      Cluster cluster = cluster(THREE);
      cluster.propose("n1", "a");
      long before = cluster.raft("n1").last().index();
      cluster.deliver();
      cluster.change("n1", target);
      Configuration firstStep = cluster.raft("n1").configuration();
      cluster.drop(p -> p.from().equals(id("n1")));
      cluster.deliver(); // the acknowledgements of the command
      assertThat(cluster.raft("n1").commitIndex()).isEqualTo(before);
      assertThat(cluster.raft("n1").configuration()).isEqualTo(firstStep);
    }
  }

  @Test
  void cm12_changeOfDeposedLeaderIsUndecided() {
    Cluster cluster = cluster(THREE);
    cluster.partition("n1");
    long id = cluster.change("n1", FOUR);
    cluster.rounds(3 * ET);
    assertThat(cluster.undecided()).containsExactly(id);
    assertThat(cluster.succeeded()).isEmpty();
    assertThat(cluster.refused()).isEmpty();
  }

  @Test
  void cm12_nextLeaderAbortsToo() {
    Cluster cluster = cluster(THREE);
    cluster.partition("n4");
    cluster.change("n1", FOUR);
    cluster.stabilize();
    cluster.crash("n1");
    cluster.roundsUntil(5 * ET, () -> cluster.leader() != null);
    cluster.rounds(12 * ET);
    assertThat(cluster.leader().raft().configuration()).isEqualTo(THREE);
    assertThat(configurations(cluster.leader())).isEqualTo(2);
    assertThat(cluster.refused()).isEmpty(); // no request is pending
  }

  @Test
  void cm19_refusesChangeWithoutQuorum() {
    Cluster cluster = cluster(THREE);
    cluster.crash("n3").rounds(ET + HB);
    long id = cluster.change("n1", configuration("n1", "n3"));
    assertRefused(cluster, id, "[n3]");
    assertThat(cluster.raft("n1").configuration()).isEqualTo(THREE);
    cluster.change("n1", configuration("n1", "n2"));
    cluster.rounds(HB);
    assertThat(cluster.raft("n1").configuration()).isEqualTo(configuration("n1", "n2"));
  }

  @Test
  void cm19_changeWaitsForQuorumOfNewVoters() {
    for (boolean comesBack : List.of(true, false)) {
      Cluster cluster = cluster(THREE);
      long id = cluster.change("n1", configuration("n3", "n4"));
      cluster
          .crash("n3")
          .partition("n4")
          .rounds(ET + HB); // n3 was active at the time of the request
      cluster.heal().rounds(ET);
      assertThat(cluster.raft("n4").commitIndex()).isEqualTo(cluster.raft("n1").commitIndex());
      assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();
      if (comesBack) {
        cluster.restart("n3").rounds(ET);
        assertThat(cluster.raft("n4").configuration()).isEqualTo(configuration("n3", "n4"));
      } else {
        cluster.rounds(8 * ET);
        assertThat(cluster.raft("n1").configuration()).isEqualTo(THREE);
        assertRefused(cluster, id, "no quorum of the new configuration");
      }
    }
  }

  @Test
  void cm21_refusesChangeOfOutdatedConfiguration() {
    Cluster cluster = cluster(THREE);
    long first = cluster.change("n1", 0, configuration("n1", "n2"));
    cluster.stabilize();
    long second = cluster.change("n1", 0, configuration("n1", "n3"));
    assertRefused(cluster, second, "index 3");
    assertThat(cluster.raft("n1").configurationIndex()).isEqualTo(3);
    long third = cluster.change("n1", 3, configuration("n1", "n2"));
    assertThat(cluster.succeeded()).containsExactly(first, third);
    assertThat(cluster.raft("n1").configuration()).isEqualTo(configuration("n1", "n2"));
    long prepared = cluster.change("n1", Configurations.prepared(THREE, FOUR));
    assertRefused(cluster, prepared, "prepared");
  }

  @Test
  void cm07_removedNodeStaysRemoved() {
    Cluster cluster = cluster(THREE);
    cluster.change("n1", configuration("n1", "n2"));
    cluster.rounds(ET);
    for (String name : List.of("n1", "n2", "n3")) {
      cluster.crash(name).restart(name);
    }
    cluster.rounds(4 * ET);
    for (String name : List.of("n1", "n2", "n3")) {
      assertThat(cluster.raft(name).configuration()).isEqualTo(configuration("n1", "n2"));
    }
    assertThat(cluster.leader().raft().configuration()).isEqualTo(configuration("n1", "n2"));
  }

  @Test
  void cm09_removedNodeIsInformedAndNeverCampaigns() {
    for (boolean deposed : List.of(false, true)) {
      Cluster cluster = cluster(THREE);
      cluster.change("n1", configuration("n1", "n2"));
      cluster.deliverUntil("n3", configuration("n1", "n2")::equals);
      if (deposed) { // the next leader informs the members that may not know
        cluster.drop(p -> true);
        cluster.crash("n1").restart("n1").timeout("n2").stabilize();
      }
      cluster.rounds(3 * ET);
      assertThat(cluster.raft("n3").commitIndex())
          .isGreaterThanOrEqualTo(cluster.raft("n3").configurationIndex());
      int before = cluster.sent().size();
      cluster.rounds(10 * ET);
      assertThat(cluster.sent().subList(before, cluster.sent().size()))
          .noneMatch(p -> p.from().equals(id("n3")) || p.to().equals(id("n3")));
    }
  }

  @Test
  void cm07_removedNodeCanBeAddedAgainAtOnce() {
    Cluster cluster = cluster(THREE);
    cluster.partition("n3");
    cluster.change("n1", configuration("n1", "n2"));
    cluster.stabilize();
    cluster.change("n1", THREE);
    cluster.heal().rounds(2 * ET);
    assertThat(cluster.raft("n3").configuration()).isEqualTo(THREE);
    assertThat(cluster.node("n3").log()).isEqualTo(cluster.node("n1").log());
  }

  @Test
  void rp09_leaderStopsWaitingForRemovedNodeThatIsDown() {
    Cluster cluster = cluster(THREE);
    cluster.crash("n3");
    cluster.change("n1", configuration("n1", "n2"));
    cluster.rounds(4 * ET);
    int before = cluster.sent().size();
    cluster.rounds(ET);
    assertThat(cluster.sent().subList(before, cluster.sent().size()))
        .noneMatch(p -> p.to().equals(id("n3")));
  }
}
