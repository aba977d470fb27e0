package io.balsa.raft.table;

import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A single value of a {@link TableStateMachine}, such as the latest id. It is empty at first, and
 * has the same rules for threads, types and failures as a row of a {@link Table}.
 *
 * @param <V> the type of the value
 */
public final class Cell<V> {
  record Key() {}

  private static final Key KEY = new Key();

  private final Table<Key, V> table;

  Cell(Table<Key, V> table) {
    this.table = table;
  }

  /**
   * Returns the name of this cell, which is also its topic, on any thread.
   *
   * @return the name from the declaration
   */
  public String name() {
    return table.name();
  }

  /**
   * Returns the value.
   *
   * @return the value, or null if the cell is empty
   */
  public @Nullable V get() {
    return table.get(KEY);
  }

  /**
   * Returns the value, or a default.
   *
   * @param absent the result if the cell is empty
   * @return the value or the default
   */
  public V getOrDefault(V absent) {
    return table.getOrDefault(KEY, absent);
  }

  /**
   * Replaces the value.
   *
   * @param value the new value
   */
  public void set(V value) {
    table.put(KEY, value);
  }

  /**
   * Sets a value, or combines it with the present one, as in {@code lastId.merge(1L, Long::sum)}.
   *
   * @param value the value for an empty cell
   * @param combiner gets the present value and {@code value}, and returns the new value
   * @return the new value
   */
  public V merge(V value, BinaryOperator<V> combiner) {
    V old = get();
    V merged = old == null || value == null ? value : combiner.apply(old, value);
    set(merged);
    return merged;
  }

  /** Removes the value. */
  public void clear() {
    table.clear();
  }

  @Override
  public String toString() {
    return "cell " + name();
  }
}
