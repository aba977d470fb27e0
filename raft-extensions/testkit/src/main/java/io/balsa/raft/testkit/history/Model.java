package io.balsa.raft.testkit.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a state machine, against which a history is checked.
 *
 * <p>States and keys must be immutable and have {@code equals} and {@code hashCode}. Inputs should
 * also have {@code equals} and {@code hashCode}, which makes the check of operations with an
 * unknown outcome faster. All methods of a model must be deterministic.
 *
 * @param <S> the type of states
 * @param <I> the type of inputs
 * @param <O> the type of outputs
 */
public interface Model<S, I, O> {
  /**
   * Returns the initial state of each key.
   *
   * @return the state
   */
  S initial();

  /**
   * Executes one operation without modifying the given state. The method must accept every input in
   * every state.
   *
   * @param state the state before the operation
   * @param input the request
   * @return the state after the operation and its output; an equal state if nothing changed
   */
  Step<S, O> step(S state, I input);

  /**
   * Returns the key of the part of the state that an input reads and writes. The check is much
   * faster with keys, because it checks the operations of each key independently. Every operation
   * must read and write the state of one key only.
   *
   * @param input the request
   * @return the key; null for all inputs if the state has no parts
   */
  default @Nullable Object key(I input) {
    return null;
  }

  /**
   * Returns whether an input never changes any state. The check is much faster if this method
   * returns true for reads. The check fails if this method returns true for an input that changes
   * the state.
   *
   * @param input the request
   * @return true only if {@link #step} returns an equal state for every state
   */
  default boolean isReadOnly(I input) {
    return false;
  }

  /**
   * Returns whether an observed output fits the specified output. Override this method if outputs
   * have no {@code equals}, such as arrays, or contain only a part of the result.
   *
   * @param input the request
   * @param specified the output of {@link #step}
   * @param observed the output that the client received
   * @return whether the operation can have been executed in that state
   */
  default boolean accepts(I input, @Nullable O specified, @Nullable O observed) {
    return Objects.equals(specified, observed);
  }

  /**
   * The result of one operation.
   *
   * @param <S> the type of states
   * @param <O> the type of outputs
   * @param state the state after the operation
   * @param output the specified output, may be null
   */
  record Step<S, O>(S state, O output) {}
}
