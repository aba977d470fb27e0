package io.balsa.raft.table;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The tables of one state machine, and the rule for who sees which version of them.
 *
 * <p>The whole state is one array of immutable {@link Rows}, which never changes once it is
 * published. A command works on a copy of that array in its {@link Transaction}. So a snapshot and
 * a view are references, and a command that throws leaves nothing behind.
 */
final class Tables {
  private final List<Table<?, ?>> declared = new ArrayList<>();
  private boolean isInUse;
  private volatile Rows[] published = {};
  private volatile @Nullable Transaction running;

  /** Without a node, as in a unit test, any code may read. */
  private volatile BooleanSupplier mayRead = () -> true;

  <K, V> Table<K, V> declare(String name, KeyFormat<K> keys, RowFormat<V> rows) {
    Objects.requireNonNull(name, "name");
    if (isInUse) {
      throw new IllegalStateException(
          "the table \"%s\" is declared too late: do that in the initializer of a final field"
              .formatted(name));
    } else if (declared.stream().anyMatch(table -> table.name().equals(name))) {
      throw new IllegalArgumentException("two tables or cells have the name \"" + name + "\"");
    }
    Table<K, V> table = new Table<>(this, declared.size(), name, keys, rows);
    declared.add(table);
    published = empty();
    return table;
  }

  private Rows[] empty() {
    Rows[] state = new Rows[declared.size()];
    Arrays.fill(state, Rows.NONE);
    return state;
  }

  void endDeclarations() {
    isInUse = true;
  }

  void confine(BooleanSupplier isInCall) {
    mayRead = isInCall;
  }

  Rows read(Table<?, ?> table) {
    Transaction transaction = running;
    if (transaction != null && transaction.isOfThisThread()) {
      return transaction.state[table.position];
    } else if (transaction == null && mayRead.getAsBoolean()) {
      return published[table.position];
    }
    throw new IllegalStateException(
        ("only a command or a query can read the table \"%s\", on its own thread: use read(...) on"
                + " the node or the client. To scan on other threads, pass them the table's view()")
            .formatted(table.name()));
  }

  /** Returns the state of the running command, which the caller may change. */
  Rows[] writable(Table<?, ?> table) {
    Transaction transaction = running;
    if (transaction == null || !transaction.isOfThisThread()) {
      throw new IllegalStateException(
          ("only a command can change the table \"%s\", on its own thread, and no constructor or"
                  + " query. In a unit test, use a StateMachineDriver in place of execute(...)")
              .formatted(table.name()));
    }
    return transaction.state;
  }

  Transaction begin(CommandContext context) {
    if (running != null) {
      throw new IllegalStateException("apply(...) was called within a command: use execute(...)");
    }
    Transaction transaction = new Transaction(this, context, published.clone());
    running = transaction;
    return transaction;
  }

  void publish(Rows[] state, CommandContext context) {
    Rows[] before = published;
    for (int i = 0; i < state.length; i++) {
      if (state[i] != before[i]) {
        context.changed(declared.get(i).name());
      }
    }
    published = state;
  }

  void end() {
    running = null;
  }

  long digest() {
    long sum = 0;
    for (Rows rows : published) {
      sum += rows.digest;
    }
    return sum;
  }

  SnapshotWriter snapshot() {
    Rows[] state = published;
    return out -> TableSnapshots.write(declared, state, out);
  }

  void restore(InputStream snapshot) throws IOException {
    published = empty(); // first, or the heap must hold two states
    Rows[] state = empty();
    TableSnapshots.read(snapshot, declared, state);
    published = state;
  }
}
