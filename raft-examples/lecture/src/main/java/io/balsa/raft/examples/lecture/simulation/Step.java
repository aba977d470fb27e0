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
 * @param actsAtOnce whether the pause before the step already shows the effect of the actions
 */
public record Step<P extends Protocol>(
    String text, List<String> actions, Predicate<P> isDone, boolean actsAtOnce) {

  /**
   * Creates a step whose headline, the first sentence, describes the state before the actions.
   *
   * @param actions the actions, separated by commas; may be empty
   */
  public static <P extends Protocol> Step<P> of(String text, String actions, Predicate<P> isDone) {
    return new Step<>(text, split(actions), isDone, false);
  }

  /**
   * Creates a step whose headline reports its actions, such as "The leader breaks."
   *
   * @param actions the actions, separated by commas
   */
  public static <P extends Protocol> Step<P> atOnce(
      String text, String actions, Predicate<P> isDone) {
    return new Step<>(text, split(actions), isDone, true);
  }

  private static List<String> split(String actions) {
    return actions.isEmpty() ? List.of() : List.of(actions.split(", "));
  }
}
