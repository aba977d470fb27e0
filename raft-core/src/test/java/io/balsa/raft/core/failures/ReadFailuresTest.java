package io.balsa.raft.core.failures;

import static io.balsa.raft.core.Cluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Cluster;
import io.balsa.raft.core.Cluster.Packet;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.RandomSource;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Failures of linearizable reads in real systems; see raft-tests/failure-ids.md for the ids. */
class ReadFailuresTest {
  private static final int ET = Cluster.OPTIONS.electionTicks();
  private static final int HB = Cluster.OPTIONS.heartbeatTicks();

  private static Cluster led() {
    return Cluster.ofFixedTimeouts("n1", "n2", "n3").elect("n1").rounds(HB);
  }

  @Test
  void rd01_readWaitsForFirstCommitOfTerm() {
    Cluster cluster = led().loseAnnouncements();
    cluster.propose("n1", "a");
    cluster.stabilize(); // committed, but n2 does not know it
    cluster.crash("n1").forgetLeader("n3").timeout("n2");
    for (int waves = 0; waves < 4; waves++) {
      cluster.deliver();
    }
    cluster.drop(p -> true); // the no-op
    assertThat(cluster.node("n2").leads()).isTrue();
    assertThat(cluster.raft("n2").commitIndex()).isEqualTo(1);
    long read = cluster.read("n2");
    hearHeartbeats(cluster);
    assertThat(cluster.readable()).isEmpty();
    cluster.rounds(3 * HB);
    assertThat(cluster.readable()).containsExactly(new Effects.Readable(read, 3, false));
  }

  /** The quorum confirms the leader, but does not get its entries. */
  private static void hearHeartbeats(Cluster cluster) {
    for (int i = 0; i < HB; i++) {
      cluster.tick("n2", 1);
      cluster.drop(p -> p.message() instanceof Message.AppendEntries a && !a.entries().isEmpty());
      cluster.deliver();
      cluster.deliver();
      cluster.drop(p -> p.message() instanceof Message.AppendEntries a && !a.entries().isEmpty());
    }
  }

  @Test
  void rd02_delayedAcknowledgementDoesNotConfirmLaterRead() {
    Cluster cluster = led();
    cluster.read("n1");
    List<Packet> firstRound = cluster.drop(p -> true);
    firstRound.stream().filter(p -> p.to().equals(id("n2"))).forEach(cluster::deliver);
    List<Packet> firstAcks = cluster.drop(p -> true); // late
    cluster.tick("n1", HB);
    cluster.stabilize(); // a later round confirms the first read
    assertThat(cluster.readable()).hasSize(1);

    cluster.partition("n1");
    cluster.read("n1");
    for (int i = 0; i < 3; i++) {
      firstAcks.forEach(cluster::deliver);
    }
    firstRound.forEach(cluster::deliver);
    cluster.stabilize();
    assertThat(cluster.readable()).hasSize(1);
  }

  /**
   * The rounds of each process start at a random number, so those of an earlier process may be
   * higher. A node that rejects them responds in the current term.
   */
  @Test
  void rd02_rejectionOfEarlierProcessDoesNotConfirmRead() {
    Cluster cluster = led();
    cluster.rounds(ET).tick("n1", HB);
    List<Packet> late = cluster.drop(p -> true);
    assertThat(late).hasSize(2);
    cluster.crash("n1").restart("n1").forgetLeader("n2", "n3").elect("n1");
    assertThat(cluster.raft("n1").term()).isGreaterThan(late.get(0).message().term());
    assertThat(cluster.raft("n1").round()).isLessThan(roundOf(late.get(0)));

    cluster.read("n1");
    cluster.drop(p -> true); // the request does not reach the leader
    late.forEach(cluster::deliver);
    late.forEach(p -> cluster.deliver(new Packet(p.from(), p.to(), installing(p))));
    cluster.stabilize();
    assertThat(cluster.sent())
        .extracting(Packet::message)
        .contains(
            new Message.AppendEntriesRejected(cluster.raft("n1").term(), 0, 1, LogPosition.ZERO))
        .contains(new Message.AppendEntriesAccepted(cluster.raft("n1").term(), 0, 0));
    assertThat(cluster.readable()).isEmpty();
  }

  @Test
  void rd02_responseToEarlierTermDoesNotConfirmRead() {
    Cluster cluster = led();
    cluster.propose("n1", "a");
    cluster.read("n1");
    cluster.drop(p -> true);
    long term = cluster.raft("n1").term();
    for (long round : new long[] {0, cluster.raft("n1").round() + 1, Long.MAX_VALUE}) {
      Message rejected = new Message.AppendEntriesRejected(term, round, 2, LogPosition.ZERO);
      cluster.step("n1", new Event.Received(id("n2"), rejected));
      Message accepted = new Message.AppendEntriesAccepted(term, round, 2);
      cluster.step("n1", new Event.Received(id("n2"), accepted));
    }
    assertThat(cluster.readable()).isEmpty();
    assertThat(cluster.raft("n1").commitIndex()).isEqualTo(1);
    assertThat(cluster.wires()).isEmpty();
  }

  private static long roundOf(Packet heartbeat) {
    return ((Message.AppendEntries) heartbeat.message()).round();
  }

  private static Message installing(Packet heartbeat) {
    Configuration members = Cluster.configuration("n1", "n2", "n3");
    SnapshotMetadata snapshot =
        new SnapshotMetadata(new UUID(7, 7), new LogPosition(1, 1), 0, members, 10);
    return new Message.InstallSnapshot(
        heartbeat.message().term(), roundOf(heartbeat), snapshot, false);
  }

  @Test
  void rd02_readThatArrivesDuringRoundWaitsForNextOne() {
    Cluster cluster = led();
    cluster.read("n1");
    cluster.deliver(); // the acknowledgements of the first round are in flight
    cluster.read("n1");
    cluster.deliver();
    assertThat(cluster.readable()).hasSize(1);
    cluster.stabilize();
    assertThat(cluster.readable()).hasSize(2);
  }

  @Test
  void rd05_deposedLeaderDoesNotConfirmRead() {
    Cluster cluster = led();
    cluster.partition("n1");
    long read = cluster.read("n1");
    cluster.tick("n2", 0);
    cluster.forgetLeader("n3").timeout("n2").stabilize();
    cluster.propose("n2", "news");
    cluster.stabilize();
    cluster.heal();
    cluster.rounds(3 * ET);
    assertThat(cluster.readable()).isEmpty();
    assertThat(cluster.unreadable()).containsExactly(read);
  }

  @Test
  void rd05_followerIgnoresReadIndexOfEarlierTerm() {
    Cluster cluster = led();
    long read = cluster.read("n2");
    Message.ReadIndex question = (Message.ReadIndex) cluster.wires().get(0).message();
    cluster.partition("n2");
    cluster.step("n2", new Event.Received(id("n3"), new Message.RequestVoteReply(5, false)));
    assertThat(cluster.unreadable()).containsExactly(read);
    Message late = new Message.ReadIndexReply(1, question.round(), 1);
    cluster.step("n2", new Event.Received(id("n1"), late));
    assertThat(cluster.readable()).isEmpty();
  }

  @Test
  void followerIgnoresReadIndexForItsEarlierProcess() {
    Cluster cluster = new Cluster(Cluster.OPTIONS, ReadFailuresTest::countingStarts, null);
    cluster.form(Cluster.configuration("n1", "n2", "n3"), "n1", "n2", "n3").elect("n1").rounds(HB);
    cluster.read("n2");
    cluster.read("n2");
    List<Packet> late =
        cluster.stabilize().sent().stream()
            .filter(p -> p.message() instanceof Message.ReadIndexReply)
            .toList();
    assertThat(late).hasSize(2);
    cluster.propose("n1", "a");
    cluster.stabilize().crash("n2").restart("n2").rounds(HB);

    long read = cluster.read("n2");
    late.forEach(cluster::deliver);
    assertThat(cluster.readable()).noneMatch(readable -> readable.id() == read);
    assertThat(cluster.stabilize().readable()).anyMatch(readable -> readable.id() == read);
  }

  /** The numbers of two starts differ as little as possible. */
  private static RandomSource countingStarts(NodeId id) {
    AtomicInteger starts = new AtomicInteger();
    return bound ->
        bound == Integer.MAX_VALUE
            ? starts.getAndIncrement()
            : Cluster.fixedRandom(id).nextInt(bound);
  }

  @Test
  void rd06_restartedSingleVoterReadsAllCommittedEntries() {
    Cluster cluster = Cluster.ofFixedTimeouts("n1").elect("n1");
    cluster.propose("n1", "a");
    cluster.propose("n1", "b");
    cluster.crash("n1").restart("n1");
    cluster.read("n1"); // there is no leader
    assertThat(cluster.unreadable()).hasSize(1);
    cluster.elect("n1");
    long read = cluster.read("n1");
    assertThat(cluster.readable()).containsExactly(new Effects.Readable(read, 4, false));
  }

  @Test
  void rd08_allReadsFailWhenLeaderStepsDown() {
    Cluster cluster = led();
    long waiting = cluster.read("n2");
    long mine = cluster.read("n1");
    cluster.drop(p -> true);
    long arrived = cluster.read("n1");
    cluster.partition("n1").rounds(2 * ET);
    assertThat(cluster.unreadable()).containsExactlyInAnyOrder(waiting, mine, arrived);
  }

  @Test
  void rd08_lostReadFailsWithinElectionTimeout() {
    Cluster cluster = led();
    long read = cluster.read("n2");
    cluster.drop(p -> p.from().equals(id("n2")));
    for (int i = 0; i < ET - 1; i++) {
      cluster.round();
    }
    assertThat(cluster.unreadable()).isEmpty();
    cluster.rounds(1);
    assertThat(cluster.unreadable()).containsExactly(read);
  }

  @Test
  void rd08_readFailsWhenConnectionToLeaderBreaks() {
    Cluster cluster = led();
    long read = cluster.read("n2");
    cluster.step("n2", new Event.Disconnected(id("n3")));
    assertThat(cluster.unreadable()).isEmpty();
    cluster.step("n2", new Event.Disconnected(id("n1")));
    assertThat(cluster.unreadable()).containsExactly(read);
    long leaderless = cluster.read("n2");
    assertThat(cluster.unreadable()).containsExactly(read, leaderless);
  }

  @Test
  void rd08_candidatesAndStoppedNodesRefuseReads() {
    Cluster cluster = Cluster.ofFixedTimeouts("n1", "n2", "n3").timeout("n1");
    long read = cluster.read("n1");
    assertThat(cluster.unreadable()).containsExactly(read);
  }

  @Test
  void followerReadSeesEntriesCommittedBefore() {
    Cluster cluster = led().loseAnnouncements();
    cluster.propose("n1", "a");
    cluster.stabilize();
    assertThat(cluster.raft("n2").commitIndex()).isEqualTo(1);
    long read = cluster.read("n2");
    cluster.stabilize();
    assertThat(cluster.readable()).containsExactly(new Effects.Readable(read, 2, false));
    assertThat(cluster.raft("n2").commitIndex()).isEqualTo(2); // and it need not apply up to there
    assertThat(cluster.raft("n3").commitIndex()).isEqualTo(2);
  }

  @Test
  void duplicatedReadCompletesOnce() {
    Cluster cluster = led();
    cluster.read("n2");
    cluster.wires().addAll(List.copyOf(cluster.wires()));
    cluster.stabilize();
    assertThat(cluster.readable()).hasSize(1);
  }

  @Test
  void learnerReadsThroughLeader() {
    Cluster cluster = new Cluster(Cluster.OPTIONS, Cluster::fixedRandom, null);
    cluster.form(Cluster.configuration(List.of("n1"), List.of("n2")), "n1", "n2").elect("n1");
    cluster.rounds(HB);
    long read = cluster.read("n2");
    cluster.stabilize();
    assertThat(cluster.readable()).containsExactly(new Effects.Readable(read, 1, false));
  }

  /**
   * The node that must confirm the read fails. The others can be a quorum without it before its
   * failure is noticed.
   */
  @Test
  void rd08_readCompletesWhenClusterShrinksToLeader() {
    Cluster cluster = Cluster.ofFixedTimeouts("n1", "n2").elect("n1").rounds(HB);
    cluster.holdDisk("n1");
    cluster.change("n1", Cluster.configuration("n1"));
    cluster.stabilize(); // n2 has the joint configuration on its disk
    long first = cluster.read("n1");
    cluster.crash("n2").releaseDisk("n1").rounds(ET);
    long second = cluster.read("n1");
    assertThat(cluster.readable()).extracting(Effects.Readable::id).containsExactly(first, second);
  }
}
