package io.balsa.raft.table;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftNode;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The rows of a {@link TableStateMachine}, ordered by their keys. A table stores bytes, so a row
 * that it returns is a copy, and only {@link #put} changes it. An access takes logarithmic time.
 *
 * <p>Only a command can change a table. Within a node or the Spring starter, only a command or a
 * query can read it, on its own thread. All other calls throw an {@link IllegalStateException}. A
 * {@link #view} works on any thread, so <b>a parallel stream must use a view</b>: with the table,
 * it would throw on some nodes only, which halts the cluster.
 *
 * <p>A key or a row that cannot be stored causes a {@link CommandRejectedException} with the code
 * {@code balsa.unstorable}, in all methods and views; only a view's {@code get} just finds no row
 * for null. That is null, a text with half a surrogate pair, a key with a null component, a sorted
 * collection with a comparator, a row with more than 200 levels of records, and a record whose
 * constructor changes or refuses its own values.
 *
 * <h2>Keys</h2>
 *
 * <p>The order of keys is the same in each release and JDK, and is that of the view's {@code
 * comparator()}. The type of a table's keys can never change. It is one of these:
 *
 * <ul>
 *   <li>{@code Integer}, {@code Long}, {@code Instant} or {@code Duration}, in natural order.
 *   <li>{@code String}, ordered by code points, or an enum, ordered by name.
 *   <li>{@code byte[]} or {@code UUID}, ordered by unsigned bytes.
 *   <li>A record of these types, ordered by its first component, then by its second, and so on.
 * </ul>
 *
 * <h2>Rows as JSON</h2>
 *
 * <ul>
 *   <li>A row is a record, an enum, a sealed interface of these, or a value: a string, a primitive
 *       or its box, {@code byte[]}, {@code BigInteger}, {@code BigDecimal}, {@code UUID}, {@code
 *       URI}, {@code Currency}, or a value of {@code java.time} other than {@code ZonedDateTime}.
 *       The JDK of each node must know each stored currency and zone.
 *   <li>A component may also be an {@code Optional}, a {@code List}, a {@code Set} or a {@code Map}
 *       of such types, or their {@code Sequenced}, {@code Sorted} and {@code Navigable} interfaces.
 *   <li>Collections are read as unmodifiable. A list and a {@code Sequenced} type keep their order.
 *       A plain set or map is sorted, so that even {@code Set.of} is stored alike on all nodes:
 *       strings and numbers in natural order, and others by their JSON.
 *   <li>A component must keep its type, except among {@code byte}, {@code short}, {@code int} and
 *       {@code long}. A primitive cannot become its box.
 *   <li>A component that is null, an empty collection or optional, or a primitive zero or false is
 *       not stored. So a new component changes no row until it has a value, and a collection or an
 *       optional that was null is read as empty.
 *   <li>The names of components, enum constants and sealed subtypes are stored. After a rename of a
 *       component or a constant, keep its stored name with {@code @JsonProperty}. To remove a
 *       component, name it in {@code @JsonIgnoreProperties}; a row keeps the old value until it is
 *       written again. All other annotations have no effect, so none can hide a part of the state.
 *   <li>A named module must open the package of its records to {@code io.balsa.raft.jackson}.
 * </ul>
 *
 * @param <K> the type of the keys
 * @param <V> the type of the rows
 */
public final class Table<K, V> {
  final int position;
  final KeyFormat<K> keys;
  final RowFormat<V> rows;

  private final Tables tables;
  private final String name;

  Table(Tables tables, int position, String name, KeyFormat<K> keys, RowFormat<V> rows) {
    this.tables = tables;
    this.position = position;
    this.name = name;
    this.keys = keys;
    this.rows = rows;
  }

  /**
   * Returns the name of this table, on any thread. Each write marks it as a changed topic for
   * {@link RaftNode#readWhen}.
   *
   * @return the name from the declaration
   */
  public String name() {
    return name;
  }

  /**
   * Returns the row of a key.
   *
   * @param key the key
   * @return the row, or null if there is none
   */
  public @Nullable V get(K key) {
    return decode(tree().get(encodeKey(key)));
  }

  /**
   * Returns the row of a key, or a default.
   *
   * @param key the key
   * @param absent the result if the key has no row
   * @return the row or the default
   */
  public V getOrDefault(K key, V absent) {
    V row = get(key);
    return row == null ? absent : row;
  }

  /**
   * Returns whether a key has a row, without decoding the row.
   *
   * @param key the key
   * @return true if there is a row
   */
  public boolean containsKey(K key) {
    return tree().containsKey(encodeKey(key));
  }

  /**
   * Returns the number of rows, in constant time.
   *
   * @return the number
   */
  public int size() {
    return tree().size();
  }

  /**
   * Adds or replaces the row of a key.
   *
   * @param key the key
   * @param row the row
   * @return the previous row, or null if there was none
   */
  public @Nullable V put(K key, V row) {
    Rows[] state = tables.writable(this);
    byte[] bytes = encodeKey(key);
    byte[] old = state[position].tree.get(bytes);
    String part = "key";
    try {
      if (old == null) {
        keys.checkReadsBack(bytes);
      }
      part = "row";
      state[position] = state[position].with(name, bytes, old, rows.encode(row));
    } catch (RuntimeException e) {
      throw unstorable(part, e);
    }
    return decode(old);
  }

  /**
   * Removes the row of a key, if there is one.
   *
   * @param key the key
   * @return the previous row, or null if there was none
   */
  public @Nullable V remove(K key) {
    Rows[] state = tables.writable(this);
    byte[] bytes = encodeKey(key);
    byte[] old = state[position].tree.get(bytes);
    if (old != null) {
      state[position] = state[position].with(name, bytes, old, null);
    }
    return decode(old);
  }

  /**
   * Adds a row, or combines it with the present one, as in {@code visits.merge(page, 1L,
   * Long::sum)}.
   *
   * @param key the key
   * @param row the row for a key that has none
   * @param combiner gets the present row and {@code row}, and returns the new row, or null to
   *     remove it
   * @return the new row, or null if it was removed
   */
  public @Nullable V merge(
      K key, V row, BiFunction<? super V, ? super V, ? extends @Nullable V> combiner) {
    V old = get(key);
    if (old == null || row == null) { // put refuses null
      put(key, row);
      return row;
    }
    V merged = combiner.apply(old, row);
    if (merged == null) {
      remove(key);
    } else {
      put(key, merged);
    }
    return merged;
  }

  /** Removes all rows, in constant time. */
  public void clear() {
    tables.writable(this)[position] = Rows.NONE;
  }

  /**
   * Returns the rows of this moment, in constant time. The view never changes, so a query can
   * return it, and any thread can scan it while commands go on. A command can change the table
   * while it iterates over a view. All views of one query show the same moment.
   *
   * @return an unmodifiable map, which decodes each key and row on access. As long as it is
   *     reachable, it keeps the rows that later commands replace in memory
   */
  public NavigableMap<K, V> view() {
    return view(tree());
  }

  /**
   * Returns the part of the {@link #view} whose keys have a prefix, in logarithmic time.
   *
   * @param prefix for a text or a {@code byte[]} as the key, its beginning. For a record, its first
   *     components, which must be equal: {@code withPrefix("ann")} does not find {@code "anna"}
   * @return an unmodifiable map
   * @throws IllegalArgumentException if the prefix does not have the types of the key
   */
  public NavigableMap<K, V> withPrefix(Object... prefix) {
    keys.checkPrefix(prefix);
    byte[] from;
    try {
      from = keys.encodePrefix(prefix);
    } catch (RuntimeException e) {
      throw unstorable("key", e);
    }
    int last = from.length - 1;
    while (last >= 0 && from[last] == (byte) 0xff) {
      last--;
    }
    if (last < 0) {
      return view(tree().tailMap(from));
    }
    byte[] to = Arrays.copyOf(from, last + 1);
    to[last]++;
    return view(tree().subMap(from, to));
  }

  private NavigableMap<K, V> view(TreePMap<byte[], byte[]> tree) {
    return new TableView<>(this, tree);
  }

  private TreePMap<byte[], byte[]> tree() {
    return tables.read(this).tree;
  }

  byte[] encodeKey(@Nullable Object key) {
    try {
      return keys.encode(key);
    } catch (RuntimeException e) {
      throw unstorable("key", e);
    }
  }

  @Nullable V decode(byte @Nullable [] row) {
    return row == null ? null : rows.decode(row);
  }

  private CommandRejectedException unstorable(String what, RuntimeException cause) {
    return CommandRejectedException.withCode(
        "balsa.unstorable",
        "invalid %s for the table \"%s\": %s".formatted(what, name, InvalidValue.describe(cause)));
  }

  @Override
  public String toString() {
    return "table " + name;
  }
}
