package io.balsa.raft.examples.common;

/**
 * The outcome of a request to a cluster. After a lost connection or a missing response, it is
 * {@link Unknown}, not {@link NotExecuted}.
 */
public sealed interface Outcome<T> {

  /** The request was executed, durably. */
  record Executed<T>(T value) implements Outcome<T> {}

  /** The request was not executed and will not be. Retrying is safe. */
  record NotExecuted<T>(String reason) implements Outcome<T> {}

  /**
   * The request may have been executed, or may be executed later. Retry only if it is idempotent.
   */
  record Unknown<T>(String reason) implements Outcome<T> {}
}
