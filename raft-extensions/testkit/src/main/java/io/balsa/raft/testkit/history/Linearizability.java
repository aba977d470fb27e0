package io.balsa.raft.testkit.history;

import io.balsa.raft.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a history is linearizable. In a linearizable history, each operation appears to take
 * effect at a single moment between its start and its end.
 *
 * <p>The check has a limit for its steps instead of a time limit, so the same history has the same
 * verdict on every machine.
 */
public final class Linearizability {
  /**
   * The default limit of the search: the maximum number of search states that are explored for one
   * key.
   */
  public static final long DEFAULT_BOUND = 200_000;

  private Linearizability() {}

  /**
   * Checks a history, with the {@link #DEFAULT_BOUND} for the search.
   *
   * @param <S> the type of states of the model
   * @param <I> the type of inputs
   * @param <O> the type of outputs
   * @param model the specification
   * @param history the recorded operations
   * @return the verdict
   */
  public static <S, I, O> Verdict<I, O> check(Model<S, I, O> model, History<I, O> history) {
    return check(model, history, DEFAULT_BOUND);
  }

  /**
   * Checks a history.
   *
   * @param <S> the type of states of the model
   * @param <I> the type of inputs
   * @param <O> the type of outputs
   * @param model the specification
   * @param history the recorded operations
   * @param bound the maximum number of search states that are explored for one key
   * @return the first violation, if there is one; else the first undecided key, if there is one;
   *     else {@link Verdict.Linearizable}
   */
  public static <S, I, O> Verdict<I, O> check(
      Model<S, I, O> model, History<I, O> history, long bound) {
    return check(model, history, List.of(), bound);
  }

  /**
   * Checks a history with a known order of execution, such as the order of a log. The known order
   * makes the check fast even for a queue. Without the order, the check of a queue can exceed the
   * limit of the search. A wrong or incomplete order never leads to a wrong verdict.
   *
   * @param <S> the type of states of the model
   * @param <I> the type of inputs
   * @param <O> the type of outputs
   * @param model the specification
   * @param history the recorded operations
   * @param executed the executed inputs in order; an element has several inputs if they cannot be
   *     distinguished
   * @return the verdict
   */
  public static <S, I, O> Verdict<I, O> check(
      Model<S, I, O> model, History<I, O> history, List<Set<I>> executed) {
    return check(model, history, executed, DEFAULT_BOUND);
  }

  static <S, I, O> Verdict<I, O> check(
      Model<S, I, O> model, History<I, O> history, List<Set<I>> executed, long bound) {
    Map<Object, List<Set<I>>> executedByKey = new HashMap<>();
    for (Set<I> inputs : executed) {
      inputs.stream()
          .map(model::key)
          .distinct()
          .forEach(key -> executedByKey.computeIfAbsent(key, k -> new ArrayList<>()).add(inputs));
    }
    long explored = 0;
    Verdict<I, O> undecided = null;
    for (Partition<I, O> partition : partitions(model, history)) {
      List<Set<I>> order = executedByKey.getOrDefault(partition.key(), List.of());
      Verdict<I, O> verdict =
          new KnownOrder<>(model, partition).explains(order)
              ? new Verdict.Linearizable<>(partition.completedCount())
              : new LinearizationSearch<>(model, partition, bound).verdict();
      explored += verdict.explored();
      if (verdict instanceof Verdict.Violation) {
        return verdict;
      }
      if (undecided == null && verdict instanceof Verdict.Undecided) {
        undecided = verdict;
      }
    }
    return undecided != null ? undecided : new Verdict.Linearizable<>(explored);
  }

  private static <S, I, O> List<Partition<I, O>> partitions(
      Model<S, I, O> model, History<I, O> history) {
    Map<Object, List<Call<I, O>>> callsByKey = new LinkedHashMap<>();
    for (Call<I, O> call : history.calls()) {
      if (!call.is(Outcome.FAILED)) {
        callsByKey.computeIfAbsent(model.key(call.input()), key -> new ArrayList<>()).add(call);
      }
    }
    List<Partition<I, O>> partitions = new ArrayList<>();
    callsByKey.forEach((key, calls) -> partitions.add(new Partition<>(key, calls)));
    return partitions;
  }
}
