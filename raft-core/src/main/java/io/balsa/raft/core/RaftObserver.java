package io.balsa.raft.core;

/**
 * Receives all decisions of the Raft algorithm in order, on the thread that runs the algorithm. An
 * observer must not call the algorithm.
 */
@FunctionalInterface
public interface RaftObserver {

  /**
   * Called for each decision.
   *
   * @param decision the decision
   * @param after the state at the end of the step that made the decision
   */
  void decided(Decision decision, RaftView after);
}
