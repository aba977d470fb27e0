package io.balsa.raft.testkit.history;

import java.util.ArrayList;
import java.util.List;

/** A queue: an input is added; a null input removes and returns the first element, or null. */
final class QueueModel implements Model<List<String>, String, String> {
  /** The input that removes an element. */
  static final String TAKE = null;

  @Override
  public List<String> initial() {
    return List.of();
  }

  @Override
  public Step<List<String>, String> step(List<String> state, String input) {
    if (input != null) {
      List<String> longer = new ArrayList<>(state);
      longer.add(input);
      return new Step<>(List.copyOf(longer), null);
    }
    return state.isEmpty()
        ? new Step<>(state, null)
        : new Step<>(state.subList(1, state.size()), state.get(0));
  }
}
