package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.LogPosition;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
  private final ByteBudget budget = new ByteBudget(1000);
  private final PendingProposals pending = new PendingProposals();

  private Proposal propose(long term, long index) {
    byte[] command = new byte[1];
    budget.take(Proposal.bytes(command));
    Proposal proposal =
        new Proposal(
            EntryType.COMMAND,
            command,
            new RequestContext(
                budget,
                new LongAccumulator(Math::max, 0),
                Runnable::run,
                TestSettings.measurements()),
            0);
    pending.add(new LogPosition(term, index), List.of(proposal), 0);
    return proposal;
  }

  private OutcomeUnknownException lost(LogPosition first, long last) {
    return new OutcomeUnknownException(first + " to " + last);
  }

  private Proposal[] commit(long term, long index) {
    return pending.match(List.of(new Entry(term, index, EntryType.COMMAND, new byte[1])));
  }

  @Test
  void entryOfAnotherLeaderIsNotTheProposal() {
    Proposal proposal = propose(2, 5);
    assertThat(commit(3, 5)).containsExactly((Proposal) null);
    pending.abandon(0, this::lost);
    assertThat(proposal.future).isCompletedExceptionally();
    assertThat(budget.taken()).isZero();
  }

  @Test
  void committedEntryEndsItsProposalOnly() {
    Proposal first = propose(2, 5);
    Proposal second = propose(2, 6);
    assertThat(commit(2, 5)).containsExactly(first);
    pending.abandon(2, this::lost);
    assertThat(second.future).isNotDone();
    pending.abandon(3, this::lost);
    assertThatThrownBy(second.future::join).hasMessageContaining("6@2 to 6");
    assertThat(first.future).as("the applier completes it").isNotDone();
  }
}
