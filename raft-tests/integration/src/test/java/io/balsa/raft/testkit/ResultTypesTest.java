package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.Returns;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.ContractReplica.Response;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that declare their results, in the contract test and on real nodes. */
class ResultTypesTest {
  sealed interface Command {}

  record Add(int amount) implements Command, Returns<Long> {}

  record Reset() implements Command, Returns<Void> {}

  record Digits() implements Command, Returns<List<Integer>> {}

  record AtLeast(long sum) implements Returns<Long> {}

  record Image(long sum) {}

  private static final RequestCodec<Command, Object> CODEC = JsonCodec.of(Command.class);
  private static final RequestCodec<AtLeast, Object> QUERIES = JsonCodec.of(AtLeast.class);

  /** Returns a text for the commands of one class. */
  private static final class Sum implements TypedStateMachine<Command, Object> {
    private final Class<?> mistaken;
    private long sum;

    Sum(Class<?> mistaken) {
      this.mistaken = mistaken;
    }

    @Override
    public RequestCodec<Command, Object> codec() {
      return CODEC;
    }

    @Override
    public Object execute(CommandContext context, Command command) {
      Object result =
          switch (command) {
            case Add(int amount) when amount < 0 -> throw new CommandRejectedException("negative");
            case Add(int amount) -> {
              Duration later = context.logTime().plusHours(1);
              context.timers().schedule("reset", later, CODEC.encode(new Reset()));
              context.changed("sum");
              yield sum += amount;
            }
            case Reset() -> {
              sum = 0;
              yield null;
            }
            case Digits() -> Long.toString(sum).chars().mapToObj(digit -> digit - '0').toList();
          };
      return mistaken.isInstance(command) ? String.valueOf(result) : result;
    }

    @Override
    public byte[] query(byte[] query) {
      return QUERIES.execute(query, least -> sum >= least.sum ? sum : null);
    }

    @Override
    public long digest() {
      return sum;
    }

    @Override
    public SnapshotWriter snapshot() {
      return JsonCodec.snapshot(new Image(sum));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      sum = JsonCodec.restore(snapshot, Image.class).sum;
    }
  }

  private static StateMachineContract<Sum> contract(Class<?> mistaken, Path recordings) {
    return new StateMachineContract<>() {
      @Override
      protected Sum stateMachine() {
        return new Sum(mistaken);
      }

      @Override
      protected byte[] command(RandomGenerator random) {
        return CODEC.encode(random.nextBoolean() ? new Add(random.nextInt(-2, 9)) : new Digits());
      }

      @Override
      protected Object state(Sum machine) {
        return machine.sum;
      }

      @Override
      protected Path recordings() {
        return recordings;
      }
    };
  }

  @TempDir Path directory;

  @Test
  void contractNamesTheCommandWithAWrongResultEvenThatOfATimer() throws Exception {
    contract(Void.class, directory).resultsHaveTheirDeclaredTypes();
    contract(Void.class, directory).boundaryValuesStopNoNode();
    for (Class<?> command : Command.class.getPermittedSubclasses()) {
      assertThatThrownBy(contract(command, directory)::resultsHaveTheirDeclaredTypes)
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll(
              ContractRule.RESULT_TYPE.text, "the result of " + command.getName());
    }
  }

  @Test
  void replayComparesDeclaredResults() throws IOException {
    contract(Void.class, directory).replayAndRecord("1.0");
    contract(Void.class, directory).replayAndRecord("");
    assertThatThrownBy(() -> contract(Digits.class, directory).replayAndRecord(""))
        .hasMessageContaining(ContractRule.OLD_COMMANDS.text);
  }

  @Test
  void replayEncodesARecordedResultAgain() {
    byte[] command = CODEC.encode(new Add(5));
    Response recorded = Response.of(command, "\0Long   5".getBytes(UTF_8));
    assertThat(Reencoder.responses(new Sum(Void.class), List.of(recorded)))
        .containsExactly(Response.of(command, CODEC.execute(command, _ -> 5L)));
  }

  @Test
  void clusterGoesOnAfterAWrongResult() {
    try (MemoryCluster<Sum> cluster = MemoryCluster.start(() -> new Sum(Add.class))) {
      for (RaftNode<Sum> node : cluster.nodes()) {
        assertThatThrownBy(CODEC.call(new Add(7), node::propose)::join)
            .cause()
            .isInstanceOf(ResponseLostException.class)
            .hasMessageContaining(Add.class.getName());
      }
      for (RaftNode<Sum> node : cluster.nodes()) {
        assertThat(CODEC.call(new Digits(), node::propose).join()).containsExactly(2, 1);
        assertThat(node.read(Sum::digest).join()).isEqualTo(21);
      }
    }
  }

  @Test
  void clientCallsCommandsAndQueriesOfANodeWithLocks() throws IOException {
    Duration timeout = Duration.ofMinutes(2);
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    try (RaftNode<Sum> node =
            RaftNode.builder("n1", new Sum(Void.class))
                .decorate(new CoordinationState()::combinedWith)
                .members("n1=" + transport.address())
                .storage(FileStorage.open(directory))
                .transport(transport)
                .requestTimeout(timeout)
                .start();
        RaftClient client =
            RaftClient.builder(transport.address()).insecure().requestTimeout(timeout).open()) {
      CompletableFuture<Long> ten =
          QUERIES.call(new AtLeast(10), query -> client.readWhen("sum", query));
      assertThat(CODEC.call(new Add(4), client::propose).join()).isEqualTo(4L);
      assertThat(QUERIES.call(new AtLeast(10), client::read).join()).isNull();
      assertThat(ten).isNotDone();
      assertThat(CODEC.call(new Add(8), node::propose).join()).isEqualTo(12L);
      assertThat(ten.join()).isEqualTo(12L);
      assertThat(CODEC.call(new Reset(), client::propose).join()).isNull();
    }
  }
}
