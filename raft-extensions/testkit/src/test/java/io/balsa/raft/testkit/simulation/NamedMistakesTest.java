package io.balsa.raft.testkit.simulation;

import static io.balsa.raft.testkit.simulation.BadStateMachinesTest.mustFail;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Storage;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.schedule.RunStatistics;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Mistakes that would harm the cluster or the simulation. The failure names the mistake, not its
 * effect.
 */
@Tag("slow")
class NamedMistakesTest {
  private static final String THE_STATE_MACHINE = "the state machine of n\\d ";

  // ---- in apply

  private static final class ModifyingCommand extends SimpleCounter.Machine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      command[0]++;
      return super.apply(context, command);
    }
  }

  @Test
  void detectsModifiedCommand() {
    mustFail(ModifyingCommand::new, THE_STATE_MACHINE + "modifies the command at index \\d+");
  }

  private static final class ReusingResponse extends SimpleCounter.Machine {
    private final byte[] response = new byte[Long.BYTES];

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      System.arraycopy(super.apply(context, command), 0, response, 0, response.length);
      return response;
    }
  }

  @Test
  void detectsReusedResponse() {
    mustFail(ReusingResponse::new, THE_STATE_MACHINE + "modifies its response at index \\d+ while");
  }

  private static final class RefusingOwnCommands extends SimpleCounter.Machine {
    @Override
    public void checkKnown(byte[] command) {
      throw new UnknownCommandException("a command of the decorator");
    }
  }

  @Test
  void detectsRefusalOfAKnownCommand() {
    mustFail(RefusingOwnCommands::new, THE_STATE_MACHINE + "refuses a command .* in checkKnown");
  }

  // ---- in snapshot and restore

  private static final class WithWriter extends SimpleCounter.Machine {
    private final SnapshotWriter writer;

    WithWriter(SnapshotWriter writer) {
      this.writer = writer;
    }

    @Override
    public SnapshotWriter snapshot() {
      return writer;
    }
  }

  private static final class ThrowingSnapshot extends SimpleCounter.Machine {
    @Override
    public SnapshotWriter snapshot() {
      throw new UnsupportedOperationException("later");
    }
  }

  @Test
  void detectsExceptionInSnapshot() {
    mustFail(
        ThrowingSnapshot::new,
        THE_STATE_MACHINE
            + "throws an exception in snapshot\\(\\), so the log grows without limit: "
            + "java.lang.UnsupportedOperationException: later");
  }

  @Test
  void detectsNullSnapshot() {
    mustFail(() -> new WithWriter(null), THE_STATE_MACHINE + "returns null from snapshot\\(\\)");
  }

  @Test
  void detectsExceptionInSnapshotWriter() {
    SnapshotWriter writer =
        out -> {
          throw new IOException("later");
        };
    mustFail(
        () -> new WithWriter(writer),
        THE_STATE_MACHINE
            + "throws an exception while it writes a snapshot, so the log grows without limit: "
            + "java.io.IOException: later");
  }

  @Test
  void detectsEndlessSnapshot() {
    SnapshotWriter writer =
        out -> {
          while (true) {
            out.write(new byte[1 << 20]);
          }
        };
    mustFail(
        () -> new WithWriter(writer), THE_STATE_MACHINE + "has written \\d+ bytes of a snapshot");
  }

  private static final class Unflushed extends SimpleCounter.Machine {
    @Override
    public SnapshotWriter snapshot() {
      long captured = number;
      return out -> new DataOutputStream(new BufferedOutputStream(out)).writeLong(captured);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      number = new DataInputStream(snapshot).readLong();
    }
  }

  @Test
  void detectsUnflushedSnapshot() {
    mustFail(
        Unflushed::new,
        THE_STATE_MACHINE
            + "throws an exception in the restore of its own snapshot, after 0 bytes:"
            + " java.io.EOFException");
  }

  // ---- in the workload

  private static SimpleCounter withIncrease(
      Function<RaftNode<?>, CompletableFuture<Long>> increase) {
    return new SimpleCounter(SimpleCounter.Machine::new) {
      @Override
      public CompletableFuture<Long> execute(RaftNode<Machine> node, Boolean increases) {
        return increases ? increase.apply(node) : super.execute(node, false);
      }
    };
  }

  private static SimpleCounter withFuture(UnaryOperator<CompletableFuture<Long>> change) {
    return withIncrease(node -> change.apply(SimpleCounter.increase(node)));
  }

  private static SimpleCounter with(Object state) {
    return new SimpleCounter(SimpleCounter.Machine::new) {
      @Override
      public Object state(Machine machine) {
        return state;
      }
    };
  }

  @Test
  void detectsNullFuture() {
    mustFail(withFuture(future -> null), "the workload's execute returns null for true");
  }

  @Test
  void detectsCompletionInAnotherThread() {
    mustFail(
        withFuture(future -> future.thenApplyAsync(sum -> sum)),
        "another thread, .*, has called the simulation");
  }

  @Test
  void detectsRequestFromAnotherThread() {
    mustFail(
        withIncrease(
            node -> CompletableFuture.supplyAsync(() -> SimpleCounter.increase(node).join())),
        "another thread, .*, has called the simulation");
  }

  @Test
  void detectsTooLargeCommand() {
    mustFail(
        withIncrease(node ->
            node.proposeAtMostOnce(new byte[node.maxCommandBytes() + 1]).thenApply(response -> 0L)),
        "the workload's execute throws an exception: io.balsa.raft.InvalidInputException: command");
  }

  @Test
  void namesExecuteForRequestsByLease() {
    SimpleCounter counter =
        withIncrease(node -> node.proposeAtMostOnce(new byte[0]).thenApply(response -> 0L));
    assertThatThrownBy(() -> new CheckedWorkload<>(counter).executeByLease(null, true))
        .hasMessageStartingWith("the workload's execute (by lease) throws an exception: ");
  }

  /** Keeps all numbers that it had. */
  private static final class Listing extends SimpleCounter.Machine {
    private final List<Long> numbers = new ArrayList<>();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      byte[] response = super.apply(context, command);
      numbers.add(number);
      return response;
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      super.restore(snapshot);
      numbers.clear();
      numbers.addAll(upTo(number));
    }

    static List<Long> upTo(long number) {
      return LongStream.rangeClosed(1, number).boxed().toList();
    }
  }

  /** Reads return the list itself, not a copy. */
  private static final class Lists implements Workload<Listing, Long, Boolean, List<Long>> {
    @Override
    public Listing stateMachine() {
      return new Listing();
    }

    @Override
    public Boolean next(RandomGenerator random) {
      return random.nextBoolean();
    }

    @Override
    public CompletableFuture<List<Long>> execute(RaftNode<Listing> node, Boolean adds) {
      return adds
          ? SimpleCounter.increase(node).thenApply(List::of)
          : node.read(machine -> machine.numbers);
    }

    @Override
    public Object state(Listing machine) {
      return machine.numbers;
    }

    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Step<Long, List<Long>> step(Long last, Boolean adds) {
      return adds ? new Step<>(last + 1, List.of(last + 1)) : new Step<>(last, Listing.upTo(last));
    }
  }

  @Test
  void detectsModifiedResult() {
    mustFail(new Lists(), "the result of false was modified after it was returned");
  }

  @Test
  void detectsNullInput() {
    mustFail(
        new SimpleCounter(SimpleCounter.Machine::new) {
          @Override
          public Boolean next(RandomGenerator random) {
            return null;
          }
        },
        "the workload's next returns null");
  }

  @Test
  void detectsNullStateMachine() {
    SimpleCounter counter = new SimpleCounter(() -> null);
    assertThatThrownBy(() -> Simulation.of(counter, FileStorage::open).run(1))
        .hasMessageStartingWith("seed 1 failed: the workload's stateMachine returns null");
  }

  @Test
  void refusesForeignStorage() {
    Storage foreign = () -> {};
    assertThatThrownBy(() -> Simulation.of(with(1), directory -> foreign).run(1))
        .hasMessageContaining(LogStorage.class.getName());
  }

  @Test
  void detectsStateWithoutEquals() {
    mustFail(
        with(new long[1]),
        "the workload's state returns a long\\[\\], which does not override equals");
  }

  @Test
  void detectsExceptionInState() {
    mustFail(
        new SimpleCounter(SimpleCounter.Machine::new) {
          @Override
          public Object state(Machine machine) {
            throw new IllegalStateException("not now");
          }
        },
        "the workload's state throws an exception: java.lang.IllegalStateException: not now");
  }

  @Test
  void detectsNullStep() {
    mustFail(
        new SimpleCounter(SimpleCounter.Machine::new) {
          @Override
          public Step<Long, Long> step(Long state, Boolean increases) {
            return null;
          }
        },
        "the workload's step returns null for ");
  }

  // ---- requests that never complete

  private static SeedResult resultOf(SimpleCounter counter) {
    SimulationSettings<SimpleCounter.Machine> setting =
        new SimulationSettings<>(
            new CheckedWorkload<>(counter), FileStorage::open, packet -> packet);
    return new SeedTimeout(2).play(new SeedRun<>(setting, 1, null));
  }

  @Test
  void detectsBlockingExecute() {
    SeedResult resultOf =
        resultOf(
            withIncrease(
                node -> CompletableFuture.completedFuture(SimpleCounter.increase(node).join())));
    assertThat(resultOf.failure())
        .hasMessageStartingWith("an action has not ended for 2 seconds")
        .hasStackTraceContaining("Future.join");
    assertThat(resultOf.report()).startsWith("seed 1 failed: an action");
  }

  // ---- histories without a verdict

  private static SeedResult undecided(long seed) {
    return new SeedResult(
        seed, null, 0, 0, new RunStatistics(), 0, 0, 0, "", "", new Undecided("k"));
  }

  @Test
  void toleratesAQuarterOfSeedsWithoutVerdict() {
    Simulation.checkUndecided(List.of(), 0);
    Simulation.checkUndecided(List.of(undecided(3)), 4);
    assertThatThrownBy(() -> Simulation.checkUndecided(List.of(undecided(3), undecided(7)), 7))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith(
            "2 of 7 seeds ended without a verdict on linearizability: [3, 7]\n"
                + "seed 3 failed: no verdict");
  }

  // ---- when a seed is replayed

  private static void withSeed(String seed, Runnable runnable) {
    System.setProperty(Simulation.SEED, seed);
    try {
      runnable.run();
    } finally {
      System.clearProperty(Simulation.SEED);
    }
  }

  private static void replay(long seed, SimpleCounter counter, String message) throws IOException {
    Path file = SeedReplay.file(seed);
    try {
      withSeed(
          Long.toString(seed),
          () ->
              assertThatThrownBy(() -> Simulation.of(counter, FileStorage::open).run(1))
                  .isInstanceOf(AssertionError.class)
                  .hasMessageMatching("(?s)seed " + seed + message));
      assertThat(file).isNotEmptyFile();
    } finally {
      Files.deleteIfExists(file);
    }
  }

  @Test
  void refusesSeedThatIsNotANumber() {
    withSeed(
        "abc",
        () ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> Simulation.of(with(1), FileStorage::open).run(1))
                .withMessageContaining("abc"));
  }

  @Test
  void replayOfACleanSeedNeverPasses() throws IOException {
    replay(3, with(1), " passed twice, .*balsa-seed-3-.*.txt");
  }

  @Nested
  class Inside {
    @Test
    void escapesNestedClassNameForTheShell() {
      assertThat(SeedReplay.command(3))
          .isEqualTo(
              "mvn test -Dtest=NamedMistakesTest\\$Inside"
                  + "#escapesNestedClassNameForTheShell -Dbalsa.seed=3");
    }
  }

  /** One workload object serves several seeds, so its field carries over. */
  private static final class Counting extends SimpleCounter {
    private long requestCount;

    Counting() {
      super(Machine::new);
    }

    @Override
    public Boolean next(RandomGenerator random) {
      return ++requestCount > 20;
    }
  }

  @Test
  void detectsStateInTheWorkload() throws IOException {
    mustFail(new Counting(), "a second run differs; .* field of the workload");
    replay(
        1,
        new Counting(),
        " failed: a second run differs; .*line \\d+:\n.*\nin the second run:\n.*");
  }
}
