package io.balsa.raft.testkit.simulation;

import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.testkit.schedule.RunStatistics;
import org.jspecify.annotations.Nullable;

/**
 * The result of one seed.
 *
 * @param seed the seed
 * @param parameters the parameters drawn from it
 * @param nanos virtual time that passed
 * @param events number of simulated actions
 * @param counts statistics of the run
 * @param requests number of client requests
 * @param responses number of requests that completed with a result
 * @param traceHash hash of all decisions; equal for each run of the seed
 * @param faultTimeline faults, downtimes and leaders
 * @param lastDecisions the last decisions of each node
 * @param failure the first error, or null
 */
record SeedResult(
    long seed,
    RunParameters parameters,
    long nanos,
    long events,
    RunStatistics counts,
    int requests,
    int responses,
    long traceHash,
    String faultTimeline,
    String lastDecisions,
    @Nullable Throwable failure) {

  /** Returns whether only the check of linearizability ended without a verdict. */
  boolean isUndecided() {
    return failure instanceof Undecided;
  }

  /**
   * Throws the failure, if there is one.
   *
   * @throws AssertionError if the seed failed
   */
  void check() {
    if (failure != null) {
      throw new AssertionError(report(), failure);
    }
  }

  /** Returns the report of a failure in a JUnit test. */
  String report() {
    return report(
        SeedReplay.command(seed)
            + "\nAll decisions of its nodes are then in "
            + SeedReplay.file(seed));
  }

  /** Returns the report of a failure, with the command that replays the seed. */
  String report(String replay) {
    return "seed "
        + seed
        + " failed: "
        + (failure instanceof AssertionError ? failure.getMessage() : failure)
        + "\nReplay it: "
        + replay
        + "\n\nTime line, in virtual seconds:\n"
        + faultTimeline
        + "\n"
        + parameters
        + "\n\nThe last decisions of each node:\n"
        + lastDecisions;
  }
}
