package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The contract finds the mistakes in a digest that is a running sum. */
class RunningSumTest {
  sealed interface Command {}

  record Add(int number) implements Command {}

  record Remove(int number) implements Command {}

  record Image(Set<Integer> numbers) {}

  private static final RequestCodec<Command, Integer> CODEC =
      JsonCodec.of(Command.class, Integer.class);

  private enum Mistake {
    NONE,
    IN_REMOVE,
    IN_RESTORE
  }

  private static final class Numbers implements TypedStateMachine<Command, Integer> {
    private final Mistake mistake;
    private final Set<Integer> numbers = new TreeSet<>();
    private long sum;

    Numbers(Mistake mistake) {
      this.mistake = mistake;
    }

    @Override
    public RequestCodec<Command, Integer> codec() {
      return CODEC;
    }

    @Override
    public Integer execute(CommandContext context, Command command) {
      if (command instanceof Add add) {
        add(add.number);
      } else if (command instanceof Remove remove
          && numbers.remove(remove.number)
          && mistake != Mistake.IN_REMOVE) {
        sum -= remove.number;
      }
      return numbers.size();
    }

    private void add(int number) {
      if (numbers.add(number)) {
        sum += number;
      }
    }

    @Override
    public long digest() {
      return sum;
    }

    @Override
    public SnapshotWriter snapshot() {
      return JsonCodec.snapshot(new Image(new TreeSet<>(numbers)));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      numbers.clear();
      if (mistake != Mistake.IN_RESTORE) {
        sum = 0;
      }
      JsonCodec.restore(snapshot, Image.class).numbers.forEach(this::add);
    }
  }

  private static void check(Mistake mistake) throws IOException {
    new StateMachineContract<Numbers>() {
      @Override
      protected Numbers stateMachine() {
        return new Numbers(mistake);
      }

      @Override
      protected byte[] command(RandomGenerator random) {
        int number = random.nextInt(20);
        return CODEC.encode(random.nextInt(20) == 0 ? new Remove(number) : new Add(number));
      }

      @Override
      protected Object state(Numbers machine) {
        return Set.copyOf(machine.numbers);
      }
    }.restoredReplicaBehavesLikeOneThatNeverStopped();
  }

  @Test
  void acceptsACorrectSum() throws IOException {
    check(Mistake.NONE);
  }

  @Test
  void reportsTheCommandThatBypassesTheSum() {
    assertThatThrownBy(() -> check(Mistake.IN_REMOVE))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("running sum", "Remove");
  }

  @Test
  void reportsARestoreThatKeepsTheOldSum() {
    assertThatThrownBy(() -> check(Mistake.IN_RESTORE))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("running sum", "restore()");
  }
}
