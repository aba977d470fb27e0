package io.balsa.raft.benchmarks;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** A subject of the {@link StoreBenchmark}. All subjects have the same commands and results. */
@NullMarked
interface Store extends TypedStateMachine<Store.Command, String> {
  sealed interface Command {}

  record Put(String key, String value) implements Command {
    public Put {
      Objects.requireNonNull(key);
      Objects.requireNonNull(value);
    }
  }

  RequestCodec<Command, String> CODEC = JsonCodec.of(Command.class, String.class);

  int size();

  /** Returns all entries, for a scan on another thread. */
  Map<String, ?> view();

  /** The stores that the benchmark compares. */
  enum Subject {
    BY_HAND("by hand", HandWrittenStore::new),
    TABLE("table", () -> new OnTable<>(String.class, (_, value) -> value)),
    RECORDS("table of records", () -> new OnTable<>(Versioned.class, Versioned::new));

    final String title;
    final Supplier<Store> factory;

    Subject(String title, Supplier<Store> factory) {
      this.title = title;
      this.factory = factory;
    }
  }

  record Versioned(long version, String value) {}

  /** Keeps the entries in a table with JSON rows. */
  final class OnTable<V> extends TableStateMachine<Command, String> implements Store {
    private final Table<String, V> entries;
    private final transient BiFunction<Long, String, V> rowOfIndexAndValue;

    OnTable(Class<V> rows, BiFunction<Long, String, V> rowOfIndexAndValue) {
      super(CODEC);
      this.entries = table("entries", String.class, rows);
      this.rowOfIndexAndValue = rowOfIndexAndValue;
    }

    @Override
    public String execute(CommandContext context, Command command) {
      return switch (command) {
        case Put(String key, String value) -> {
          entries.put(key, rowOfIndexAndValue.apply(context.index(), value));
          yield value;
        }
      };
    }

    @Override
    public int size() {
      return entries.size();
    }

    @Override
    public Map<String, ?> view() {
      return entries.view();
    }
  }
}
