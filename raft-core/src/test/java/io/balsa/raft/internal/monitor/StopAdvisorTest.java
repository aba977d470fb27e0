package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.fakes.KeptPackets;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.request.LeaderLeaseTest;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The advice of a leader with two followers. */
class StopAdvisorTest implements StopAdvisor.Replicas {
  private static final NodeStatus.Health HEALTHY = new NodeStatus.Health(NodeStatus.State.OK, "");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final int TIMEOUT = RaftOptions.defaults().electionTicks();

  private final Raft raft = LeaderLeaseTest.leader();
  private final KeptPackets link = new KeptPackets();
  private final StopAdvisor advisor = new StopAdvisor(link, TIMEOUT);
  private Set<NodeId> diverged = Set.of();
  private Map<NodeId, String> defects = Map.of();
  private long matchOfThird = 1;
  private Set<NodeId> lagging = Set.of();
  private Set<NodeId> unreported = Set.of();
  private long now;

  @Override
  public Set<NodeId> diverged() {
    return diverged;
  }

  @Override
  public String whyUnfit(NodeId member) {
    return defects.get(member);
  }

  @Override
  public boolean isReady(NodeId member) {
    return !lags(member) && !unreported.contains(member);
  }

  @Override
  public boolean lags(NodeId member) {
    return lagging.contains(member);
  }

  /** Lets time pass, in which n2 responds, and n3 if it is up. */
  private NodeStatus.Check adviceAfter(int ticks, boolean isThirdUp) {
    for (int i = 0; i < ticks; i++) {
      now++;
      raft.step(new Event.Tick());
      accept(N2, raft.last().index());
      if (isThirdUp) {
        accept(N3, matchOfThird);
      }
      raft.takeEffects();
      advisor.tick(raft, this, now);
    }
    return advisor.advice(HEALTHY);
  }

  private void accept(NodeId from, long index) {
    raft.step(new Event.Received(from, new Message.AppendEntriesAccepted(1, raft.round(), index)));
  }

  private void assertUnsafe(NodeStatus.Check advice, String reason) {
    assertThat(advice.ok()).isFalse();
    assertThat(advice.reason()).contains(reason);
  }

  @Test
  void eachNodeCanStopWhileAllAreUpToDate() {
    assertUnsafe(advisor.advice(HEALTHY), "not heard from a leader");
    assertThat(adviceAfter(2 * TIMEOUT, true).ok()).isTrue();
    assertThat(link.packets).last().isInstanceOf(Packet.StopAdvice.class);
    assertThat(((Packet.StopAdvice) link.packets.get(link.packets.size() - 1)).isSafe()).isTrue();
  }

  @Test
  void noOtherNodeCanStopWhileOneIsSilent() {
    adviceAfter(2 * TIMEOUT, true);
    assertUnsafe(adviceAfter(2 * TIMEOUT, false), "n3 does not respond");
    assertThat(adviceAfter(TIMEOUT, true).ok()).isTrue();
  }

  /** The next node of a rolling upgrade must not stop before the first one has returned. */
  @Test
  void advisesAtOnceAfterConnectionIsLost() {
    adviceAfter(2 * TIMEOUT, true);
    advisor.onDisconnected(N3, now);
    assertUnsafe(adviceAfter(1, false), "n3 does not respond");
    assertThat(adviceAfter(TIMEOUT, true).ok()).isTrue();
  }

  @Test
  void nodeWithoutLatestEntriesIsNoReplacement() {
    adviceAfter(2 * TIMEOUT, true);
    raft.step(new Event.Propose(EntryType.COMMAND, 0, List.of(new byte[1])));
    raft.step(new Event.Persisted(raft.takeEffects().save().token()));
    assertUnsafe(adviceAfter(2 * TIMEOUT, true), "n3 lacks 1 committed entries");
    matchOfThird = 2;
    assertThat(adviceAfter(TIMEOUT, true).ok()).isTrue();
  }

  @Test
  void nodeWithADefectIsNoReplacement() {
    defects = Map.of(N3, "hangs");
    assertUnsafe(adviceAfter(2 * TIMEOUT, true), "n3 hangs");

    defects = Map.of(raft.self(), "hangs");
    assertThat(adviceAfter(TIMEOUT, true).ok()).isTrue();
    assertThat(link.packets).last().asString().contains("n1 hangs");
  }

  @Test
  void laggingVoterReplacesOnlyAVoterThatLagsToo() {
    lagging = Set.of(N3);
    assertUnsafe(adviceAfter(2 * TIMEOUT, true), "n3");

    lagging = Set.of(raft.self(), N3);
    assertThat(adviceAfter(TIMEOUT, true).ok()).isTrue();
    assertUnsafe(adviceAfter(2 * TIMEOUT, false), "n3");
  }

  @Test
  void voterWithoutAReportNeitherCountsNorIsDispensable() {
    unreported = Set.of(raft.self(), N3);
    assertUnsafe(adviceAfter(2 * TIMEOUT, true), "n3");
  }

  @Test
  void noNodeCanStopAfterOneHasDiverged() {
    adviceAfter(2 * TIMEOUT, true);
    diverged = Set.of(N3);
    assertUnsafe(adviceAfter(TIMEOUT, true), "n3 has diverged");
  }

  @Test
  void newLeaderDoesNotKnowTheOthersYet() {
    assertThat(adviceAfter(2 * TIMEOUT, true).ok()).isTrue();
    advisor.tick(ReadinessTest.follower(), this, ++now);
    assertUnsafe(adviceAfter(TIMEOUT / 2, true), "not known to be up to date yet");
    assertThat(adviceAfter(TIMEOUT, true).ok()).isTrue();
  }

  @Test
  void adviceExpiresWithoutNewAdvice() {
    Raft follower = ReadinessTest.follower();
    advisor.onAdvice(new Packet.StopAdvice(true, "safe", List.of()), 0);
    advisor.tick(follower, this, TIMEOUT);
    assertThat(advisor.advice(HEALTHY).ok()).isTrue();
    advisor.tick(follower, this, 3L * TIMEOUT);
    assertUnsafe(advisor.advice(HEALTHY), "not heard from a leader");
  }

  @Override
  public List<Packet.UndoneCommand> refusedCommands() {
    return List.of();
  }

  @Override
  public boolean isHalted() {
    return false;
  }
}
