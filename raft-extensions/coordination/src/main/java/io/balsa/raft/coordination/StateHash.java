package io.balsa.raft.coordination;

/**
 * Computes the hashes of which {@link CoordinationState#digest} is the sum. So each change of the
 * state only adds and subtracts the hashes of the changed parts.
 */
final class StateHash {
  private static final long FACTOR = 0x9e37_79b9_7f4a_7c15L;
  private static final int SHIFT = 29;

  private StateHash() {}

  static long of(long... values) {
    long hash = values.length;
    for (long value : values) {
      hash = (hash ^ value) * FACTOR;
      hash ^= hash >>> SHIFT;
    }
    return hash;
  }
}
