package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.CommandContext;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.storage.FileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Common mistakes in state machines and workloads, and the failures that they cause. */
@Tag("slow")
class BadStateMachinesTest {
  private static final int SEEDS = 40;
  private static final String SECOND_RUN_DIFFERS =
      "a second run differs; .* depends on more than its input, for example on a clock";
  private static final String NOT_EQUAL = "Equal States: the state machines differ at index .*";
  private static final String NOT_DETERMINISTIC = "(" + NOT_EQUAL + "|" + SECOND_RUN_DIFFERS + ")";
  private static final String NOT_LINEARIZABLE =
      "Not linearizable: an order was found for \\d+ of \\d+ completed operations";

  static void mustFail(Workload<?, ?, ?, ?> workload, String pattern) {
    AssertionError failure =
        catchThrowableOfType(
            AssertionError.class, () -> Simulation.of(workload, FileStorage::open).run(SEEDS));
    assertThat(failure).as("nothing was found in %d seeds", SEEDS).isNotNull();
    String message = failure.getMessage();
    assertThat(message).containsPattern("\\Aseed \\d+ failed: " + pattern);
    String seed = message.split(" ", 3)[1];
    assertThat(message)
        .containsPattern("\nReplay it: mvn test -Dtest=\\w+Test#\\w+ -Dbalsa.seed=" + seed + "\n");
    if (failure.getCause() != null) {
      assertThat(message)
          .contains("RunParameters[nodes=", "Time line, in virtual seconds:\n")
          .containsPattern("The last decisions of each node:\nn[1-9]:\n"); // not all start at once
    }
  }

  static void mustFail(Supplier<SimpleCounter.Machine> machine, String pattern) {
    mustFail(new SimpleCounter(machine), pattern);
  }

  @Test
  void passesACorrectStateMachine() {
    Simulation.of(new SimpleCounter(SimpleCounter.Machine::new), FileStorage::open).run(3);
  }

  /** Returns null, which equals an empty result. After a restore it returns an empty array. */
  private static final class NullResult extends SimpleCounter.Machine {
    private byte[] response;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      super.apply(context, command);
      return response;
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      super.restore(snapshot);
      response = new byte[0];
    }
  }

  @Test
  void treatsNullAsEmptyResult() {
    SimpleCounter silent =
        new SimpleCounter(NullResult::new) {
          @Override
          public CompletableFuture<Long> execute(RaftNode<Machine> node, Boolean increases) {
            return increases
                ? node.proposeAtMostOnce(new byte[1]).thenApply(response -> (long) response.length)
                : super.execute(node, false);
          }

          @Override
          public boolean accepts(Boolean increases, Long specified, Long observed) {
            return increases ? observed == 0 : specified.equals(observed);
          }
        };
    Simulation.of(silent, FileStorage::open).run(2);
  }

  // ---- not deterministic

  private static final class ClockBased extends SimpleCounter.Machine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      number += System.nanoTime() / 1_000 % 100 == 0 ? 2 : 1;
      return encode(number);
    }
  }

  @Test
  void cl10_detectsUseOfAClock() {
    mustFail(ClockBased::new, NOT_DETERMINISTIC);
  }

  private static final class RandomBased extends SimpleCounter.Machine {
    private final Random random = new Random();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return random.nextInt(100) == 0 ? encode(number) : super.apply(context, command);
    }
  }

  @Test
  void cl10_detectsRandomNumbers() {
    mustFail(RandomBased::new, NOT_DETERMINISTIC);
  }

  /** The results are right, but the state depends on an order that differs between processes. */
  private static final class HashOrdered extends SimpleCounter.Machine {
    private final Set<Object> objects = new HashSet<>();
    private Object first;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      objects.add(new Object());
      first = objects.iterator().next();
      return super.apply(context, command);
    }

    int state() {
      return first == null ? 0 : first.hashCode();
    }
  }

  @Test
  void cl10_detectsHashOrderInHiddenState() {
    mustFail(
        new SimpleCounter(HashOrdered::new) {
          @Override
          public Object state(Machine machine) {
            return ((HashOrdered) machine).state();
          }
        },
        "(Equal States: |states differ after the same commands: n\\d |"
            + "the state machine of n\\d differs from its snapshot after the restore|"
            + SECOND_RUN_DIFFERS
            + ")");
  }

  private static final class PartlyRestored extends SimpleCounter.Machine {
    private long commands;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      commands++;
      return super.apply(context, command);
    }
  }

  @Test
  void detectsHiddenFieldMissingInSnapshot() {
    mustFail(
        new SimpleCounter(PartlyRestored::new) {
          @Override
          public Object state(Machine machine) {
            return ((PartlyRestored) machine).commands;
          }
        },
        "the state machine of n\\d differs from its snapshot after the restore");
  }

  private static final class Shared extends SimpleCounter.Machine {
    private static long sharedNumber;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return encode(++sharedNumber);
    }

    @Override
    long read() {
      return sharedNumber;
    }
  }

  @Test
  void cl10_detectsStaticFields() {
    mustFail(Shared::new, "Equal States: ");
  }

  @Test
  void detectsOwnRandomnessOfTheWorkload() {
    Random random = new Random();
    mustFail(
        new SimpleCounter(SimpleCounter.Machine::new) {
          @Override
          public Boolean next(RandomGenerator ignored) {
            return random.nextBoolean();
          }
        },
        SECOND_RUN_DIFFERS);
  }

  // ---- the same everywhere, and wrong

  private static final class LosingUpdates extends SimpleCounter.Machine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      byte[] response = super.apply(context, command);
      if (context.index() % 100 == 99) {
        number--;
      }
      return response;
    }
  }

  @Test
  void detectsLostUpdates() {
    mustFail(LosingUpdates::new, NOT_LINEARIZABLE);
  }

  private static final class RepeatingUpdates extends SimpleCounter.Machine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (context.index() % 100 == 99) {
        super.apply(context, command);
      }
      return super.apply(context, command);
    }
  }

  @Test
  void detectsRepeatedUpdates() {
    mustFail(RepeatingUpdates::new, NOT_LINEARIZABLE);
  }

  private static final class Cached extends SimpleCounter.Machine {
    private long cached;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      byte[] response = super.apply(context, command);
      if (number % 4 == 0) {
        cached = number;
      }
      return response;
    }

    @Override
    long read() {
      return cached;
    }
  }

  @Test
  void detectsReadsFromACache() {
    mustFail(Cached::new, NOT_LINEARIZABLE);
  }

  // ---- requests

  /** A counter with other requests. */
  private static SimpleCounter withIncrease(
      Function<RaftNode<?>, CompletableFuture<Long>> increase, boolean stale) {
    return new SimpleCounter(SimpleCounter.Machine::new) {
      @Override
      public CompletableFuture<Long> execute(RaftNode<Machine> node, Boolean increases) {
        if (increases) {
          return increase.apply(node);
        }
        return stale
            ? node.staleRead(Staleness.any(), Machine::read).thenApply(StaleRead::value)
            : super.execute(node, false);
      }
    };
  }

  @Test
  void detectsStaleReads() {
    mustFail(withIncrease(SimpleCounter::increase, true), NOT_LINEARIZABLE);
  }

  private static CompletableFuture<Long> increaseWithRetry(RaftNode<?> node) {
    return SimpleCounter.increase(node)
        .exceptionallyCompose(e ->
            e instanceof CompletionException c && c.getCause() instanceof OutcomeUnknownException
                ? SimpleCounter.increase(node)
                : CompletableFuture.failedFuture(e));
  }

  @Test
  void cl01_detectsRetryAfterUnknownOutcome() {
    mustFail(withIncrease(BadStateMachinesTest::increaseWithRetry, false), NOT_LINEARIZABLE);
  }

  // ---- exceptions

  private static final class Throwing extends SimpleCounter.Machine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (number == 13) {
        throw new IllegalArgumentException("not for me");
      }
      return super.apply(context, command);
    }
  }

  @Test
  void detectsExceptionInApply() {
    mustFail(
        Throwing::new,
        "the state machine of n\\d throws an exception at index \\d+, which pauses or stops the nodes:"
            + " java.lang.IllegalArgumentException: not for me;"
            + " throw a CommandRejectedException for an invalid command");
  }

  private static final class Unreadable extends SimpleCounter.Machine {
    @Override
    long read() {
      throw new IllegalStateException("no reads today");
    }
  }

  @Test
  void detectsExceptionInRead() {
    mustFail(
        Unreadable::new,
        "a request failed with an unexpected exception:"
            + " java.lang.IllegalStateException: no reads today");
  }

  @Test
  void namesExceptionOfTheWorkload() {
    mustFail(
        new SimpleCounter(SimpleCounter.Machine::new) {
          @Override
          public Boolean next(RandomGenerator random) {
            throw new IllegalStateException("no idea");
          }
        },
        "the workload's next throws an exception: java.lang.IllegalStateException: no idea");
  }
}
