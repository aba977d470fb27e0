package io.balsa.raft.testkit.history;

/**
 * An operation and the positions of its begin and end in the history. These decide which operation
 * came first; times are only for display.
 */
record Call<I, O>(Operation<I, O> operation, long invoked, long returned) {
  /** Later than all other positions. */
  static final long PENDING = Long.MAX_VALUE;

  I input() {
    return operation.input();
  }

  boolean is(Operation.Outcome outcome) {
    return operation.outcome() == outcome;
  }
}
