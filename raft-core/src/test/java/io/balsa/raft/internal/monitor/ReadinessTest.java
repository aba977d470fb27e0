package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower whose leader announces its commit index. */
class ReadinessTest {
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final int TIMEOUT = RaftOptions.defaults().electionTicks();
  private static final NodeStatus.Health OK = new NodeStatus.Health(NodeStatus.State.OK, "");

  private final Raft raft = follower();
  private final Readiness readiness = new Readiness();
  private long now;

  /** Returns n1, which follows n2 in term 1. */
  static Raft follower() {
    Configuration members =
        Configuration.of(
            List.of(
                new Member(new NodeId("n1"), "h1:1"),
                new Member(N2, "h2:1"),
                new Member(N3, "h3:1")));
    Raft raft =
        new Raft(
            new NodeId("n1"),
            null,
            RaftOptions.defaults(),
            members,
            null,
            RecoveredLog.EMPTY,
            bound -> 0,
            null);
    hear(raft, N2, 1, 0);
    return raft;
  }

  private static void hear(Raft raft, NodeId leader, long term, long commitIndex) {
    raft.step(
        new Event.Received(
            leader,
            new Message.AppendEntries(term, 1, LogPosition.ZERO, commitIndex, List.of(), false)));
    raft.takeEffects();
  }

  private boolean isReady(long applied) {
    readiness.tick(raft, applied, ++now);
    return readiness.check(raft, OK).ok();
  }

  @Test
  void nodeIsReadyOnceItHasAppliedConfirmedIndex() {
    hear(raft, N2, 1, 10);
    assertThat(isReady(10)).as("the leader may be an old one").isFalse();
    readiness.confirmed(10);
    assertThat(isReady(9)).isFalse();
    assertThat(readiness.hasBeenReady()).isFalse();
    assertThat(isReady(10)).isTrue();
    assertThat(readiness.hasBeenReady()).isTrue();
    NodeStatus.Health blocked = new NodeStatus.Health(NodeStatus.State.BLOCKED, "blocked");
    assertThat(readiness.check(raft, blocked)).isEqualTo(new NodeStatus.Check(false, "blocked"));
  }

  @Test
  void nodeStaysReadyUnderLoad() {
    readiness.confirmed(0);
    for (int i = 1; i <= 4 * TIMEOUT; i++) {
      hear(raft, N2, 1, i);
      assertThat(isReady(i - 1)).isTrue();
    }
    for (int i = 0; i < 2 * TIMEOUT; i++) {
      isReady(4L * TIMEOUT - 1);
    }
    assertThat(isReady(4L * TIMEOUT - 1)).as("an entry is missing for long").isFalse();
  }

  @Test
  void nodeIsReadyAgainRightAfterShortElection() {
    readiness.confirmed(0);
    assertThat(isReady(0)).isTrue();
    raft.step(new Event.Received(N3, new Message.RequestVote(2, LogPosition.ZERO, true)));
    raft.takeEffects();
    assertThat(isReady(0)).as("without a leader").isFalse();
    hear(raft, N3, 2, 0);
    assertThat(isReady(0)).isTrue();
  }

  /** The other nodes may have committed much meanwhile. */
  @Test
  void nodeIsNotReadyAfterLongTimeWithoutLeader() {
    readiness.confirmed(0);
    assertThat(isReady(0)).isTrue();
    raft.step(new Event.Received(N3, new Message.RequestVote(2, LogPosition.ZERO, true)));
    raft.takeEffects();
    now = 2L * TIMEOUT;
    assertThat(isReady(0)).isFalse();
    hear(raft, N3, 2, 0);
    assertThat(isReady(0)).isFalse();
  }

  private long lagAt(long tick, long committed, long applied) {
    hear(raft, N2, 1, committed);
    readiness.tick(raft, applied, tick);
    return readiness.lag();
  }

  @Test
  void lagGrowsUntilCommittedEntryIsApplied() {
    assertThat(lagAt(1, 10, 10)).isZero();
    assertThat(lagAt(2, 15, 10)).isZero();
    assertThat(lagAt(3, 20, 12)).isEqualTo(1);
    assertThat(lagAt(9, 30, 14)).isEqualTo(7);
    assertThat(lagAt(10, 30, 15)).as("entry 15 was committed at tick 2").isEqualTo(8);
    assertThat(lagAt(11, 30, 30)).isEqualTo(1);
    assertThat(lagAt(12, 30, 30)).isZero();
  }

  @Test
  void lagGrowsWithoutLeader() {
    assertThat(lagAt(5, 10, 10)).isZero();
    raft.step(new Event.Disconnected(N2));
    raft.takeEffects();
    readiness.tick(raft, 10, 6);
    assertThat(readiness.lag()).isEqualTo(1);
    readiness.tick(raft, 10, 25);
    assertThat(readiness.lag()).isEqualTo(20);
    assertThat(lagAt(26, 10, 10)).isZero();
  }
}
