package io.balsa.raft.coordination;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;

/**
 * The key of a claim or a map entry in a sorted index, which finds everything that expires with a
 * given session, or at a given log time.
 *
 * @param end the id of the session, or the log time in milliseconds, depending on the index
 * @param container the name of the lock or map
 * @param key the number of the claim, or the key of the entry
 */
record Expiry<K extends Comparable<K>>(long end, String container, K key)
    implements Comparable<Expiry<K>> {
  private static final Comparator<Expiry<?>> BY_END_AND_CONTAINER =
      Comparator.<Expiry<?>>comparingLong(Expiry::end).thenComparing(Expiry::container);

  @Override
  public int compareTo(Expiry<K> other) {
    int order = BY_END_AND_CONTAINER.compare(this, other);
    return order == 0 ? key.compareTo(other.key) : order;
  }

  /**
   * Removes and returns the keys with the given {@code end}; {@code lowest} is the smallest key.
   */
  static <K extends Comparable<K>> List<Expiry<K>> take(
      NavigableSet<Expiry<K>> keys, long end, K lowest) {
    var found = keys.subSet(new Expiry<>(end, "", lowest), new Expiry<>(end + 1, "", lowest));
    List<Expiry<K>> taken = List.copyOf(found);
    found.clear();
    return taken;
  }
}
