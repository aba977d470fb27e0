package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.Returns;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.testkit.MemoryCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class BankTest {
  // docs/guides/state-machines.md begins
  sealed interface Command {}

  record Deposit(String owner, long cents) implements Command, Returns<Long> {}

  record CloseAll() implements Command, Returns<List<String>> {}

  static final RequestCodec<Command, Object> CODEC = JsonCodec.of(Command.class);

  // docs/guides/state-machines.md ends

  private static final class Bank extends TableStateMachine<Command, Object> {
    private final Table<String, Long> balances = table("balances", String.class, Long.class);

    Bank() {
      super(CODEC);
    }

    @Override
    public Object execute(CommandContext context, Command command) {
      return switch (command) {
        case Deposit(String owner, long cents) -> balances.merge(owner, cents, Long::sum);
        case CloseAll() -> {
          List<String> owners = List.copyOf(balances.view().keySet());
          balances.clear();
          yield owners;
        }
      };
    }
  }

  @Test
  void eachCommandReturnsItsOwnType() {
    try (MemoryCluster<Bank> cluster = MemoryCluster.start(Bank::new)) {
      RaftNode<Bank> node = cluster.leader();
      // docs/guides/state-machines.md begins
      long balance = CODEC.call(new Deposit("ann", 500), node::propose).join();
      List<String> owners = CODEC.call(new CloseAll(), node::propose).join();
      // docs/guides/state-machines.md ends
      assertThat(balance).isEqualTo(500);
      assertThat(owners).containsExactly("ann");
    }
  }
}
