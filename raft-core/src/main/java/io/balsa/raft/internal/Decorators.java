package io.balsa.raft.internal;

import io.balsa.raft.StateMachine;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** Wraps a state machine in its decorators. */
public final class Decorators {
  private Decorators() {}

  /**
   * Returns the outermost state machine.
   *
   * @throws IllegalArgumentException if a decorator hides a method. Without {@code appliedIndex},
   *     for example, each restart would apply commands again.
   */
  public static StateMachine apply(
      List<UnaryOperator<StateMachine>> decorators, StateMachine service) {
    StateMachine inner = service;
    for (UnaryOperator<StateMachine> decorator : decorators) {
      StateMachine outer = decorator.apply(inner);
      checkHidesNothing(outer, inner);
      inner = outer;
    }
    return inner;
  }

  private static void checkHidesNothing(StateMachine outer, StateMachine inner) {
    List<String> hidden =
        notOverridden(outer).stream().filter(name -> !notOverridden(inner).contains(name)).toList();
    if (!hidden.isEmpty()) {
      throw new IllegalArgumentException(
          "the decorator %s must override these methods, and pass their calls to %s: %s"
              .formatted(outer.getClass().getName(), inner.getClass().getName(), hidden));
    }
  }

  private static List<String> notOverridden(StateMachine machine) {
    return Arrays.stream(machine.getClass().getMethods())
        .filter(method -> method.getDeclaringClass() == StateMachine.class)
        .map(Method::getName)
        .sorted()
        .toList();
  }
}
