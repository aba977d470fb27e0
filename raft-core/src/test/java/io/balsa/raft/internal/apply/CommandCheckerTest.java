package io.balsa.raft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionResponse;
import io.balsa.raft.internal.session.SessionTable;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.support.ByteBudget;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandCheckerTest {
  private static final byte[] COMMAND = {1, 2, 3};
  private static final SessionKey SESSION = new SessionKey(1, 7);

  private final List<byte[]> checked = new ArrayList<>();
  private final List<byte[]> executed = new ArrayList<>();
  private final SessionTable sessions = new SessionTable(new KeptResults(1000));

  private final StateMachine machine =
      new StateMachine() {
        @Override
        public void checkKnown(byte[] command) {
          checked.add(command.clone());
        }

        @Override
        public byte[] apply(CommandContext context, byte[] command) {
          return command;
        }

        @Override
        public SnapshotWriter snapshot() {
          return out -> {};
        }

        @Override
        public void restore(InputStream snapshot) {}
      };

  private final CommandChecker checker =
      new CommandChecker(
          TestSettings.of(machine, Limits.forHeap(1 << 30)),
          new UndoneCommands(),
          new RollbackBudget());

  /** Returns the entry that the leader appends for the part at an offset. */
  private byte[] check(int offset) {
    byte[] data = SessionEntry.of(ClientRequest.Propose.next(SESSION, 1, 1, COMMAND, offset, 2), 9);
    Proposal proposal =
        new Proposal(EntryType.SESSION, data, Completion.NONE, new ByteBudget(0), 0);
    proposal.verdict = checker.check(proposal, sessions);
    return proposal.entryData();
  }

  private ClientResponse apply(byte[] entry) {
    SessionTable.Commands commands =
        (index, session, command) -> {
          executed.add(command);
          return command;
        };
    return SessionResponse.decode(1, sessions.apply(1, entry, commands));
  }

  /** A new leader may have the first part in its log, but not in its state. */
  @Test
  void lastPartCannotCompleteACommandThatWasNotChecked() {
    apply(SessionEntry.of(new ClientRequest.OpenSession(1000, 7, "c", new SessionKey(0, 0)), 9));
    byte[] first = check(0);
    byte[] early = check(2);
    apply(first);
    assertThat(apply(early)).isEqualTo(new ClientResponse.Received(2));
    assertThat(checked).isEmpty();
    assertThat(executed).isEmpty();

    apply(check(2));
    assertThat(checked).containsExactly(COMMAND);
    assertThat(executed).containsExactly(COMMAND);
  }
}
