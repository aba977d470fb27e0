package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.RaftException;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.support.ByteBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.Test;

class ProposalTest {
  private static final byte[] COMMAND = new byte[10];

  private final ByteBudget budget = new ByteBudget(100_000);
  private long takenAtResponse;

  private Proposal proposal() {
    return proposal(COMMAND);
  }

  private Proposal proposal(byte[] command) {
    assertThat(Proposal.fits(EntryType.COMMAND, command, budget)).isTrue();
    Completion completion =
        new Completion() {
          @Override
          public void executed(long index, byte[] response) {
            takenAtResponse = budget.taken();
          }

          @Override
          public void failed(RaftException why) {
            takenAtResponse = budget.taken();
          }
        };
    return new Proposal(EntryType.COMMAND, command, completion, budget, 0);
  }

  /** Otherwise, the next command of the same caller could be refused as an overload. */
  @Test
  void releasesLargeCommandBeforeResponse() {
    proposal(new byte[60_000]).executed(1, COMMAND);
    assertThat(takenAtResponse).isBetween(1L, 1000L);
    assertThat(budget.taken()).isZero();
  }

  /** Otherwise, a node that is closing would not send the response. */
  @Test
  void releasesBudgetAfterResponse() {
    proposal().executed(1, COMMAND);
    assertThat(takenAtResponse).isPositive();
    assertThat(budget.taken()).isZero();
    takenAtResponse = 0;
    proposal().failed(new ClosedException("closed", null));
    assertThat(takenAtResponse).isPositive();
    assertThat(budget.taken()).isZero();
  }

  /** Several threads complete futures, so the last failure may arrive first. */
  @Test
  void cl04_requestWithoutLeaderIsNeverReportedAsMaybeExecuted() {
    Deque<Runnable> completions = new ArrayDeque<>();
    Proposal proposal =
        new Proposal(
            EntryType.COMMAND,
            COMMAND,
            new RequestContext(
                budget,
                new LongAccumulator(Math::max, 0),
                completions::push,
                TestSettings.measurements()),
            5);
    RequestTimeouts open = new RequestTimeouts();
    open.add(proposal.future);
    assertThat(proposal.expire(5, new Obstacle(Reason.NO_LEADER, "found no leader"))).isTrue();
    open.expire(5);
    completions.forEach(Runnable::run);
    assertThatThrownBy(proposal.future::join)
        .hasCauseInstanceOf(NotExecutedException.class)
        .hasMessageContaining("found no leader");
  }
}
