package io.balsa.raft.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Timers;
import io.balsa.raft.internal.value.CommandContextRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The mistakes that a state machine with tables cannot make. */
class TableStateMachineTest {
  static class Store extends Scripted {
    final Table<String, String> entries = table("entries", String.class, String.class);
    final Cell<Long> lastId = cell("lastId", long.class);

    @Override
    protected void onSessionsEnded(CommandContext context, List<Long> sessions) {
      entries.put("ended", sessions.toString());
      if (sessions.contains(13L)) {
        throw new CommandRejectedException("unlucky");
      }
    }
  }

  private final Store store = new Store();
  private final List<String> effects = new ArrayList<>();
  private final Timers timers =
      new Timers() {
        @Override
        public void schedule(String name, Duration logTime, byte[] command) {
          effects.add("schedule " + name + Arrays.toString(command));
        }

        @Override
        public void cancel(String name) {
          effects.add("cancel " + name);
        }
      };
  private final CommandContext context =
      new CommandContextRecord(
          7,
          Duration.ofSeconds(8),
          9,
          2,
          timers,
          topic -> effects.add("changed " + topic),
          problem -> effects.add("problem " + problem));

  private void changeEverything(CommandContext command) {
    byte[] bytes = {1};
    store.entries.put("a", "1");
    store.lastId.merge(1L, Long::sum);
    command.timers().schedule("t", Duration.ZERO, bytes);
    bytes[0] = 2;
    command.timers().cancel("u");
    command.changed("a");
    command.reportProblem("full");
  }

  @Test
  void effectsOfACommandArriveTogether() {
    store.command(
        context,
        command -> {
          changeEverything(command);
          assertThat(effects).containsExactly("problem full");
          assertThat(
                  List.of(command.index(), command.logTime(), command.session(), command.version()))
              .isEqualTo(List.of(7L, Duration.ofSeconds(8), 9L, 2));
        });

    assertThat(effects)
        .containsExactly(
            "problem full",
            "schedule t[1]",
            "cancel u",
            "changed a",
            "changed entries",
            "changed lastId");
    assertThat(store.entries.view()).isEqualTo(Map.of("a", "1"));
    assertThat(store.lastId.get()).isEqualTo(1);
  }

  @Test
  void commandThatThrowsLeavesOnlyItsProblem() {
    for (RuntimeException failure :
        List.of(new CommandRejectedException("no"), new ArithmeticException())) {
      effects.clear();
      assertThatThrownBy(() ->
              store.command(
                  context,
                  command -> {
                    changeEverything(command);
                    throw failure;
                  }))
          .isSameAs(failure);

      assertThat(effects).containsExactly("problem full");
      assertThat(store.image()).isEqualTo(new Store().image());
      assertThat(store.digest()).isZero();
    }
  }

  @Test
  void commandWithoutAWriteWakesNoQuery() {
    store.command(context, _ -> store.entries.remove("absent"));

    assertThat(effects).isEmpty();
  }

  @Test
  void endOfSessionsIsAtomicToo() {
    store.sessionsEnded(context, List.of(12L));
    assertThatThrownBy(() -> store.sessionsEnded(context, List.of(13L))).hasMessage("unlucky");

    assertThat(store.entries.get("ended")).isEqualTo("[12]");
    assertThat(effects.getLast()).startsWith("problem").endsWith("unlucky");
  }

  @Test
  void cellIsEmptyUntilItIsSet() {
    assertThat(store.lastId.get()).isNull();
    assertThat(store.lastId.getOrDefault(5L)).isEqualTo(5);

    store.command(() -> store.lastId.set(0L));
    assertThat(store.lastId.getOrDefault(5L)).isZero();

    store.command(store.lastId::clear);
    assertThat(store.digest()).isZero();
  }

  @Test
  void snapshotKeepsItsMoment() throws IOException {
    store.command(() -> store.entries.put("a", "1"));
    byte[] expected = store.image();
    SnapshotWriter writer = store.snapshot();
    store.command(() -> store.entries.put("a", "2"));
    store.restoreFrom(new Store());

    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writer.writeTo(out);
    assertThat(out.toByteArray()).isEqualTo(expected);
  }

  @Test
  void restoreRefusesEachTruncationAndKeepsNoOldState() {
    store.command(() -> changeEverything(context));
    byte[] image = store.image();
    for (int length = 0; length <= image.length + 1; length++) {
      byte[] cut = Arrays.copyOf(image, length);
      Throwable failure = catchThrowable(() -> store.restore(new ByteArrayInputStream(cut)));

      assertThat(failure instanceof IOException).isEqualTo(length != image.length);
      assertThat(store.entries.size()).isEqualTo(length == image.length ? 1 : 0);
    }
  }

  @Test
  void restoreNamesAForeignOrLaterFormat() {
    byte[] later = store.image();
    later[7] = 2;

    assertThatThrownBy(() -> store.restore(new ByteArrayInputStream(later)))
        .hasMessageContaining("format 2");
    assertThatThrownBy(() -> store.restore(new ByteArrayInputStream(new byte[] {'{', '}'})))
        .hasMessageContaining("not written by a TableStateMachine");
  }

  @Test
  void otherThreadOfACommandCanUseOnlyAView() {
    store.command(() -> {
      store.entries.put("a", "1");
      Map<String, String> view = store.entries.view();

      assertThat(onOtherThread(() -> view.get("a"))).isEqualTo("1");
      assertThatThrownBy(() -> onOtherThread(() -> store.entries.get("a")))
          .hasMessageContaining("view()");
      assertThatThrownBy(() -> onOtherThread(() -> store.entries.put("a", "2")))
          .hasMessageContaining("only a command");
    });
  }

  private static Object onOtherThread(Supplier<?> call) {
    return CompletableFuture.supplyAsync(call, Thread::startVirtualThread).join();
  }

  @Test
  void commandCanRemoveTheRowsThatItIterates() {
    store.command(() -> List.of("a", "b", "c").forEach(key -> store.entries.put(key, key)));
    store.command(() -> store.entries.view().headMap("c").keySet().forEach(store.entries::remove));

    assertThat(store.entries.view()).containsOnlyKeys("c");
  }

  @Test
  void onlyACommandCanWrite() {
    class Filled extends Store {
      Filled() {
        entries.put("a", "1");
      }
    }

    assertThatThrownBy(Filled::new).hasMessageContaining("only a command can change");
    assertThatThrownBy(store.lastId::clear).hasMessageContaining("\"lastId\"");
    assertThatThrownBy(() -> store.entries.remove("a")).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> store.command(() -> store.command(() -> {})))
        .hasMessageContaining("within a command");
  }

  static class Counting extends Store {
    long count;
  }

  static class Derived extends Counting {}

  static class Switching extends Store {
    Table<String, String> current = entries;
  }

  @Test
  void stateInAFieldIsRefused() {
    assertThatThrownBy(Derived::new).hasMessageContaining("Counting.count");
    assertThatThrownBy(Switching::new).hasMessageContaining("Switching.current");
  }

  @Test
  void tableIsDeclaredOnceAndBeforeTheFirstUse() {
    assertThatThrownBy(() -> store.cell("entries", String.class))
        .hasMessageContaining("two tables or cells");
    assertThatThrownBy(() -> store.command(() -> store.cell("late", String.class)))
        .hasMessageContaining("\"late\" is declared too late");
  }
}
