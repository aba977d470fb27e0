package io.balsa.raft.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes the decisions of a step to the observer at the end of that step. */
final class DecisionReporter {
  private final @Nullable RaftObserver observer;
  private final List<Decision> decisions = new ArrayList<>();

  DecisionReporter(@Nullable RaftObserver observer) {
    this.observer = observer;
  }

  void report(Decision decision) {
    if (observer != null) {
      decisions.add(decision);
    }
  }

  void endStep(RaftView after) {
    if (observer == null) {
      return;
    }
    for (Decision decision : decisions) {
      observer.decided(decision, after);
    }
    decisions.clear();
  }
}
