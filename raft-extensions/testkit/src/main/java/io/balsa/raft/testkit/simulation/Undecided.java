package io.balsa.raft.testkit.simulation;

/** The check of linearizability ended without a verdict. All other checks have passed. */
final class Undecided extends AssertionError {
  private static final long serialVersionUID = 1L;

  Undecided(Object key) {
    super(
        "no verdict on linearizability: too many possible orders of the requests (key "
            + key
            + "). Use more keys, fewer different inputs, or more distinctive results;"
            + " implement isReadOnly and command");
  }
}
