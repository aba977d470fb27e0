package io.balsa.raft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicatedStateMachineTest {
  private final List<Long> applied = new ArrayList<>();
  private int digests;

  private ReplicatedStateMachine start(long appliedIndex) {
    StateMachine machine =
        new StateMachine() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            applied.add(context.index());
            for (int i = 0; i < command.length; i++) {
              context.timers().schedule("t" + i, context.logTime(), new byte[0]);
            }
            return null;
          }

          @Override
          public long appliedIndex() {
            return appliedIndex;
          }

          @Override
          public long digest() {
            digests++;
            return 1;
          }

          @Override
          public SnapshotWriter snapshot() {
            return out -> {};
          }

          @Override
          public void restore(InputStream snapshot) {}
        };
    return new ReplicatedStateMachine(
        machine, List.of(), 1, Set.of(), new KeptResults(1 << 20), topic -> {}, warning -> {});
  }

  /** Otherwise, all nodes would be blocked together, and all sessions would end. */
  @Test
  void manyDueTimersFireInSeveralEntries() {
    ReplicatedStateMachine state = start(StateMachine.IN_MEMORY);
    state.apply(new Entry(1, 1, EntryType.COMMAND, new byte[501]));
    state.apply(new Entry(1, 2, EntryType.TIMER, new byte[0]));
    assertThat(applied).filteredOn(index -> index == 2).hasSize(500);
    assertThat(state.nextTimer(0)).isEqualTo(state.logTime());
    state.apply(new Entry(1, 3, EntryType.TIMER, new byte[0]));
    assertThat(applied).hasSize(502).endsWith(3L);
  }

  /** A restored state machine may not know which of its timers exist. */
  @Test
  void overdueTimerKeepsItsPlaceIfItIsScheduledAgain() {
    ReplicatedStateMachine state = start(StateMachine.IN_MEMORY);
    state.apply(new Entry(1, 1, EntryType.COMMAND, 10, new byte[1]));
    state.apply(new Entry(1, 2, EntryType.COMMAND, 15, new byte[1]));
    assertThat(state.timerDelay()).hasMillis(5);
  }

  /** The log of some days can have a million checkpoints. */
  @Test
  void restartComputesNoDigestForEntriesThatTheStateOnDiskContains() {
    ReplicatedStateMachine onDisk = start(2);
    for (int index = 1; index <= 3; index++) {
      onDisk.apply(
          new Entry(1, index, EntryType.CHECKPOINT, ReplicatedStateMachine.checkpoint(0, 0, 0, 0)));
    }
    assertThat(digests).isOne();
  }

  /** The snapshot is from a release of the service that kept its state in memory. */
  @Test
  void timerThatTheStateOnDiskContainsDoesNotFireAgain() throws IOException {
    ReplicatedStateMachine inMemory = start(StateMachine.IN_MEMORY);
    inMemory.apply(new Entry(1, 1, EntryType.COMMAND, new byte[1]));
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    inMemory.capture(true).writeTo(image);
    Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
    SnapshotMetadata snapshot =
        new SnapshotMetadata(new UUID(1, 1), new LogPosition(1, 1), 1, members, image.size());

    for (long appliedIndex : List.of(0L, 2L)) {
      ReplicatedStateMachine onDisk = start(appliedIndex);
      onDisk.restore(snapshot, new ByteArrayInputStream(image.toByteArray()));
      onDisk.apply(new Entry(1, 2, EntryType.TIMER, new byte[0]));
    }
    assertThat(applied).containsExactly(1L, 2L);
  }
}
