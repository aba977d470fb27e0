package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.model.Role;

/**
 * Learners and removed nodes do not campaign (dissertation sections 4.2.1 and 4.2.2).
 *
 * <ul>
 *   <li>This is checked only while the latest configuration is committed. Else an earlier one can
 *       still be needed.
 * </ul>
 */
final class OnlyVotersCampaign implements Invariant {
  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Decided o
        && o.decision() instanceof Decision.RoleChanged d
        && (d.to() == Role.PRE_CANDIDATE || d.to() == Role.CANDIDATE)) {
      RaftView after = o.after();
      boolean isCommitted = after.configurationIndex() <= after.commitIndex();
      if (isCommitted && !after.configuration().isVoter(o.node())) {
        throw new InvariantViolation(
            "Only Voters Campaign",
            o.node()
                + " campaigns after term "
                + d.term()
                + ", but is not a voter in\n"
                + after.configuration());
      }
    }
  }
}
