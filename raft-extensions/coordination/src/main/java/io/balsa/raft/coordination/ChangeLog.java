package io.balsa.raft.coordination;

import io.balsa.raft.coordination.MapChanges.Cursor;
import io.balsa.raft.coordination.MapTable.Entry;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All entries of one map, and its latest removals, in the order of their log indexes. A change
 * moves its key to the end. So a reader that reaches the end has the present state, even if the map
 * has changed between its pages. The removals are not part of snapshots.
 */
final class ChangeLog {
  /** A page ends with the entry that reaches this size. */
  private static final int PAGE_BYTES = 1 << 20;

  /** The log keeps one removal for this much data of the map, and fewer if their keys are long. */
  private static final int BYTES_PER_REMOVAL = 1 << 10;

  private static final int BYTES_PER_REMOVED_CHARACTER = 16;

  private record Position(long index, String key) implements Comparable<Position> {
    @Override
    public int compareTo(Position other) {
      return index == other.index ? key.compareTo(other.key) : Long.compare(index, other.index);
    }
  }

  private final NavigableMap<Position, @Nullable Entry> changes = new TreeMap<>();
  private final Queue<Position> removals = new ArrayDeque<>(0);
  private long bytes;
  private long removedCharacters;

  /** Removals up to this index may be missing. */
  private long forgottenIndex;

  ChangeLog(long forgottenIndex) {
    this.forgottenIndex = forgottenIndex;
  }

  /** Records the change of a key. Null stands for an absent entry. */
  void add(long index, String key, @Nullable Entry before, @Nullable Entry after) {
    if (before != null) {
      changes.remove(new Position(before.version(), key));
      bytes -= MapTable.memory(key, before);
    }
    Position position = new Position(index, key);
    changes.put(position, after);
    if (after == null) {
      removals.add(position);
      removedCharacters += key.length();
    } else {
      bytes += MapTable.memory(key, after);
    }
    while (removals.size() > bytes / BYTES_PER_REMOVAL
        || removedCharacters > bytes / BYTES_PER_REMOVED_CHARACTER) {
      removedCharacters -= removals.element().key.length();
      forgottenIndex = removals.element().index;
      changes.remove(removals.remove(), null); // the same log entry may have added the key again
    }
  }

  /**
   * Returns the page at a cursor. Returns the first page of the whole map if the reader has missed
   * a removal, or if its index belongs to another cluster.
   *
   * @param changedAt the log index of the latest change
   */
  MapChanges page(Cursor cursor, long changedAt) {
    boolean isReset = cursor.since() < forgottenIndex || cursor.since() > changedAt;
    long since = isReset ? changedAt : cursor.since();
    var rest = isReset ? changes : changes.tailMap(new Position(cursor.index(), cursor.key()));
    Map<String, @Nullable MapEntry> page = new HashMap<>();
    long size = 0;
    for (Map.Entry<Position, @Nullable Entry> change : rest.entrySet()) {
      Position position = change.getKey();
      if (size >= PAGE_BYTES) {
        return new MapChanges(isReset, page, new Cursor(since, position.index, position.key));
      }
      Entry entry = change.getValue();
      page.put(position.key, MapEntry.of(entry));
      size += MapTable.memory(position.key, entry);
    }
    return new MapChanges(isReset, page, Cursor.after(changedAt));
  }
}
