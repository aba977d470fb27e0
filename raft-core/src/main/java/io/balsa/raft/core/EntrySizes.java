package io.balsa.raft.core;

/**
 * The sizes in bytes of the latest entries, so that messages can be cut to size without reading the
 * entries. A window of running totals.
 *
 * <ul>
 *   <li>{@code totals[i & mask]} is the sum of the sizes up to entry i, for {@code base <= i <=
 *       last}.
 *   <li>The sizes of entries {@code base + 1} to {@code last} are known, fewer than {@code
 *       maxWindow} of them.
 * </ul>
 */
final class EntrySizes {
  private final int maxWindow;
  private long[] totals = new long[1 << 8];
  private long base;
  private long last;

  /** Creates an empty window. {@code maxWindow} is a power of two, at least 256. */
  EntrySizes(long lastIndex, int maxWindow) {
    this.maxWindow = maxWindow;
    base = lastIndex;
    last = lastIndex;
  }

  void add(long size) {
    if (last - base == totals.length - 1) {
      makeRoom();
    }
    long total = total(last);
    last++;
    totals[slot(last)] = total + size;
  }

  private void makeRoom() {
    if (totals.length == maxWindow) {
      base++;
      return;
    }
    long[] bigger = new long[2 * totals.length];
    for (long i = base; i <= last; i++) {
      bigger[(int) (i & (bigger.length - 1))] = totals[slot(i)];
    }
    totals = bigger;
  }

  void truncate(long index) {
    last = Math.min(last, index - 1);
    if (last < base) {
      base = last;
      totals[slot(base)] = 0;
    }
  }

  /** Returns whether the size of an entry of the log is known. */
  boolean knows(long index) {
    return index > base;
  }

  /**
   * Returns the total size of the entries {@code first} to {@code lastIndex}, all of which must be
   * known.
   */
  long bytes(long first, long lastIndex) {
    return total(lastIndex) - total(first - 1);
  }

  /** Returns the total size of the entries after an index, without those of unknown size. */
  long knownBytesAfter(long index) {
    return total(last) - total(Math.max(index, base));
  }

  /**
   * Returns the index of the last entry that fits into a message that starts with the entry {@code
   * first} and has at most {@code maxBytes}. The message contains at least the entry {@code first}.
   */
  long lastWithin(long first, long maxBytes) {
    if (bytes(first, last) <= maxBytes) {
      return last;
    }
    long fits = first;
    long tooFar = last;
    while (tooFar - fits > 1) {
      long middle = fits + (tooFar - fits) / 2;
      if (bytes(first, middle) <= maxBytes) {
        fits = middle;
      } else {
        tooFar = middle;
      }
    }
    return fits;
  }

  private long total(long index) {
    return totals[slot(index)];
  }

  private int slot(long index) {
    return (int) (index & (totals.length - 1));
  }
}
