package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests the lease of a leader of three nodes, with a manual clock. */
public class LeaderLeaseTest {
  private static final NodeId N2 = new NodeId("n2");
  private static final RaftOptions OPTIONS = RaftOptions.defaults();
  private static final long TICK = 1_000_000;
  private static final long LEASE = LeaderLease.nanos(OPTIONS, TICK);

  private long now = Long.MAX_VALUE - LEASE / 2; // the clock overflows during the test

  private final Environment environment =
      new Environment() {
        @Override
        public Runner runner(String name, long periodNanos) {
          throw new AssertionError("not used");
        }

        @Override
        public long nanoTime() {
          return now;
        }

        @Override
        public RandomGenerator random() {
          throw new AssertionError("not used");
        }

        @Override
        public Limits limits() {
          throw new AssertionError("not used");
        }
      };

  private final LeaderLease lease = new LeaderLease(environment, OPTIONS, TICK);
  private final ByteBudget budget = new ByteBudget(1 << 10);
  private final Raft raft = leader();

  /** Returns n1, which leads n2 and n3 in term 1, and has committed the index 1. */
  public static Raft leader() {
    Configuration members =
        Configuration.of(
            List.of(
                new Member(new NodeId("n1"), "h1:1"),
                new Member(N2, "h2:1"),
                new Member(new NodeId("n3"), "h3:1")));
    Raft raft =
        new Raft(
            new NodeId("n1"), null, OPTIONS, members, null, RecoveredLog.EMPTY, bound -> 0, null);
    while (raft.role() == Role.FOLLOWER) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      raft.step(new Event.Tick());
    }
    for (Effects.Envelope e : raft.takeEffects().messages()) {
      if (e.message() instanceof Message.PreVote m && e.to().equals(N2)) {
        raft.step(new Event.Received(N2, new Message.PreVoteReply(0, m.round(), true, false)));
      }
    }
    persist(raft);
    raft.step(new Event.Received(N2, new Message.RequestVoteReply(1, true)));
    persist(raft);
    raft.step(new Event.Received(N2, new Message.AppendEntriesAccepted(1, raft.round(), 1)));
    assertThat(raft.commitIndex()).isEqualTo(1);
    return raft;
  }

  private static void persist(Raft raft) {
    raft.step(new Event.Persisted(raft.takeEffects().save().token()));
  }

  /** Sends a round that requests promises from the followers. */
  private void send() {
    raft.step(new Event.Read(1, true));
    raft.step(new Event.LeaseChecked(false));
    lease.update(raft);
    raft.takeEffects();
  }

  private void receive(long round) {
    raft.step(new Event.Received(N2, new Message.AppendEntriesAccepted(1, round, 1)));
    lease.update(raft);
  }

  @Test
  void rd04_leaseBeginsWhenRoundIsSent() {
    send();
    assertThat(lease.holds()).isFalse();
    now += LEASE - 1; // the response is slow
    receive(raft.round());
    assertThat(lease.holds()).isTrue();
    now++;
    assertThat(lease.holds()).isFalse();
    receive(raft.round()); // a duplicate does not extend the lease
    assertThat(lease.holds()).isFalse();
  }

  @Test
  void rd04_responseExtendsLeaseFromItsOwnRound() {
    send();
    long first = raft.round();
    now += LEASE / 2;
    for (int i = 0; i < OPTIONS.heartbeatTicks(); i++) {
      raft.step(new Event.Tick());
    }
    lease.update(raft);
    assertThat(raft.round()).isGreaterThan(first);
    receive(first);
    now += LEASE / 2 + 1;
    assertThat(lease.holds()).isFalse();
  }

  @Test
  void leaderWithoutLeaseReadsRemembersFewRounds() {
    while (raft.round() < 1000) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      raft.step(new Event.Tick());
      receive(raft.round());
    }
    assertThat(lease.rounds.size()).isLessThan(100);
  }

  /**
   * The promise of a follower lasts longer than the lease if both clocks drift within the limit.
   */
  @Test
  void rd03_leaseEndsBeforePromiseDespiteClockDrift() {
    long promise = (OPTIONS.electionTicks() - OPTIONS.heartbeatTicks() - 1) * TICK;
    assertThat(LEASE / 0.8).isLessThanOrEqualTo(promise / 1.2 + 1);
    assertThat(LEASE)
        .isGreaterThan(4 * OPTIONS.heartbeatTicks() * TICK); // long enough to be useful
  }

  /** The process is paused between the check of the clock and the result. */
  @Test
  void rd04_discardsResultAfterLeaseExpired() {
    send();
    receive(raft.round());
    ReadRequest.ByLease<String> read =
        new ReadRequest.ByLease<>(
            () -> {
              now += LEASE;
              return "old";
            },
            new RequestContext(
                budget,
                new LongAccumulator(Math::max, 0),
                Runnable::run,
                TestSettings.measurements()),
            0);
    read.lease = lease;
    assertThat(read.execute(1)).isFalse();
    assertThat(read.future).isNotDone();
    assertThat(read.needsQuorum).isTrue();
    assertThat(read.execute(1)).isTrue(); // a quorum has confirmed it
    assertThat(read.future).isCompletedWithValue("old");
  }

  @Test
  void rd10_transferEndsLeaseBeforeItsMessage() {
    send();
    receive(raft.round());
    assertThat(lease.holds()).isTrue();
    raft.step(new Event.Execute(7, new AdminOperation.TransferLeadership(N2)));
    lease.update(raft);
    assertThat(lease.holds()).isFalse();
  }

  @Test
  void rd05_leaseEndsWithLeadership() {
    send();
    receive(raft.round());
    raft.step(new Event.Received(N2, new Message.RequestVoteReply(9, false)));
    lease.update(raft);
    assertThat(lease.holds()).isFalse();
  }
}
