package io.balsa.raft.jackson;

import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Sorts sets and maps by class, then by natural order, then by JSON. Nodes compare the bytes of
 * their results, but the order of {@code Set.copyOf} or a hash table differs between processes.
 */
final class CanonicalOrder {
  private final Map<Object, String> texts = new IdentityHashMap<>();

  private CanonicalOrder() {}

  /** Returns a sorted copy of a set or a map. */
  static Object sorted(Object setOrMap) {
    Comparator<Object> order = Comparator.nullsFirst(new CanonicalOrder()::compare);
    if (setOrMap instanceof Map<?, ?> map) {
      Map<Object, Object> copy = new LinkedHashMap<>();
      map.entrySet().stream()
          .sorted(Map.Entry.comparingByKey(order))
          .forEachOrdered(entry -> copy.put(entry.getKey(), entry.getValue()));
      return copy;
    }
    return ((Collection<?>) setOrMap).stream().sorted(order).toList();
  }

  @SuppressWarnings("unchecked")
  private int compare(Object first, Object second) {
    if (classOf(first) != classOf(second)) {
      return classOf(first).getName().compareTo(classOf(second).getName());
    }
    int natural = first instanceof Comparable ? ((Comparable<Object>) first).compareTo(second) : 0;
    return natural != 0
        ? natural
        : texts
            .computeIfAbsent(first, Json::writeSorted)
            .compareTo(texts.computeIfAbsent(second, Json::writeSorted));
  }

  private static Class<?> classOf(Object value) {
    return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
  }
}
