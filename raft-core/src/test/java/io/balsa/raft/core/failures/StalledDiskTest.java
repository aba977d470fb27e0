package io.balsa.raft.core.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Cluster;
import io.balsa.raft.core.Decision;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A disk that hangs without an error: heartbeats alone must not keep a leader in office. */
class StalledDiskTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final RaftOptions OPTIONS =
      new RaftOptions(10, 2, 1000, 10, 1000, 1 << 16, false, false);

  private final Raft leader =
      new Raft(
          N1,
          null,
          OPTIONS,
          Configuration.of(List.of(Member.parse("n1=h:1"), Member.parse("n2=h:2"))),
          null,
          RecoveredLog.EMPTY,
          bound -> 0,
          null);
  private final List<Decision> notable = new ArrayList<>();

  /** Performs the effects with a healthy follower, which responds at once. */
  private void exchange(boolean diskWorks) {
    Effects effects = leader.takeEffects();
    notable.addAll(effects.notable());
    if (diskWorks && effects.save() != null) {
      leader.step(new Event.Persisted(effects.save().token()));
      exchange(true);
    }
    for (Effects.Envelope e : effects.messages()) {
      if (e.message() instanceof Message.PreVote m) {
        respond(new Message.PreVoteReply(0, m.round(), true, false));
      } else if (e.message() instanceof Message.RequestVote m) {
        respond(new Message.RequestVoteReply(m.term(), true));
      }
    }
    for (Effects.Replication r : effects.replications()) {
      respond(
          new Message.AppendEntriesAccepted(r.header().term(), r.header().round(), r.lastIndex()));
    }
  }

  private void respond(Message message) {
    leader.step(new Event.Received(N2, message));
  }

  private void lead() {
    for (int i = 0; i < 50 && leader.role() != Role.LEADER; i++) {
      leader.step(new Event.Tick());
      exchange(true);
    }
    exchange(true);
    exchange(true);
    assertThat(leader.role()).isEqualTo(Role.LEADER);
    assertThat(leader.commitIndex()).isEqualTo(1);
  }

  private void ticks(int count, boolean diskWorks) {
    for (int i = 0; i < count; i++) {
      leader.step(new Event.Tick());
      exchange(diskWorks);
    }
  }

  @Test
  void st19_leaderWithHangingDiskStepsDown() {
    lead();
    leader.step(Cluster.commands(List.of(new byte[1])));
    exchange(false);
    ticks(29, false);
    assertThat(leader.role()).isEqualTo(Role.LEADER);
    ticks(2, false);
    assertThat(leader.role()).isEqualTo(Role.FOLLOWER);
    assertThat(notable.get(notable.size() - 1).toString()).contains("its disk has not finished");
  }

  @Test
  void st19_slowDiskKeepsLeader() {
    lead();
    for (int i = 2; i < 20; i++) {
      leader.step(Cluster.commands(List.of(new byte[1])));
      Effects effects = leader.takeEffects();
      ticks(25, false);
      leader.step(new Event.Persisted(effects.save().token()));
      exchange(true);
    }
    ticks(100, true);
    assertThat(leader.role()).isEqualTo(Role.LEADER);
  }
}
