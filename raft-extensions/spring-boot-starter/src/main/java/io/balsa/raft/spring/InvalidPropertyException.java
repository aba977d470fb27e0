package io.balsa.raft.spring;

import org.jspecify.annotations.Nullable;

/** Thrown at startup if a property is missing or has an unusable value. */
final class InvalidPropertyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String problem;
  private final String solution;

  /**
   * Creates the exception.
   *
   * @param problem a sentence that contains the name of the property and its value
   * @param solution a sentence for the user
   * @param cause the failure that revealed the problem, or null
   */
  InvalidPropertyException(String problem, String solution, @Nullable Throwable cause) {
    super(problem + " " + solution, cause);
    this.problem = problem;
    this.solution = solution;
  }

  String problem() {
    return problem;
  }

  String solution() {
    return solution;
  }
}
