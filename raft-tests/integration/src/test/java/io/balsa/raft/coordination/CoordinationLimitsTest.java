package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Session;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import io.balsa.raft.coordination.CoordinationCommand.Add;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Release;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationResult.Status;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.testkit.StateMachineDriver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The limits count memory from the second log format on. An older log keeps its results, and its
 * state stays usable above the limits.
 */
@Tag("slow")
class CoordinationLimitsTest {
  private static final String LONG_NAME = "n".repeat(990);

  private CoordinationState state = new CoordinationState();
  private Session session = new StateMachineDriver<>(state).openSession();

  private CoordinationResult execute(CoordinationCommand command) {
    return command.send(session::propose).join();
  }

  /** Returns the number of commands before the first refusal. */
  private int fill(int max, IntFunction<CoordinationCommand> command) {
    int count = 0;
    while (count < max && execute(command.apply(count)).status() != Status.FULL) {
      count++;
    }
    return count;
  }

  private void restoreInLatestFormat() throws IOException {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    state.snapshot().writeTo(image);
    state = new CoordinationState();
    state.useFormat(LogFormat.LATEST);
    state.restore(new ByteArrayInputStream(image.toByteArray()));
    session = new StateMachineDriver<>(state).openSession();
  }

  @Test
  void countersHave64MiB() throws IOException {
    IntFunction<CoordinationCommand> add = i -> new Add(LONG_NAME + (100_000 + i), 1);
    state.useFormat(LogFormat.LATEST);
    int count = fill(70_000, add);
    assertThat(count).isEqualTo((64 << 20) / (100 + 996));
    state.useFormat(LogFormat.FIRST);
    assertThat(execute(add.apply(count)).status()).isEqualTo(Status.DONE);
    restoreInLatestFormat();
    assertThat(execute(add.apply(count)).value()).isEqualTo(2);
    assertThat(execute(new Add("new", 1)).status()).isEqualTo(Status.FULL);
  }

  @Test
  void claimsHave48MiB() throws IOException {
    IntFunction<Acquire> acquire = i -> new Acquire(LONG_NAME + (100_000 + i), 1, true);
    long first = execute(acquire.apply(-1)).value();
    state.useFormat(LogFormat.LATEST);
    int count = 1 + fill(30_000, acquire::apply);
    assertThat(count).isEqualTo((48 << 20) / (350 + 2 * 996));
    assertThat(execute(new Release(acquire.apply(-1).lock(), first, 0)).status())
        .isEqualTo(Status.DONE);
    assertThat(fill(2, acquire::apply)).as("after the release").isEqualTo(1);
    state.useFormat(LogFormat.FIRST);
    assertThat(fill(2, acquire::apply)).isEqualTo(2);
    restoreInLatestFormat();
    assertThat(execute(new Acquire("new", 1, true)).status()).isEqualTo(Status.FULL);
  }

  private static Write write(String map, String key, String value, Lifetime lifetime) {
    return new Write(map, List.of(new Change(key, value, MapTable.ANY, lifetime)));
  }

  /** One such character doubles the size of a string in the heap. */
  @Test
  void valuesBeyondLatin1CountTwice() {
    String value = "\u20ac" + "v".repeat(59_999);
    assertThat(fill(1_000, i -> write("m", "k" + i, value, Lifetime.UNLIMITED))).isEqualTo(1_000);
    state.useFormat(LogFormat.LATEST);
    assertThat(execute(write("m", "new", "", Lifetime.UNLIMITED)).status()).isEqualTo(Status.FULL);
    assertThat(fill(1_000, i -> write("m", "k" + i, value, Lifetime.UNLIMITED))).isEqualTo(1_000);
    assertThat(fill(1_000, i -> write("m", "k" + i, null, Lifetime.UNLIMITED))).isEqualTo(1_000);
    assertThat(fill(1_000, i -> write("m", "k" + (1_000 + i), value, Lifetime.UNLIMITED)))
        .isEqualTo((64 << 20) / (250 + 6 + 120_000));
  }

  @Test
  void mapsAndLifetimesCount() {
    state.useFormat(LogFormat.LATEST);
    assertThat(fill(200_000, i -> write("m" + (100_000 + i), "k", "", Lifetime.ofProcess())))
        .isEqualTo((64 << 20) / (250 + 100 + 250 + 8));
  }
}
