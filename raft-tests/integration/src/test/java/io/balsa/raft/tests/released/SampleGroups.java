package io.balsa.raft.tests.released;

import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationState;

/** The groups of the samples. Released files contain these names, so they must not change. */
final class SampleGroups {
  /** The version of all state machines. */
  static final int VERSION = 2;

  /** Has only a {@link CoordinationState}. The other groups combine it with a {@link Catalog}. */
  static final String COORDINATION = "coordination";

  static final String COMBINED = "combined";

  /** Has the log of {@link #COMBINED} from its first entry, and no snapshot. */
  static final String WHOLE_LOG = "whole-log";

  /** Its application has executed no command. */
  static final String UNUSED_APPLICATION = "unused-application";

  /** Its application has no digest, so its checkpoints have the contents of the results. */
  static final String NO_DIGEST = "no-digest";

  private SampleGroups() {}

  static StateMachine stateMachine(String group) {
    CoordinationState coordination = new CoordinationState();
    return group.equals(COORDINATION)
        ? coordination
        : coordination.combinedWith(new Catalog(!group.equals(NO_DIGEST)));
  }

  static boolean usesApplication(String group) {
    return group.equals(COMBINED) || group.equals(WHOLE_LOG) || group.equals(NO_DIGEST);
  }
}
