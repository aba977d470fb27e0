package io.balsa.raft.testkit.invariant;

/**
 * Thrown when an invariant does not hold. After this error, do not check the same cluster any
 * further.
 */
public final class InvariantViolation extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final String invariant;

  /**
   * Creates the error.
   *
   * @param invariant the name of the invariant
   * @param evidence the contradicting observations
   */
  public InvariantViolation(String invariant, String evidence) {
    super(invariant + ": " + evidence);
    this.invariant = invariant;
  }

  /**
   * Returns the violated invariant.
   *
   * @return its name
   */
  public String invariant() {
    return invariant;
  }
}
