package io.balsa.raft.testkit.invariant;

import java.util.Arrays;

/**
 * The entries committed by the leaders of the cluster, with the terms in which they were committed.
 *
 * <ul>
 *   <li>Entries are only added, and the terms never fall. A leader that commits an entry has all
 *       entries committed before.
 * </ul>
 */
final class CommittedLog {
  private final LogImage log = new LogImage();
  private long[] growthTerms = new long[16];
  private long[] growthEnds = new long[16];
  private int growths;

  LogImage log() {
    return log;
  }

  long last() {
    return log.last();
  }

  /** Returns the last index committed in this term or an earlier one. */
  long committedUpToTerm(long term) {
    int i = growths - 1;
    while (i >= 0 && growthTerms[i] > term) {
      i--;
    }
    return i < 0 ? 0 : growthEnds[i];
  }

  /**
   * Adds the entries that the leader of a term has committed.
   *
   * @return false if the entries contradict earlier committed entries
   */
  boolean grow(LogImage source, long index, long term) {
    if (!source.equalsUpTo(last(), log)) {
      return false;
    }
    log.extend(source, index);
    long byTerm = growths == 0 ? term : Math.max(term, growthTerms[growths - 1]);
    if (growths == 0 || growthTerms[growths - 1] != byTerm) {
      if (growths == growthTerms.length) {
        growthTerms = Arrays.copyOf(growthTerms, 2 * growths);
        growthEnds = Arrays.copyOf(growthEnds, 2 * growths);
      }
      growthTerms[growths++] = byTerm;
    }
    growthEnds[growths - 1] = index;
    return true;
  }
}
