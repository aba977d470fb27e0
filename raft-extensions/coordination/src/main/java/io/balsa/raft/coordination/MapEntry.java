package io.balsa.raft.coordination;

import org.jspecify.annotations.Nullable;

/**
 * The value of a key in a {@link ClusterMap}.
 *
 * @param value the value
 * @param version a positive number, which rises with each change of the key. A new entry also has a
 *     higher version than a removed entry with the same key.
 */
public record MapEntry(String value, long version) {
  static @Nullable MapEntry of(MapTable.@Nullable Entry entry) {
    return entry == null ? null : new MapEntry(entry.value(), entry.version());
  }
}
