package io.balsa.raft.table;

import io.balsa.raft.EntryHash;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** One version of a table: its encoded keys and rows, and the sum of their hashes. Immutable. */
final class Rows {
  static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;
  static final Rows NONE = new Rows(TreePMap.empty(ORDER), 0);

  final TreePMap<byte[], byte[]> tree;
  final long digest;

  Rows(TreePMap<byte[], byte[]> tree, long digest) {
    this.tree = tree;
    this.digest = digest;
  }

  /** Returns a version in which a key has another row. Null stands for no row. */
  Rows with(String table, byte[] key, byte @Nullable [] old, byte @Nullable [] row) {
    return new Rows(
        row == null ? tree.minus(key) : tree.plus(key, row),
        digest - hash(table, key, old) + hash(table, key, row));
  }

  /** Nodes of different releases compare these hashes, so the formula must never change. */
  static long hash(String table, byte[] key, byte @Nullable [] row) {
    return row == null ? 0 : new EntryHash().add(table).add(key).add(row).toLong();
  }
}
