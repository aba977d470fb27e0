package io.balsa.raft.testkit.invariant;

/** A property that a cluster must have at all times, even during faults. */
@FunctionalInterface
public interface Invariant {

  /**
   * Records an observation and checks the property.
   *
   * @param observation the latest observation
   * @throws InvariantViolation if the property no longer holds
   */
  void observe(Observation observation);
}
