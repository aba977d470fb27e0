package io.balsa.raft.testkit.invariant;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of all entries ever seen, by position (index and term). A hash covers the entry and
 * its predecessors. The entries of a term are contiguous, so each term is an array.
 */
final class PrefixHashes {
  private static final class Run {
    long firstIndex;
    long[] prefixes = new long[8];

    Run(long firstIndex) {
      this.firstIndex = firstIndex;
    }

    void makeRoomFor(long index) {
      if (index < firstIndex) {
        int shift = (int) (firstIndex - index);
        long[] moved = new long[prefixes.length + shift];
        System.arraycopy(prefixes, 0, moved, shift, prefixes.length);
        prefixes = moved;
        firstIndex = index;
      } else if (index - firstIndex >= prefixes.length) {
        int needed = (int) (index - firstIndex) + 1;
        prefixes = Arrays.copyOf(prefixes, Math.max(needed, 2 * prefixes.length));
      }
    }
  }

  private final Map<Long, Run> runs = new HashMap<>();
  private long recentTerm;
  private @Nullable Run recent;

  /** Returns the hash at a position, or 0 if no log ever had an entry there. */
  long get(long index, long term) {
    Run run = run(term);
    return run != null && index >= run.firstIndex && index - run.firstIndex < run.prefixes.length
        ? run.prefixes[(int) (index - run.firstIndex)]
        : 0;
  }

  void put(long index, long term, long prefix) {
    Run run = run(term);
    if (run == null) {
      run = new Run(index);
      runs.put(term, run);
      recentTerm = term;
      recent = run;
    }
    run.makeRoomFor(index);
    run.prefixes[(int) (index - run.firstIndex)] = prefix;
  }

  private @Nullable Run run(long term) {
    if (recent == null || recentTerm != term) {
      recent = runs.get(term);
      recentTerm = term;
    }
    return recent;
  }
}
