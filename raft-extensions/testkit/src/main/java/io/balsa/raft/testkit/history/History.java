package io.balsa.raft.testkit.history;

import io.balsa.raft.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests of clients and their results.
 *
 * <ul>
 *   <li>The order in which the methods are called determines the order of the operations. The time
 *       arguments do not affect the check, and appear only in its explanations. One operation
 *       precedes another if its end was recorded before the start of the other. Two operations are
 *       concurrent if neither precedes the other.
 *   <li>Record the start of an operation before the request is sent, and its end after the response
 *       has arrived.
 *   <li>An operation ends at most once. Until the end of an operation is recorded, its outcome
 *       counts as unknown.
 *   <li>A client may have several operations at a time.
 * </ul>
 *
 * <p>Thread-safe.
 *
 * @param <I> the type of inputs
 * @param <O> the type of outputs
 */
public final class History<I, O> {
  private final List<Call<I, O>> calls = new ArrayList<>();
  private long events;

  /** Creates an empty history. */
  public History() {}

  /**
   * Records the start of an operation.
   *
   * @param client the client
   * @param input the request
   * @param at the time, which is only shown in explanations
   * @return the id of the operation, for recording its end
   */
  public synchronized long invoke(long client, I input, long at) {
    Operation<I, O> operation =
        new Operation<>(client, input, null, Outcome.UNKNOWN, at, Long.MAX_VALUE);
    calls.add(new Call<>(operation, events++, Call.PENDING));
    return calls.size() - 1;
  }

  /**
   * Records the result of an operation.
   *
   * @param id the operation
   * @param output the result, may be null
   * @param at the time, which is only shown in explanations
   * @throws IllegalArgumentException if there is no such operation
   * @throws IllegalStateException if the operation has already ended
   */
  public void completed(long id, @Nullable O output, long at) {
    end(id, output, Outcome.COMPLETED, at);
  }

  /**
   * Records that the outcome of an operation is unknown: the operation may have taken effect, may
   * take effect later, or never.
   *
   * @param id the operation
   * @param at the time, which is only shown in explanations
   * @throws IllegalArgumentException if there is no such operation
   * @throws IllegalStateException if the operation has already ended
   */
  public void unknown(long id, long at) {
    end(id, null, Outcome.UNKNOWN, at);
  }

  /**
   * Records that an operation has not taken effect, and never will. Its outcome is {@link
   * Outcome#FAILED}.
   *
   * @param id the operation
   * @param at the time, which is only shown in explanations
   * @throws IllegalArgumentException if there is no such operation
   * @throws IllegalStateException if the operation has already ended
   */
  public void notExecuted(long id, long at) {
    end(id, null, Outcome.FAILED, at);
  }

  private synchronized void end(long id, @Nullable O output, Outcome outcome, long at) {
    if (id < 0 || id >= calls.size()) {
      throw new IllegalArgumentException("no operation " + id);
    }
    Call<I, O> call = calls.get((int) id);
    if (call.returned() != Call.PENDING) {
      throw new IllegalStateException("operation has already ended: " + call.operation());
    }
    Operation<I, O> begun = call.operation();
    Operation<I, O> ended =
        new Operation<>(begun.client(), begun.input(), output, outcome, begun.invokedAt(), at);
    calls.set((int) id, new Call<>(ended, call.invoked(), events++));
  }

  /**
   * Returns all operations so far.
   *
   * @return a copy in the order of invocation; the id of an operation is its index
   */
  public List<Operation<I, O>> operations() {
    return calls().stream().map(Call::operation).toList();
  }

  synchronized List<Call<I, O>> calls() {
    return List.copyOf(calls);
  }
}
