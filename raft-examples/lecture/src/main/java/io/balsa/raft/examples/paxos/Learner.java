package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.Accepted;
import io.balsa.raft.examples.paxos.PaxosMessage.Decided;
import java.util.HashSet;
import java.util.Set;

/**
 * Learns the decided value (section 2.3). A value is decided once a majority of the acceptors has
 * accepted the same proposal. The learner at the server of the proposer counts them, and informs
 * the other learners.
 *
 * @param majority the number of acceptors that form a quorum
 * @param accepted the received votes
 * @param decided the decided value, or null
 */
public record Learner(int majority, Set<Accepted> accepted, String decided) {
  Learner(int majority) {
    this(majority, Set.of(), null);
  }

  /** Handles {@link Accepted} and {@link Decided}. */
  public Step<Learner> receive(PaxosMessage message) {
    if (message instanceof Accepted m && decided == null) {
      return count(m);
    } else if (message instanceof Decided m) {
      return Step.of(new Learner(majority, Set.of(), m.value()));
    }
    return Step.of(this);
  }

  private Step<Learner> count(Accepted vote) {
    Set<Accepted> all = new HashSet<>(accepted);
    all.add(vote);
    long votes = all.stream().filter(a -> a.proposal().equals(vote.proposal())).count();
    if (votes < majority) {
      return Step.of(new Learner(majority, all, null));
    }
    String value = vote.proposal().value();
    return Step.of(new Learner(majority, Set.of(), value), new Decided(value));
  }
}
