package io.balsa.raft.testkit.history;

import java.util.List;

/**
 * The result of a check by {@link Linearizability}. {@code toString} explains the result.
 *
 * @param <I> the type of inputs
 * @param <O> the type of outputs
 */
public sealed interface Verdict<I, O> {
  /**
   * Returns the number of explored search states. A search state consists of the executed
   * operations and the resulting state of the model.
   *
   * @return the number of states; equal histories give the same number
   */
  long explored();

  /**
   * Returns whether the history is linearizable.
   *
   * @return true for {@link Linearizable} only; false also for {@link Undecided}
   */
  default boolean isLinearizable() {
    return this instanceof Linearizable;
  }

  /**
   * The history is linearizable: some order of the operations explains all outputs.
   *
   * @param <I> the type of inputs
   * @param <O> the type of outputs
   * @param explored the number of explored search states
   */
  record Linearizable<I, O>(long explored) implements Verdict<I, O> {}

  /**
   * The history is not linearizable: no order of the operations explains all outputs.
   *
   * @param <I> the type of inputs
   * @param <O> the type of outputs
   * @param key the key with the violation
   * @param prefix the longest sequence of operations found that the model allows
   * @param unplaced the completed operations that could follow {@code prefix} by their timing, but
   *     whose outputs the model does not allow there; sorted by time of invocation
   * @param explanation the violation in words
   * @param explored the number of explored search states
   */
  record Violation<I, O>(
      Object key,
      List<Operation<I, O>> prefix,
      List<Operation<I, O>> unplaced,
      String explanation,
      long explored)
      implements Verdict<I, O> {

    /** Creates a violation with copies of the given lists. */
    public Violation {
      prefix = List.copyOf(prefix);
      unplaced = List.copyOf(unplaced);
    }

    @Override
    public String toString() {
      return explanation;
    }
  }

  /**
   * The search reached its bound, so the verdict is unknown. Check the history with a larger bound,
   * with the order of execution, or record shorter histories.
   *
   * @param <I> the type of inputs
   * @param <O> the type of outputs
   * @param key the key whose search reached the bound
   * @param explored the number of explored search states
   */
  record Undecided<I, O>(Object key, long explored) implements Verdict<I, O> {}
}
