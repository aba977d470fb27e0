package io.balsa.raft.internal.apply;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The known skips after the latest restored snapshot. Confined to the apply thread. */
@NullMarked
final class Skips {
  private final NavigableMap<Long, Skip> byCommand = new TreeMap<>();

  /** Returns whether the skip is new. */
  boolean add(Skip skip) {
    return byCommand.putIfAbsent(skip.command(), skip) == null;
  }

  /** Returns the skip that rejects or postpones a command at an index, or null. */
  @Nullable Skip covering(long index) {
    Map.Entry<Long, Skip> before = byCommand.isEmpty() ? null : byCommand.floorEntry(index);
    return before != null && index < before.getValue().index() ? before.getValue() : null;
  }

  void forgetUpTo(long index) {
    byCommand.values().removeIf(skip -> skip.index() <= index);
  }
}
