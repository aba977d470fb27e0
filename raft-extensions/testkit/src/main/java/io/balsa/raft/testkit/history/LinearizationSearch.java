package io.balsa.raft.testkit.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches an order of the operations of a partition that fits the model. This is the backtracking
 * search of Wing and Gong with the cache of Lowe, which explores no search state twice.
 *
 * <p>These rules make it fast, and miss no order:
 *
 * <ul>
 *   <li>A read-only operation is placed as soon as it fits, because every order that places it
 *       later also works with it here. An operation that only happens to change nothing is
 *       excluded, because it may have to change the state later.
 *   <li>An unknown operation that changes nothing is not placed.
 *   <li>Of unknown operations with equal inputs the earliest one is used first, because it fits
 *       wherever a later one fits.
 *   <li>A search state is skipped if an equal place was reached with a subset of its unknown
 *       operations.
 *   <li>Unknown operations are tried last. At first only a few may follow each other, so a wrong
 *       order is noticed early. A violation is reported only by a search without this limit.
 * </ul>
 */
final class LinearizationSearch<S, I, O> {
  /** The maximum number of sets that are checked for a subset. Equal sets are always found. */
  private static final int COMPARED = 64;

  private final Model<S, I, O> model;
  private final Partition<I, O> partition;
  private final NextOperations<S, I, O> moves;
  private final long bound;

  private final Map<Linearization.Place<S>, Set<BitSet>> seen = new HashMap<>();
  private Linearization<S, I, O> longest;
  private long explored;

  /** The maximum number of consecutive unknown operations. */
  private int maxConsecutive = 1;

  private boolean limited;

  LinearizationSearch(Model<S, I, O> model, Partition<I, O> partition, long bound) {
    this.model = model;
    this.partition = partition;
    this.bound = bound;
    this.moves = new NextOperations<>(model, partition);
    this.longest = moves.start();
  }

  Verdict<I, O> verdict() {
    Linearization<S, I, O> start = longest;
    do {
      seen.clear();
      limited = false;
      if (moves.isComplete(start) || findsOrder(start)) {
        return new Verdict.Linearizable<>(explored);
      }
      maxConsecutive *= 4;
    } while (limited && !isExhausted());
    if (isExhausted()) {
      return new Verdict.Undecided<>(partition.key(), explored);
    }
    return new Explanation<>(model, partition, longest).violation(explored);
  }

  /**
   * Returns the longest order found. It has all completed operations if the history is
   * linearizable.
   */
  List<Call<I, O>> order() {
    return longest.order();
  }

  private boolean findsOrder(Linearization<S, I, O> start) {
    Deque<Branch> path = new ArrayDeque<>();
    isNew(start);
    path.push(new Branch(start));
    while (!path.isEmpty() && !isExhausted()) {
      Linearization<S, I, O> next = path.peek().next();
      if (next == null) {
        path.pop();
      } else if (moves.isComplete(next)) {
        return true;
      } else {
        path.push(new Branch(next));
      }
    }
    return false;
  }

  private boolean isExhausted() {
    return explored > bound;
  }

  /** The search states that are reachable by unknown operations alone, and the next one to try. */
  private final class Branch {
    private final List<Linearization<S, I, O>> reached = new ArrayList<>();
    private int at;
    private int candidate;
    private int used;
    private int endOfUsed = 1;

    Branch(Linearization<S, I, O> start) {
      reached.add(start);
    }

    /** Returns the next search state with more completed operations, or null if there is none. */
    @Nullable Linearization<S, I, O> next() {
      while (at < reached.size() && !isExhausted()) {
        Linearization<S, I, O> from = reached.get(at);
        if (moves.isComplete(from)) {
          return from;
        }
        List<Integer> candidates = partition.candidates(from.first());
        while (candidate < candidates.size()) {
          Linearization<S, I, O> next = moves.place(from, candidates.get(candidate++));
          if (next != null && isNew(next)) {
            return next;
          }
        }
        reachFurther(from);
      }
      return null;
    }

    private void reachFurther(Linearization<S, I, O> from) {
      for (int number = 0; number < partition.unknownBefore(from.first()); number++) {
        Linearization<S, I, O> next = moves.use(from, number);
        if (next != null && used == maxConsecutive) {
          limited = true;
        } else if (next != null && isNew(next)) {
          reached.add(next);
        }
      }
      candidate = 0;
      at++;
      if (at == endOfUsed) {
        endOfUsed = reached.size();
        used++;
      }
    }
  }

  /** Returns whether this search state has to be explored, and records it. */
  private boolean isNew(Linearization<S, I, O> order) {
    Set<BitSet> sets = seen.computeIfAbsent(order.place(), p -> new LinkedHashSet<>(2));
    if (sets.contains(order.used()) || hasSubset(sets, order.used())) {
      return false;
    }
    sets.add(order.used());
    explored++;
    if (order.placed() > longest.placed()) {
      longest = order;
    }
    return true;
  }

  private static boolean hasSubset(Set<BitSet> sets, BitSet used) {
    int compared = 0;
    for (BitSet fewer : sets) {
      if (isSubset(fewer, used)) {
        return true;
      }
      if (++compared == COMPARED) {
        return false;
      }
    }
    return false;
  }

  private static boolean isSubset(BitSet fewer, BitSet more) {
    for (int i = fewer.nextSetBit(0); i >= 0; i = fewer.nextSetBit(i + 1)) {
      if (!more.get(i)) {
        return false;
      }
    }
    return true;
  }
}
