package io.balsa.raft.coordination;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;

/**
 * Says when a claim or a map entry ends. Sorted sets of these records find all claims and entries
 * that end with a session, or at a time.
 *
 * @param end a session or a log time
 * @param container the name of the lock or map
 * @param key the claim, or the key of the entry
 */
record Ending<K extends Comparable<K>>(long end, String container, K key)
    implements Comparable<Ending<K>> {
  private static final Comparator<Ending<?>> BY_END_AND_CONTAINER =
      Comparator.<Ending<?>>comparingLong(Ending::end).thenComparing(Ending::container);

  @Override
  public int compareTo(Ending<K> other) {
    int order = BY_END_AND_CONTAINER.compare(this, other);
    return order == 0 ? key.compareTo(other.key) : order;
  }

  /** Removes the elements with an end, and returns them in their order. */
  static <K extends Comparable<K>> List<Ending<K>> take(
      NavigableSet<Ending<K>> endings, long end, K lowest) {
    var found = endings.subSet(new Ending<>(end, "", lowest), new Ending<>(end + 1, "", lowest));
    List<Ending<K>> taken = List.copyOf(found);
    found.clear();
    return taken;
  }
}
