package io.balsa.raft.coordination;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The writes of a {@link LockWorkload}. They take turns on a few keys, and their values are their
 * numbers. So a state tells which of the latest ones have landed, even without a result. Versions
 * and tokens are both log indexes.
 *
 * <ul>
 *   <li>A write that began under a valid grant has landed before the next grant of its lock.
 *   <li>The writes of a process have landed in the order of their calls.
 * </ul>
 */
final class HolderWrites {
  private static final String MAP = "writes";
  private static final int KEYS = 32;

  /** A write; the token is 0 if it began without a grant. */
  private record Begun(Coordination process, int lock, long token) {}

  private final List<Begun> writes = new ArrayList<>();
  private final Map<Integer, NavigableSet<Long>> tokens = new HashMap<>();

  void onGrant(int lock, long token) {
    tokens.computeIfAbsent(lock, none -> new TreeSet<>()).add(token);
  }

  /** Writes under an exclusive grant, or without one for null. The kinds of writes take turns. */
  void write(Coordination process, int lock, Grant grant) {
    int number = writes.size();
    writes.add(new Begun(process, lock, grant == null ? 0 : grant.token()));
    MapUpdate update = process.map(MAP).update().put("w" + number % KEYS, String.valueOf(number));
    if (number % 5 == 0) {
      update.put("of process", "", Lifetime.ofProcess());
    } else if (number % 5 == 1 && grant != null) {
      update.ifHeld(grant);
    }
    update.execute();
  }

  void check(CoordinationState state) {
    NavigableMap<Integer, Long> landed = new TreeMap<>();
    for (Map.Entry<String, MapTable.Entry> entry : state.maps().entries(MAP)) {
      if (entry.getKey().startsWith("w")) {
        landed.put(Integer.valueOf(entry.getValue().value()), entry.getValue().version());
      }
    }
    Map<Coordination, Long> latest = new HashMap<>();
    for (int number : landed.keySet()) {
      Begun write = writes.get(number);
      long version = landed.get(number);
      Long next = write.token == 0 ? null : tokens.get(write.lock).higher(write.token);
      if (next != null && next < version) {
        throw new AssertionError(
            "a write under token %d of lock %d has landed at index %d, after the grant of token %d"
                .formatted(write.token, write.lock, version, next));
      }
      Long before = latest.put(write.process, version);
      if (before != null && before > version) {
        throw new AssertionError(
            "write %d has landed at index %d, before an earlier one of its process at index %d"
                .formatted(number, version, before));
      }
    }
  }
}
