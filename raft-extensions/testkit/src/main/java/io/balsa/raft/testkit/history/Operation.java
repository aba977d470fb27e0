package io.balsa.raft.testkit.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operation as its client saw it.
 *
 * @param <I> the type of inputs
 * @param <O> the type of outputs
 * @param client the client
 * @param input the request
 * @param output the result; null unless the operation completed
 * @param outcome how the operation ended
 * @param invokedAt the time of the request, which is only shown in explanations
 * @param returnedAt the time of the end, which is only shown in explanations; {@link
 *     Long#MAX_VALUE} for a running operation
 */
public record Operation<I, O>(
    long client, I input, @Nullable O output, Outcome outcome, long invokedAt, long returnedAt) {

  /** The possible outcomes of an operation. */
  public enum Outcome {
    /** The operation took effect once, between its start and its end. */
    COMPLETED,

    /**
     * The client does not know the outcome. The operation takes effect at most once, at any time
     * after its start, even after the end of the history.
     */
    UNKNOWN,

    /** The operation never takes effect. */
    FAILED
  }

  /**
   * Creates an operation, which can have an output only if it is completed.
   *
   * @throws IllegalArgumentException if an operation that did not complete has an output
   */
  public Operation {
    Objects.requireNonNull(outcome);
    if (output != null && outcome != Outcome.COMPLETED) {
      throw new IllegalArgumentException(
          "only a completed operation can have an output, but this one is " + outcome);
    }
  }
}
