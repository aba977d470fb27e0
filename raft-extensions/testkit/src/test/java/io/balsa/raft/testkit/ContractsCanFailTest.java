package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Breaks each rule of the contracts on purpose, and expects the contract to fail. */
@Tag("slow")
class ContractsCanFailTest {
  /** A state machine without a state: only its responses matter. */
  @FunctionalInterface
  private interface Stateless extends StateMachine {
    @Override
    default SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    default void restore(InputStream snapshot) {}
  }

  /** The contract for any state machine. */
  private static final class Machines extends StateMachineContract<StateMachine> {
    private final Supplier<? extends StateMachine> fresh;
    private final boolean respondsToInvalidCommands;

    Machines(Supplier<? extends StateMachine> fresh, boolean respondsToInvalidCommands) {
      this.fresh = fresh;
      this.respondsToInvalidCommands = respondsToInvalidCommands;
    }

    @Override
    protected StateMachine stateMachine() {
      return fresh.get();
    }

    @Override
    protected byte[] command(RandomGenerator random) {
      byte[] command = new byte[4];
      random.nextBytes(command);
      return command;
    }

    @Override
    protected boolean respondsToInvalidCommands() {
      return respondsToInvalidCommands;
    }

    Map<String, ThrowingCallable> tests() {
      Map<String, ThrowingCallable> tests = new LinkedHashMap<>();
      tests.put("steps", this::equalCommandsGiveEqualResponsesAndStates);
      tests.put("replay", this::replayGivesEqualResponsesAndStates);
      tests.put("environment", this::clockLocaleTimeZoneAndMemoryHaveNoInfluence);
      tests.put("command", this::commandsAreNotModified);
      tests.put("response", this::responsesAreNotModifiedLater);
      tests.put("snapshot", this::restoredReplicaBehavesLikeOneThatNeverStopped);
      tests.put("invalid", this::invalidCommandsHaveTheSameEffectEverywhere);
      tests.put("index", this::appliedIndexFollowsBatchesAndSnapshots);
      return tests;
    }
  }

  private static List<String> red(Map<String, ThrowingCallable> tests) {
    List<String> red = new ArrayList<>();
    tests.forEach((name, test) -> {
      Throwable failure = catchThrowable(test);
      if (failure != null) {
        assertThat(failure).as(name).isInstanceOf(AssertionError.class);
        red.add(name);
      }
    });
    return red;
  }

  private static List<String> red(Supplier<Stateless> fresh) {
    return red(new Machines(fresh, false).tests());
  }

  private static byte[] bytes(Object response) {
    return response.toString().getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void acceptsCorrectStateMachine() {
    assertThat(red(() -> (context, command) -> bytes(context.index() + command.length))).isEmpty();
    assertThat(red(() -> (context, command) -> null)).isEmpty();
  }

  @Test
  void detectsIdentityHashCodes() {
    Supplier<Stateless> fresh =
        () -> {
          Set<Object> seen = new HashSet<>();
          Map<Object, Integer> numbers = new IdentityHashMap<>();
          return (context, command) -> {
            Object key = new Object();
            seen.add(key);
            numbers.put(key, numbers.size());
            return bytes(seen.stream().map(numbers::get).toList());
          };
        };
    assertThat(red(fresh)).contains("steps", "replay", "environment", "invalid");
  }

  @Test
  void detectsClocks() {
    assertThat(red(() -> (context, command) -> bytes(System.nanoTime())))
        .contains("steps", "replay", "environment", "invalid");
    assertThat(red(() -> (context, command) -> bytes(System.currentTimeMillis() / 1000)))
        .contains("environment");
    assertThat(red(() -> (context, command) -> bytes(LocalDate.now()))).contains("environment");
  }

  @Test
  void detectsATimerFromTheWallClock() {
    assertThat(
            red(() ->
                (context, command) -> {
                  context
                      .timers()
                      .schedule("lease", Duration.ofMillis(System.currentTimeMillis()), command);
                  return null;
                }))
        .contains("environment");
  }

  @Test
  void detectsRandomNumbers() {
    assertThat(red(() -> (context, command) -> bytes(new Random().nextLong())))
        .contains("steps", "replay", "environment", "invalid");
  }

  @Test
  void detectsSharedState() {
    AtomicInteger shared = new AtomicInteger();
    assertThat(red(() -> (context, command) -> bytes(shared.incrementAndGet())))
        .contains("steps", "replay", "environment", "invalid");
  }

  @Test
  void detectsLocaleDependence() {
    assertThat(red(() -> (context, command) -> bytes("TITLE".toLowerCase())))
        .containsExactly("environment");
    assertThat(red(() -> (context, command) -> bytes(String.format("%d", context.index()))))
        .containsExactly("environment");
  }

  @Test
  void detectsModifiedArrays() {
    Supplier<Stateless> changing =
        () ->
            (context, command) -> {
              if (command.length > 0) {
                command[0]++;
              }
              return command;
            };
    assertThat(red(changing)).containsExactly("command");
    Supplier<Stateless> sharing =
        () -> {
          byte[] response = new byte[1];
          return (context, command) -> {
            response[0]++;
            return response;
          };
        };
    assertThat(red(sharing)).containsExactly("response", "snapshot"); // the state is empty
  }

  @Test
  void detectsExceptionsForInvalidCommands() {
    Supplier<Stateless> throwing =
        () ->
            (context, command) -> {
              if (command.length != 4) {
                throw new IllegalArgumentException("not four bytes");
              }
              return command;
            };
    assertThat(red(throwing)).isEmpty();
    assertThat(red(new Machines(throwing, true).tests())).containsExactly("invalid");
    AtomicInteger calls = new AtomicInteger();
    Supplier<Stateless> wavering =
        () ->
            (context, command) -> {
              if (command.length < 4 && calls.incrementAndGet() % 2 == 0) {
                throw new IllegalArgumentException("too short, sometimes");
              }
              return command;
            };
    assertThat(red(wavering)).containsExactly("invalid");
  }

  /** Counts its commands; subclasses contain mistakes. */
  private static class Counting implements StateMachine {
    int count;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return bytes(++count);
    }

    @Override
    public SnapshotWriter snapshot() {
      int captured = count;
      return out -> out.write(captured);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = snapshot.read();
    }
  }

  private static List<String> redOf(Supplier<Counting> fresh) {
    return red(new Machines(fresh, true).tests());
  }

  @Test
  void detectsARejectionThatChangesTheState() {
    Supplier<Counting> rejectingLate =
        () ->
            new Counting() {
              @Override
              public byte[] apply(CommandContext context, byte[] command) {
                count = (count + 1) % 256;
                if (command.length == 0) {
                  throw new CommandRejectedException("empty");
                }
                return null;
              }

              @Override
              public long digest() {
                return count;
              }
            };
    assertThat(redOf(rejectingLate)).containsExactly("invalid");
  }

  @Test
  void detectsWrongSnapshots() {
    assertThat(redOf(Counting::new)).isEmpty();
    Supplier<Counting> writingLater =
        () ->
            new Counting() {
              @Override
              public SnapshotWriter snapshot() {
                return out -> out.write(count);
              }
            };
    assertThat(redOf(writingLater)).containsExactly("snapshot");
    Supplier<Counting> addingToOldState =
        () ->
            new Counting() {
              @Override
              public void restore(InputStream image) throws IOException {
                count += image.read();
              }
            };
    assertThat(redOf(addingToOldState)).containsExactly("snapshot");
  }

  @Test
  void detectsEndsOfSessionsThatTheSnapshotLacks() {
    Supplier<Counting> fresh =
        () ->
            new Counting() {
              private int ended;

              @Override
              public void sessionsEnded(CommandContext context, List<Long> sessions) {
                ended += sessions.size();
              }

              @Override
              public long digest() {
                return ended;
              }
            };
    assertThat(redOf(fresh)).containsExactly("snapshot");
  }

  /** Schedules a timer with the first command of each process. */
  private static Supplier<Stateless> schedulingOnce(UnaryOperator<Duration> time) {
    return () -> {
      AtomicInteger commands = new AtomicInteger();
      return (context, command) -> {
        if (commands.getAndIncrement() == 0 || command.length == 0) {
          context.timers().schedule("tick", time.apply(context.logTime()), new byte[0]);
        }
        return null;
      };
    };
  }

  @Test
  void detectsATimerThatARestoreMoves() {
    assertThat(red(schedulingOnce(now -> now.plusSeconds(60)))).containsExactly("snapshot");
  }

  @Test
  void acceptsATimerThatIsScheduledAgainUnchanged() {
    assertThat(red(schedulingOnce(now -> Duration.ofSeconds(Long.MAX_VALUE)))).isEmpty();
    assertThat(red(schedulingOnce(now -> Duration.ZERO))).isEmpty();
  }

  @Test
  void reportsTheRuleAndOnlyTheFirstDifference() {
    AtomicInteger shared = new AtomicInteger();
    String padding = "x".repeat(5000);
    Stateless machine =
        (context, command) -> bytes("\0" + padding + "call " + shared.incrementAndGet() + padding);
    assertThat(
            catchThrowable(new Machines(() -> machine, false).tests().get("replay")).getMessage())
        .contains("deterministic", "call 1x", "call 201x")
        .hasLineCount(4)
        .hasSizeLessThan(600);
  }

  /** Its whole state is the applied index; subclasses contain mistakes. */
  private static class OnDisk implements StateMachine {
    long index;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      index = context.index();
      return null;
    }

    @Override
    public void batchApplied(long lastIndex) {
      index = lastIndex;
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = bytes(index);
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      index = Long.parseLong(new String(snapshot.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  void detectsAWrongAppliedIndex() {
    class IgnoringBatches extends OnDisk {
      @Override
      public void batchApplied(long lastIndex) {}
    }
    class KeepingItsIndex extends OnDisk {
      @Override
      public void restore(InputStream snapshot) {}
    }
    assertThat(red(new Machines(OnDisk::new, true).tests())).isEmpty();
    assertThat(red(new Machines(IgnoringBatches::new, true).tests())).containsExactly("index");
    assertThat(red(new Machines(KeepingItsIndex::new, true).tests())).containsExactly("index");
  }
}
