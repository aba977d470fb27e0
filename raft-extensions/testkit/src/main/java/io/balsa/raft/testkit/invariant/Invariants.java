package io.balsa.raft.testkit.invariant;

import io.balsa.raft.model.Configuration;
import java.util.List;

/**
 * Checks all invariants of a cluster. Report every observation to this object, in the order of the
 * events. Not thread-safe.
 */
public final class Invariants implements Invariant {
  private final Evidence evidence;
  private final RespondedOnce responses = new RespondedOnce();
  private final List<Invariant> invariants;

  private Invariants(Configuration initial) {
    evidence = new Evidence(initial);
    invariants =
        List.of(
            new CommittedNeverLost(evidence),
            new Monotonic(),
            new VoteOnceATerm(),
            new NothingPromisedBeforePersisted(evidence),
            new ElectionSafety(),
            new ElectedByQuorum(),
            new OnlyVotersCampaign(),
            new LeaderAppendOnly(evidence),
            new LogMatching(evidence),
            new CommittedByDurableQuorum(evidence),
            new CommittedByAcknowledgements(evidence),
            new LeaderCompleteness(evidence),
            new ConfigurationFromLog(evidence),
            new NewVotersCaughtUp(evidence),
            new StateMachineSafety(evidence),
            new EqualStates(evidence),
            responses,
            new QueuesBounded());
  }

  /**
   * Creates the invariants for a new cluster.
   *
   * @param initial the configuration with which the cluster is bootstrapped
   * @return the invariants
   */
  public static Invariants all(Configuration initial) {
    return new Invariants(initial);
  }

  @Override
  public void observe(Observation observation) {
    evidence.take(observation);
    for (int i = 0; i < invariants.size(); i++) {
      invariants.get(i).observe(observation);
    }
  }

  /**
   * Checks that each request has received its response or error. Call this method when all requests
   * should be complete.
   *
   * @throws InvariantViolation if a request is still open
   */
  public void requireNoOpenRequests() {
    responses.requireNoOpenRequests();
  }
}
