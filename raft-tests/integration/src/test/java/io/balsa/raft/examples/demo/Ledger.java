package io.balsa.raft.examples.demo;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Records the results that clients of a counter received, and checks that they are linearizable.
 *
 * <p>Each increment adds a random amount. The amounts are so large that their sums are unique. So
 * each result identifies the interval of values that its increment covers:
 *
 * <pre>
 *   0        by=7         7    by=4   11 (a gap of 3)  14   by=9        23 = value
 *   |----- result 7 ------|-- result 11 --|-----------|--- result 23 ---|
 * </pre>
 *
 * <ul>
 *   <li>If two intervals overlap, or one exceeds the final value, an increment was lost.
 *   <li>A gap must be the sum of increments with unknown outcome, each used once. Otherwise an
 *       increment was executed twice.
 *   <li>A read inside an interval returned a state that never existed.
 *   <li>If one operation ended before another began, its result must not be greater. Otherwise a
 *       read was stale.
 * </ul>
 */
final class Ledger {
  /** Limits the search for the sum of a gap: 2^26 sums take a second. */
  private static final int MAX_UNKNOWN = 26;

  /** A completed operation. A read adds 0. */
  private record Operation(long by, long result, long begin, long end) {
    boolean isRead() {
      return by == 0;
    }

    @Override
    public String toString() {
      return isRead() ? "read " + result : "increment by " + by + " to " + result;
    }
  }

  private final List<Operation> operations = new ArrayList<>();
  private final List<Long> unknown = new ArrayList<>();
  private long acknowledged;

  /** Records an increment with its result and its times, as from {@code System.nanoTime()}. */
  synchronized void acknowledged(long by, long result, long begin, long end) {
    operations.add(new Operation(by, result, begin, end));
    acknowledged++;
    notifyAll();
  }

  synchronized void read(long result, long begin, long end) {
    operations.add(new Operation(0, result, begin, end));
  }

  synchronized void unknown(long by) {
    unknown.add(by);
  }

  synchronized long acknowledged() {
    return acknowledged;
  }

  synchronized long highestResult() {
    return operations.stream().mapToLong(Operation::result).max().orElse(0);
  }

  synchronized String summary() {
    return "%d acknowledged, %d unknown, %d reads"
        .formatted(acknowledged, unknown.size(), operations.size() - acknowledged);
  }

  /** Returns all contradictions, given the final value. */
  synchronized List<String> problems(long value) {
    List<String> problems = new ArrayList<>();
    List<Operation> inOrder = new ArrayList<>(operations);
    inOrder.sort(Comparator.comparingLong(Operation::result).thenComparing(Operation::isRead));
    checkIntervals(inOrder, value, problems);
    checkTimes(inOrder, problems);
    return problems;
  }

  private void checkIntervals(List<Operation> inOrder, long value, List<String> problems) {
    List<Long> open = new ArrayList<>(unknown);
    long reached = 0;
    for (Operation next : inOrder) {
      long from = next.result - next.by;
      if (from < reached) {
        problems.add(next + " overlaps an increment to " + reached);
      } else {
        explainGap(from - reached, "before " + next, open, problems);
      }
      reached = Math.max(reached, next.result);
    }
    if (reached > value) {
      problems.add("the final value is " + value + ", but a result was " + reached);
    } else {
      explainGap(value - reached, "at the end", open, problems);
    }
  }

  private static void explainGap(long gap, String where, List<Long> open, List<String> problems) {
    if (gap == 0) {
      return;
    }
    List<Long> used = new ArrayList<>();
    if (open.size() > MAX_UNKNOWN) {
      problems.add("too many unknown outcomes to explain gaps: " + open.size());
    } else if (sum(gap, open, 0, used)) {
      used.forEach(open::remove);
    } else {
      problems.add("unexplained increase by " + gap + " " + where);
    }
  }

  private static boolean sum(long rest, List<Long> open, int from, List<Long> used) {
    if (rest == 0) {
      return true;
    }
    for (int i = from; i < open.size(); i++) {
      Long by = open.get(i);
      if (by <= rest) {
        used.add(by);
        if (sum(rest - by, open, i + 1, used)) {
          return true;
        }
        used.remove(used.size() - 1);
      }
    }
    return false;
  }

  /** An operation must not begin after one with a greater result has ended. */
  private static void checkTimes(List<Operation> inOrder, List<String> problems) {
    Operation earliestEnd = null;
    for (int i = inOrder.size() - 1; i >= 0; i--) {
      Operation op = inOrder.get(i);
      if (earliestEnd != null
          && op.begin - earliestEnd.end > 0
          && op.result != earliestEnd.result) {
        problems.add(op + " began after the end of " + earliestEnd);
      }
      if (earliestEnd == null || op.end - earliestEnd.end < 0) {
        earliestEnd = op;
      }
    }
  }
}
