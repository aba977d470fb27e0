package io.balsa.raft.testkit.history;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state of the search: an order of some operations that explains their outputs, and the model's
 * resulting state. A completed operation is <em>placed</em> if it is in the order, and one with an
 * unknown outcome is <em>used</em>. Immutable.
 *
 * <ul>
 *   <li>All completed operations before {@code first} are in the order; {@code first} is not.
 *   <li>{@code ahead} has the slots of later completed operations in the order.
 *   <li>{@code used} has the unknown operations in the order, which took effect.
 * </ul>
 */
final class Linearization<S, I, O> {
  private final @Nullable Linearization<S, I, O> previous;
  private final @Nullable Call<I, O> last;
  private final int first;
  private final BitSet ahead;
  private final BitSet used;
  private final S state;
  private final int placed;

  /** Equal places, with equal sets of unused unknown operations, allow the same continuations. */
  record Place<S>(int first, BitSet ahead, S state) {}

  /** The empty order. */
  Linearization(S initial) {
    this(null, null, 0, new BitSet(), new BitSet(), initial, 0);
  }

  private Linearization(
      @Nullable Linearization<S, I, O> previous,
      @Nullable Call<I, O> last,
      int first,
      BitSet ahead,
      BitSet used,
      S state,
      int placed) {
    this.previous = previous;
    this.last = last;
    this.first = first;
    this.ahead = ahead;
    this.used = used;
    this.state = state;
    this.placed = placed;
  }

  /** Appends a completed operation. */
  Linearization<S, I, O> withCompleted(Partition<I, O> partition, int number, S next) {
    BitSet nextAhead = (BitSet) ahead.clone();
    nextAhead.set(partition.slot(number));
    int nextFirst = first;
    while (nextFirst < partition.completedCount() && nextAhead.get(partition.slot(nextFirst))) {
      nextAhead.clear(partition.slot(nextFirst));
      nextFirst++;
    }
    return new Linearization<>(
        this, partition.completed(number), nextFirst, nextAhead, used, next, placed + 1);
  }

  /** Appends an unknown operation. */
  Linearization<S, I, O> withUnknown(Partition<I, O> partition, int number, S next) {
    BitSet nextUsed = (BitSet) used.clone();
    nextUsed.set(number);
    return new Linearization<>(
        this, partition.unknown(number), first, ahead, nextUsed, next, placed);
  }

  boolean isPlaced(Partition<I, O> partition, int number) {
    return ahead.get(partition.slot(number));
  }

  boolean isUsed(int unknown) {
    return used.get(unknown);
  }

  int first() {
    return first;
  }

  BitSet used() {
    return used;
  }

  S state() {
    return state;
  }

  /** Returns the number of completed operations in the order. */
  int placed() {
    return placed;
  }

  Place<S> place() {
    return new Place<>(first, ahead, state);
  }

  /** Returns the operations in order. */
  List<Call<I, O>> order() {
    List<Call<I, O>> order = new ArrayList<>();
    for (Linearization<S, I, O> c = this; c.last != null; c = requireNonNull(c.previous)) {
      order.add(c.last);
    }
    Collections.reverse(order);
    return order;
  }
}
