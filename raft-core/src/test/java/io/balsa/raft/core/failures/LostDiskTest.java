package io.balsa.raft.core.failures;

import static io.balsa.raft.core.Cluster.configuration;
import static io.balsa.raft.core.Cluster.id;
import static io.balsa.raft.core.Cluster.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Cluster;
import io.balsa.raft.core.Decision;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A node that lost its disk has also lost its promises and counts as a new node; see
 * raft-tests/failure-ids.md.
 */
class LostDiskTest {
  private static final int ET = Cluster.OPTIONS.electionTicks();
  private static final int HB = Cluster.OPTIONS.heartbeatTicks();
  private static final Configuration ELSEWHERE = configuration("n9");

  /** All incarnations are in the configuration; n1 leads. */
  private static Cluster cluster(String... names) {
    Cluster cluster = Cluster.ofFixedTimeouts(names).elect("n1").rounds(HB);
    cluster.add("n8", ELSEWHERE);
    for (String name : names) {
      cluster.meet("n1", name, 1);
    }
    cluster.change("n1", configuration(List.of(names), List.of("n8")));
    return cluster.rounds(ET);
  }

  private static int number(Cluster cluster, String name) {
    Member member = cluster.leader().raft().configuration().member(id(name));
    return (int) member.incarnation().getLeastSignificantBits();
  }

  private static boolean isVoter(Cluster cluster, String name) {
    Configuration c = cluster.leader().raft().configuration();
    return c.isSimple() && c.isVoter(id(name));
  }

  @Test
  void cm15_voterWithLostDiskRejoinsAsLearnerThenVoter() {
    Cluster cluster = cluster("n1", "n2", "n3");
    assertThat(number(cluster, "n3")).isEqualTo(1);
    cluster.propose("n1", "a");
    cluster.stabilize();
    cluster.crash("n3").wipe("n3", ELSEWHERE).meet("n1", "n3", 2);
    Configuration joint = cluster.raft("n1").configuration();
    assertThat(joint.isJoint()).isTrue();
    assertThat(joint.isVoter(id("n3"))).isFalse();
    cluster.rounds(ET);
    assertThat(isVoter(cluster, "n3")).isTrue();
    assertThat(number(cluster, "n3")).isEqualTo(2);
    assertThat(cluster.node("n3").log()).isEqualTo(cluster.node("n1").log());
  }

  @Test
  void cm15_promotionWaitsForTheIncarnationOfTheLearner() {
    Cluster cluster = cluster("n1", "n2", "n3");
    long change = cluster.change("n1", configuration("n1", "n2", "n3", "n8"));
    cluster.rounds(3 * ET);
    assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();

    cluster.meet("n1", "n8", 1);
    cluster.rounds(ET);
    assertThat(cluster.succeeded()).contains(change);
    assertThat(number(cluster, "n8")).isEqualTo(1);
  }

  @Test
  void cm15_promotionWithoutAnIncarnationIsAbortedAlthoughTheLearnerKeepsUp() {
    Cluster cluster = cluster("n1", "n2", "n3");
    Configuration before = cluster.raft("n1").configuration();
    long change = cluster.change("n1", configuration("n1", "n2", "n3", "n8"));
    for (int i = 0; i < 11; i++) {
      cluster.propose("n1", "a");
      cluster.rounds(ET);
    }
    assertThat(cluster.refused()).singleElement().matches(failed -> failed.id() == change);
    assertThat(cluster.raft("n1").configuration()).isEqualTo(before);
  }

  @Test
  void cm15_rejoiningNodeDoesNotCount() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.crash("n3").wipe("n3", ELSEWHERE).meet("n1", "n3", 2);
    cluster.partition("n1", "n3");
    long committed = cluster.raft("n1").commitIndex();
    cluster.propose("n1", "a");
    cluster.read("n1");
    cluster.tick("n1", HB);
    cluster.stabilize();
    assertThat(cluster.raft("n3").last()).isEqualTo(cluster.raft("n1").last());
    assertThat(cluster.raft("n1").commitIndex()).isEqualTo(committed);
    assertThat(cluster.readable()).isEmpty();
  }

  @Test
  void cm15_ignoresAcknowledgementsOfFormerNode() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.propose("n1", "a");
    List<Cluster.Packet> late = cluster.wires().stream().toList();
    cluster.stabilize();
    long round =
        cluster.sent().stream()
            .filter(p -> p.message() instanceof Message.AppendEntries)
            .mapToLong(p -> ((Message.AppendEntries) p.message()).round())
            .max()
            .orElseThrow();
    assertThat(late).isNotEmpty();
    cluster.crash("n3").wipe("n3", ELSEWHERE).meet("n1", "n3", 2);
    long last = cluster.raft("n1").last().index();
    cluster.step(
        "n1", new Event.Received(id("n3"), new Message.AppendEntriesAccepted(1, round, last)));
    cluster.rounds(2 * ET); // otherwise n1 would permanently assume that n3 has all entries
    assertThat(isVoter(cluster, "n3")).isTrue();
    assertThat(cluster.node("n3").log()).isEqualTo(cluster.node("n1").log());
  }

  @Test
  void cm15_nextLeaderPromotesRejoiningNode() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4", "n5");
    cluster.crash("n5").wipe("n5", ELSEWHERE).meet("n1", "n5", 2);
    cluster.partition("n5");
    cluster.stabilize();
    assertThat(cluster.raft("n2").configuration().isRejoining(id("n5"))).isTrue();
    cluster.rounds(3 * ET);
    assertThat(cluster.raft("n1").configuration().isRejoining(id("n5"))).isTrue();
    cluster.crash("n1").heal();
    cluster.roundsUntil(5 * ET, () -> cluster.leader() != null);
    cluster.rounds(2 * ET);
    assertThat(isVoter(cluster, "n5")).isTrue();
  }

  @Test
  void cm15_nextLeaderReadmitsMemberToo() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4", "n5");
    cluster.crash("n5").wipe("n5", ELSEWHERE).crash("n1");
    cluster.meet("n2", "n5", 2); // as a follower
    cluster.roundsUntil(5 * ET, () -> cluster.leader() != null);
    cluster.rounds(2 * ET);
    assertThat(cluster.node("n2").leads()).isTrue();
    assertThat(isVoter(cluster, "n5")).isTrue();
    assertThat(number(cluster, "n5")).isEqualTo(2);
  }

  @Test
  void cm15_latestIncarnationCounts() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.meet("n2", "n3", 7);
    cluster.meet("n2", "n3", 1);
    cluster.transfer("n1", "n2");
    cluster.rounds(2 * ET);
    assertThat(cluster.node("n2").leads()).isTrue();
    assertThat(number(cluster, "n3")).isEqualTo(1);
  }

  /**
   * The new leader lost its disk and was readmitted. The follower learns that only from this
   * leader.
   */
  @Test
  void cm15_followsLeaderWithUnknownIncarnation() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.meet("n2", "n1", 2);
    cluster.propose("n1", "a");
    cluster.stabilize();
    assertThat(cluster.node("n2").log()).isEqualTo(cluster.node("n1").log());
  }

  @Test
  void cm15_readmissionWaitsForPendingChange() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.add("n4", ELSEWHERE);
    cluster.partition("n4");
    cluster.change("n1", configuration(List.of("n1", "n2", "n3", "n4"), List.of("n8")));
    cluster.rounds(HB);
    assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();
    cluster.crash("n3").wipe("n3", ELSEWHERE).partition("n3").meet("n1", "n3", 2);
    cluster.rounds(HB);
    assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();
    assertThat(cluster.raft("n1").configuration().isVoter(id("n3"))).isTrue();
    cluster.rounds(10 * ET).heal().rounds(2 * ET);
    assertThat(isVoter(cluster, "n3")).isTrue();
    assertThat(number(cluster, "n3")).isEqualTo(2);
  }

  @Test
  void cm15_startsNoReadmissionWithoutQuorum() {
    Cluster cluster = cluster("n1", "n2");
    cluster.crash("n2").wipe("n2", ELSEWHERE).partition("n2");
    long last = cluster.raft("n1").last().index();
    Effects effects = cluster.step("n1", new Event.PeerIdentified(id("n2"), incarnation("n2", 2)));
    assertThat(effects.notable()).hasSize(1).allMatch(d -> d instanceof Decision.Noted);
    assertThat(cluster.raft("n1").last().index()).isEqualTo(last);
  }

  @Test
  void cm15_learnerWithLostDiskStaysLearner() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.meet("n1", "n8", 1);
    cluster.change("n1", configuration("n1", "n2", "n3").withLearner("n8=n8:7001"));
    cluster.rounds(ET);
    cluster.crash("n8").wipe("n8", ELSEWHERE).meet("n1", "n8", 2);
    cluster.rounds(2 * ET);
    assertThat(number(cluster, "n8")).isEqualTo(2);
    assertThat(isVoter(cluster, "n8")).isFalse();
    assertThat(cluster.raft("n1").configuration().isRejoining(id("n8"))).isFalse();
    assertThat(cluster.node("n8").log()).isEqualTo(cluster.node("n1").log());
  }

  /** n8 was added before n1 had ever connected to it, so its incarnation is unknown. */
  private static Cluster withUnknownLearner() {
    Cluster cluster = cluster("n1", "n2", "n3");
    assertThat(cluster.raft("n1").configuration().member(id("n8")).incarnation()).isNull();
    cluster.meet("n1", "n8", 1);
    cluster.propose("n1", "a");
    cluster.rounds(ET);
    assertThat(cluster.node("n8").log()).isEqualTo(cluster.node("n1").log());
    return cluster;
  }

  private static Cluster replaceUnknownLearner(Cluster cluster) {
    cluster.crash("n8").step("n1", new Event.Disconnected(id("n8")));
    return cluster.wipe("n8", ELSEWHERE);
  }

  @Test
  void cm15_learnerOfUnknownIncarnationGetsEntriesAgain() {
    Cluster cluster = replaceUnknownLearner(withUnknownLearner());
    cluster.meet("n1", "n8", 2);
    cluster.rounds(2 * ET); // there are no proposals meanwhile
    assertThat(cluster.node("n8").log()).isEqualTo(cluster.node("n1").log());
    cluster.propose("n1", "b");
    cluster.stabilize();
    assertThat(cluster.node("n8").log()).isEqualTo(cluster.node("n1").log());
  }

  /** The former node is still connected when the new one connects, and is rejected. */
  @Test
  void cm15_newLearnerGetsEntriesDespiteLateResponseOfFormerOne() {
    Cluster cluster = withUnknownLearner();
    cluster.meet("n1", "n8", 2);
    cluster.propose("n1", "b");
    cluster.rounds(2 * ET);
    replaceUnknownLearner(cluster).meet("n1", "n8", 2);
    cluster.rounds(2 * ET);
    assertThat(cluster.node("n8").log()).isEqualTo(cluster.node("n1").log());
  }

  @Test
  void cm15_ignoresLateAcknowledgementsOfUnknownIncarnation() {
    Cluster cluster = withUnknownLearner();
    long round = cluster.raft("n1").round();
    long last = cluster.raft("n1").last().index();
    replaceUnknownLearner(cluster).meet("n1", "n8", 2);
    cluster.step(
        "n1", new Event.Received(id("n8"), new Message.AppendEntriesAccepted(1, round, last)));
    cluster.rounds(2 * ET); // otherwise n1 would permanently assume that n8 has all entries
    assertThat(cluster.node("n8").log()).isEqualTo(cluster.node("n1").log());
  }

  /** The former node's responses count until the new incarnation is in the configuration. */
  @Test
  void cm15_newVoterIsProbedAgainWhenIncarnationIsKnown() {
    Cluster cluster = withUnknownLearner();
    cluster.meet("n1", "n8", 2);
    cluster.propose("n1", "b");
    cluster.rounds(ET);
    cluster.change("n1", configuration("n1", "n2", "n3", "n8"));
    for (int i = 0; i < 20 && !cluster.raft("n1").configuration().isJoint(); i++) {
      cluster.deliver();
    }
    assertThat(number(cluster, "n8")).isEqualTo(2);
    replaceUnknownLearner(cluster).meet("n1", "n8", 2);
    cluster.rounds(2 * ET);
    assertThat(isVoter(cluster, "n8")).isTrue();
    assertThat(cluster.node("n8").log()).isEqualTo(cluster.node("n1").log());
  }

  /** The former node is gone before it has caught up, so only the new one can become a voter. */
  @Test
  void cm15_incarnationOfNewVoterIsFixedAfterCatchUp() {
    Cluster cluster = withUnknownLearner();
    cluster.change("n1", configuration("n1", "n2", "n3", "n8"));
    assertThat(cluster.raft("n1").configuration().isPrepared()).isTrue();
    replaceUnknownLearner(cluster).meet("n1", "n8", 2);
    cluster.rounds(2 * ET);
    assertThat(isVoter(cluster, "n8")).isTrue();
    assertThat(number(cluster, "n8")).isEqualTo(2);
  }

  /** A change adds n4 when the leader knows only the former node with that id. */
  @Test
  void cm14_removedNodeIsAddedAgainWithEmptyDisk() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4");
    cluster.change("n1", cluster.raft("n1").configuration().without("n4"));
    cluster.rounds(5 * ET);
    cluster.crash("n4").wipe("n4", ELSEWHERE);
    cluster.change("n1", cluster.raft("n1").configuration().withVoter("n4=n4:7000"));
    cluster.meet("n1", "n4", 2);
    cluster.rounds(2 * ET);
    assertThat(isVoter(cluster, "n4")).isTrue();
    assertThat(number(cluster, "n4")).isEqualTo(2);
    assertThat(cluster.node("n4").log()).isEqualTo(cluster.node("n1").log());
  }

  @Test
  void cm14_ignoresAcknowledgementsFromBeforeRemoval() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4");
    long round = cluster.raft("n1").round();
    long last = cluster.raft("n1").last().index();
    cluster.change("n1", cluster.raft("n1").configuration().without("n4"));
    cluster.rounds(5 * ET);
    cluster.crash("n4").wipe("n4", ELSEWHERE);
    cluster.change("n1", cluster.raft("n1").configuration().withVoter("n4=n4:7000"));
    cluster.meet("n1", "n4", 2);
    cluster.step(
        "n1", new Event.Received(id("n4"), new Message.AppendEntriesAccepted(1, round, last)));
    cluster.rounds(2 * ET); // otherwise n1 would permanently assume that n4 has all entries
    assertThat(cluster.node("n4").log()).isEqualTo(cluster.node("n1").log());
  }

  /** n2 becomes the leader and has not connected to n5 since n1 readmitted it. */
  @Test
  void cm15_readmittedVoterStaysVoterUnderNextLeader() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4", "n5");
    cluster.meet("n2", "n5", 1);
    cluster.cut("n2", "n5").step("n2", new Event.Disconnected(id("n5")));
    cluster.crash("n5").wipe("n5", ELSEWHERE).meet("n1", "n5", 2);
    cluster.rounds(3 * ET);
    assertThat(isVoter(cluster, "n5")).isTrue();
    cluster.transfer("n1", "n2");
    cluster.rounds(2 * ET);
    assertThat(cluster.node("n2").leads()).isTrue();
    assertThat(isVoter(cluster, "n5")).isTrue();
    assertThat(number(cluster, "n5")).isEqualTo(2);
  }

  /**
   * n2 cannot reach n5 and knows neither incarnation. It becomes the leader later, and another node
   * fails.
   */
  @Test
  void cm15_outdatedIncarnationCausesNoDemotion() {
    Cluster cluster = cluster("n1", "n2", "n3", "n4", "n5");
    cluster.meet("n2", "n5", 1);
    cluster.cut("n2", "n5").step("n2", new Event.Disconnected(id("n5")));
    cluster.change("n1", cluster.raft("n1").configuration().without("n5"));
    cluster.rounds(5 * ET);
    cluster.crash("n5").wipe("n5", ELSEWHERE);
    cluster.change("n1", cluster.raft("n1").configuration().withVoter("n5=n5:7000"));
    cluster.meet("n1", "n5", 2);
    cluster.rounds(3 * ET);
    assertThat(isVoter(cluster, "n5")).isTrue();
    cluster.transfer("n1", "n2");
    cluster.rounds(2 * ET);
    assertThat(cluster.node("n2").leads()).isTrue();
    assertThat(isVoter(cluster, "n5")).isTrue();
    assertThat(number(cluster, "n5")).isEqualTo(2);
  }

  /** Otherwise, a voter could return with an empty disk, and count at once. */
  @Test
  void cm14_changeKeepsIncarnationsThatTheLeaderHasNotMet() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.transfer("n1", "n2");
    long change = cluster.rounds(2 * ET).change("n2", configuration("n1", "n2", "n3"));
    assertThat(cluster.rounds(ET).succeeded()).contains(change);
    assertThat(number(cluster, "n3")).isEqualTo(1);
  }

  @Test
  void cm14_fixesIncarnationsOfNewVoters() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.add("n4", ELSEWHERE);
    cluster.change("n1", configuration(List.of("n1", "n2", "n3", "n4"), List.of("n8")));
    cluster.deliver();
    cluster.meet("n1", "n4", 5);
    cluster.rounds(ET);
    assertThat(isVoter(cluster, "n4")).isTrue();
    assertThat(number(cluster, "n4")).isEqualTo(5);
    assertThat(number(cluster, "n2")).isEqualTo(1); // the request did not name its incarnation
  }

  @Test
  void st25_restartedNodeHasWhatItAcknowledged() {
    Cluster cluster = cluster("n1", "n2", "n3");
    cluster.propose("n1", "a");
    long term = cluster.raft("n1").term();
    cluster.stabilize().transfer("n1", "n2");
    cluster.rounds(2 * ET).crash("n3").restart("n3").meet("n1", "n3", 1);
    long reminders = cluster.sent().size();
    cluster.rounds(ET);
    assertThat(cluster.sent().stream().skip(reminders).map(p -> p.message()))
        .filteredOn(message -> message instanceof Message.EarlierAcknowledgement)
        .isNotEmpty()
        .as("n3 may not know the term in which n1 is a follower")
        .allMatch(message -> message.term() == term);
    assertThat(cluster.raft("n3").role()).isEqualTo(Role.FOLLOWER);
  }

  /** A single message could be lost, or arrive before the node has opened its log. */
  @Test
  void st25_leaderRepeatsAcknowledgementOfItsOwnTerm() {
    Cluster cluster = cluster("n1", "n2", "n3");
    Raft leader = cluster.raft("n1");
    Message reminder = new Message.EarlierAcknowledgement(leader.term(), leader.lastIndex());
    cluster.crash("n3").restart("n3").meet("n1", "n3", 1);
    assertThat(cluster.rounds(ET).sent())
        .filteredOn(p -> p.to().equals(id("n3")) && p.message().equals(reminder))
        .hasSizeGreaterThan(1);
  }

  @Test
  void st25_stopsWithoutAcknowledgedEntries() {
    assertThat(failureAfter(2, 3)).isNull();
    assertThat(failureAfter(1, 9)).as("a later leader may have replaced them").isNull();
    assertThat(failureAfter(2, 4)).contains("old copy", "index 4 in term 2");
    assertThat(failureAfter(3, 1)).contains("old copy");
  }

  /** The failure of a node in term 2 with three entries, after it is told of an acknowledgement. */
  private static String failureAfter(long term, long index) {
    Cluster cluster = Cluster.ofFixedTimeouts("n1", "n2", "n3").restore("n1", 2, 1, 1, 2, 2);
    Raft raft = cluster.raft("n1");
    raft.step(new Event.Received(id("n2"), new Message.EarlierAcknowledgement(term, index)));
    return raft.takeEffects().failure();
  }
}
