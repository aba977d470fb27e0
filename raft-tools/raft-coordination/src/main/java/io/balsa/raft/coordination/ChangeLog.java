package io.balsa.raft.coordination;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the latest changes in all maps, for watches. The changes are not part of snapshots: a
 * watch that is further behind gets all entries of its map.
 */
final class ChangeLog {
  static final int SIZE = 10_000;

  /**
   * A change of a key.
   *
   * @param previous the index of the change before in the same map, or 0 if the map was empty
   */
  record Change(String map, long index, String key, long previous) implements Comparable<Change> {
    private static final Comparator<Change> ORDER =
        Comparator.comparing(Change::map)
            .thenComparingLong(Change::index)
            .thenComparing(Change::key);

    @Override
    public int compareTo(Change other) {
      return ORDER.compare(this, other);
    }
  }

  private final NavigableSet<Change> byMap = new TreeSet<>();
  private final Queue<Change> byAge = new ArrayDeque<>();

  /** Changes up to this index may be missing. */
  private long forgottenIndex;

  private long lastIndex;

  /** Returns the log index of the latest change in all maps. */
  long lastIndex() {
    return lastIndex;
  }

  void add(Change change) {
    lastIndex = change.index;
    if (byMap.add(change)) {
      byAge.add(change);
    }
    if (byAge.size() > SIZE) {
      Change oldest = byAge.remove();
      byMap.remove(oldest);
      forgottenIndex = oldest.index;
    }
  }

  /** Returns the changes of a map after an index, oldest first, or null if some are forgotten. */
  @Nullable Collection<Change> after(String map, long index) {
    Collection<Change> later =
        byMap.subSet(new Change(map, index + 1, "", 0), new Change(map, Long.MAX_VALUE, "", 0));
    // The forgotten changes may all belong to other maps.
    boolean isComplete =
        index >= forgottenIndex
            || later.stream().anyMatch(change -> change.previous != 0 && change.previous <= index);
    return isComplete ? later : null;
  }

  /** Forgets all changes, after a snapshot with this latest change was restored. */
  void restart(long index) {
    byMap.clear();
    byAge.clear();
    forgottenIndex = index;
    lastIndex = index;
  }
}
