package io.balsa.raft.examples.lecture.simulation;

import java.util.List;
import java.util.function.Predicate;

/**
 * A step of a scenario.
 *
 * @param <P> the protocol
 * @param text explains the situation before the step, and the expected events
 * @param actions the actions that start the step, as in {@link Run#act}
 * @param isDone the condition at which the step ends and the run pauses
 */
public record Step<P extends Protocol>(String text, List<String> actions, Predicate<P> isDone) {

  /**
   * Creates a step.
   *
   * @param actions the actions, separated by commas; may be empty
   */
  public static <P extends Protocol> Step<P> of(String text, String actions, Predicate<P> isDone) {
    return new Step<>(text, actions.isEmpty() ? List.of() : List.of(actions.split(", ")), isDone);
  }
}
