package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.Returns;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.testkit.MemoryCluster;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BankTest {
  // docs/guides/state-machines.md begins
  sealed interface Command {}

  record Deposit(String owner, long cents) implements Command, Returns<Long> {}

  record CloseAll() implements Command, Returns<List<String>> {}

  static final RequestCodec<Command, Object> CODEC = JsonCodec.of(Command.class);

  // docs/guides/state-machines.md ends

  record Image(Map<String, Long> balances) {}

  private static final class Bank implements TypedStateMachine<Command, Object> {
    private Map<String, Long> balances = new TreeMap<>();

    @Override
    public RequestCodec<Command, Object> codec() {
      return CODEC;
    }

    @Override
    public Object execute(CommandContext context, Command command) {
      return switch (command) {
        case Deposit(String owner, long cents) -> balances.merge(owner, cents, Long::sum);
        case CloseAll() -> {
          List<String> owners = List.copyOf(balances.keySet());
          balances.clear();
          yield owners;
        }
      };
    }

    @Override
    public SnapshotWriter snapshot() {
      return JsonCodec.snapshot(new Image(new TreeMap<>(balances)));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      balances = new TreeMap<>(JsonCodec.restore(snapshot, Image.class).balances);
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
