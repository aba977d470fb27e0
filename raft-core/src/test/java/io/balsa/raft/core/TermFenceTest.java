package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Replications of a leader do not outlive its term, even if the driver has not taken them yet. */
class TermFenceTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private final Raft raft =
      new Raft(
          N1,
          null,
          new RaftOptions(10, 2, 1000, 10, 1000, 1 << 16, false, false),
          Configuration.of(
              List.of(Member.parse("n1=h:1"), Member.parse("n2=h:2"), Member.parse("n3=h:3"))),
          null,
          RecoveredLog.EMPTY,
          bound -> 0,
          null);

  private void hear(NodeId from, Message message) {
    raft.step(new Event.Received(from, message));
  }

  private void persist() {
    Effects effects = raft.takeEffects();
    if (effects.save() != null) {
      raft.step(new Event.Persisted(effects.save().token()));
    }
  }

  private void lead() {
    raft.step(new Event.Tick());
    hear(N2, new Message.PreVoteReply(0, 1, true, false));
    persist();
    hear(N2, new Message.RequestVoteReply(1, true));
    persist();
    assertThat(raft.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void rp19_dropsReplicationsOfDeposedLeader() {
    lead();
    hear(N2, new Message.AppendEntriesAccepted(1, raft.round(), 1));
    hear(N3, new Message.AppendEntriesAccepted(1, raft.round(), 1));
    raft.takeEffects();

    raft.step(Cluster.commands(List.of(new byte[1])));
    List<Entry> replacing = List.of(Entry.noOp(2, 2));
    hear(N3, new Message.AppendEntries(2, 1, new LogPosition(1, 1), 1, replacing, false));

    Effects effects = raft.takeEffects();
    assertThat(effects.save().entries()).hasSize(2);
    assertThat(raft.last()).isEqualTo(new LogPosition(2, 2));
    assertThat(effects.replications()).isEmpty();
  }

  @Test
  void keepsReplicationsOfCurrentLeader() {
    lead();
    hear(N2, new Message.AppendEntriesAccepted(1, raft.round(), 1));
    raft.takeEffects();
    raft.step(Cluster.commands(List.of(new byte[1])));
    assertThat(raft.takeEffects().replications()).extracting(Effects.Replication::to).contains(N2);
  }

  @Test
  void leadershipBeginsWithFirstCommitAndEndsWithTerm() {
    lead();
    assertThat(raft.leadershipTerm()).isZero();
    hear(N2, new Message.AppendEntriesAccepted(1, raft.round(), 1));
    assertThat(raft.leadershipTerm()).isOne();
    hear(N3, new Message.RequestVoteReply(2, false));
    assertThat(raft.leadershipTerm()).isZero();
  }

  /** A node that lacks entries must not look up to date. */
  @Test
  void knowsCommitIndexOfLeaderWhileEntriesAreMissing() {
    hear(N3, new Message.AppendEntries(1, 1, new LogPosition(1, 40), 30, List.of(), false));
    assertThat(raft.commitIndex()).isZero();
    assertThat(raft.announcedCommitIndex()).isEqualTo(30);

    hear(N3, snapshotOffer(35));
    assertThat(raft.announcedCommitIndex()).isEqualTo(35);
  }

  @Test
  void leaderStopsAndSendsNothingAfterSnapshotOfSecondLeader() {
    lead();
    hear(N2, new Message.AppendEntriesAccepted(1, raft.round(), 1));
    raft.step(Cluster.commands(List.of(new byte[1])));
    hear(N2, new Message.PreVote(2, LogPosition.ZERO, 1));

    hear(N3, snapshotOffer(35));

    Effects effects = raft.takeEffects();
    assertThat(raft.role()).isEqualTo(Role.STOPPED);
    assertThat(effects.messages()).isEmpty();
    assertThat(effects.replications()).isEmpty();
  }

  private Message snapshotOffer(long index) {
    SnapshotMetadata snapshot =
        new SnapshotMetadata(
            new UUID(1, 1), new LogPosition(1, index), 0, raft.configuration(), 10);
    return new Message.InstallSnapshot(1, 2, snapshot, false);
  }
}
