package io.balsa.raft.testkit.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the operations that can follow in an order: their times allow it, and their outputs fit the
 * model. So every order built from these steps explains the outputs.
 */
final class NextOperations<S, I, O> {
  private final Model<S, I, O> model;
  private final Partition<I, O> partition;

  NextOperations(Model<S, I, O> model, Partition<I, O> partition) {
    this.model = model;
    this.partition = partition;
  }

  /** The search state before the first operation that changes the state. */
  Linearization<S, I, O> start() {
    return settle(new Linearization<>(model.initial()));
  }

  boolean isComplete(Linearization<S, I, O> order) {
    return order.placed() == partition.completedCount();
  }

  /** Appends a completed operation. Returns null if its output does not fit the model. */
  @Nullable Linearization<S, I, O> place(Linearization<S, I, O> from, int number) {
    if (from.isPlaced(partition, number)) {
      return null;
    }
    Model.Step<S, O> step = stepOf(from, number);
    return step == null ? null : settle(from.withCompleted(partition, number, step.state()));
  }

  /** Appends an unknown operation. Returns null if it would make no difference. */
  @Nullable Linearization<S, I, O> use(Linearization<S, I, O> from, int number) {
    int twin = partition.twin(number);
    if (from.isUsed(number) || (twin >= 0 && !from.isUsed(twin))) {
      return null;
    }
    S next = step(from.state(), partition.unknown(number).input()).state();
    return Objects.equals(next, from.state())
        ? null
        : settle(from.withUnknown(partition, number, next));
  }

  /** Appends all read-only operations that fit. */
  private Linearization<S, I, O> settle(Linearization<S, I, O> unsettled) {
    Linearization<S, I, O> settled = unsettled;
    Linearization<S, I, O> before;
    do {
      before = settled;
      settled = settleOnce(before);
    } while (settled.first() != before.first());
    return settled;
  }

  private Linearization<S, I, O> settleOnce(Linearization<S, I, O> unsettled) {
    if (isComplete(unsettled)) {
      return unsettled;
    }
    Linearization<S, I, O> settled = unsettled;
    for (int number : partition.candidates(unsettled.first())) {
      if (number >= settled.first()
          && !settled.isPlaced(partition, number)
          && model.isReadOnly(partition.completed(number).input())) {
        Model.Step<S, O> step = stepOf(settled, number);
        if (step != null) {
          settled = settled.withCompleted(partition, number, step.state());
        }
      }
    }
    return settled;
  }

  private Model.@Nullable Step<S, O> stepOf(Linearization<S, I, O> from, int number) {
    Operation<I, O> operation = partition.completed(number).operation();
    Model.Step<S, O> step = step(from.state(), operation.input());
    if (model.isReadOnly(operation.input()) && !Objects.equals(step.state(), from.state())) {
      throw new IllegalStateException(
          "Model.isReadOnly() returned true, but step() changed the state, for the input "
              + operation.input());
    }
    return model.accepts(operation.input(), step.output(), operation.output()) ? step : null;
  }

  /** Detects a model that modifies its states, which would make the verdict random. */
  private Model.Step<S, O> step(S state, I input) {
    int before = Objects.hashCode(state);
    Model.Step<S, O> step = model.step(state, input);
    if (Objects.hashCode(state) != before) {
      throw new IllegalStateException(
          "Model.step() modified the given state, for the input "
              + input
              + "; return a new state instead");
    }
    return step;
  }
}
