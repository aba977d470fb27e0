package io.balsa.raft.testkit.history;

import java.util.List;
import java.util.Set;

/**
 * Checks a history against a known order of execution, such as that of a log. It follows the order
 * and never backtracks. So it is fast even if the order of two operations becomes visible only much
 * later. Each step obeys the rules of the search, so a wrong order never makes a wrong history
 * linearizable.
 */
final class KnownOrder<S, I, O> {
  private final NextOperations<S, I, O> moves;
  private final Partition<I, O> partition;

  KnownOrder(Model<S, I, O> model, Partition<I, O> partition) {
    this.moves = new NextOperations<>(model, partition);
    this.partition = partition;
  }

  /**
   * Returns whether the order explains all completed operations. If not, another order still may.
   */
  boolean explains(List<Set<I>> executed) {
    Linearization<S, I, O> reached = moves.start();
    for (Set<I> inputs : executed) {
      if (!moves.isComplete(reached)) {
        reached = follow(reached, inputs);
      }
    }
    return moves.isComplete(reached);
  }

  /** Executes a matching operation, or returns the same search state if there is none. */
  private Linearization<S, I, O> follow(Linearization<S, I, O> from, Set<I> inputs) {
    for (int number : partition.candidates(from.first())) {
      if (inputs.contains(partition.completed(number).input())) {
        Linearization<S, I, O> next = moves.place(from, number);
        if (next != null) {
          return next;
        }
      }
    }
    for (int number = 0; number < partition.unknownBefore(from.first()); number++) {
      if (inputs.contains(partition.unknown(number).input())) {
        Linearization<S, I, O> next = moves.use(from, number);
        if (next != null) {
          return next;
        }
      }
    }
    return from;
  }
}
