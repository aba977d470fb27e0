package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.Accept;
import io.balsa.raft.examples.paxos.PaxosMessage.Accepted;
import io.balsa.raft.examples.paxos.PaxosMessage.Prepare;
import io.balsa.raft.examples.paxos.PaxosMessage.Promise;
import io.balsa.raft.examples.paxos.PaxosMessage.Rejected;

/**
 * Votes on proposals (section 2.2).
 *
 * @param id the id of the server
 * @param promised the acceptor ignores all proposals with a lower number
 * @param accepted the latest accepted proposal
 */
public record Acceptor(int id, ProposalNumber promised, Proposal accepted) {
  Acceptor(int id) {
    this(id, ProposalNumber.NONE, Proposal.NONE);
  }

  /** Handles {@link Prepare} and {@link Accept}. */
  public Step<Acceptor> receive(PaxosMessage message) {
    if (message instanceof Prepare m) {
      return prepare(m.number());
    } else if (message instanceof Accept m) {
      return accept(m.proposal());
    }
    return Step.of(this);
  }

  private Step<Acceptor> prepare(ProposalNumber number) {
    if (number.isBefore(promised)) {
      return Step.of(this, new Rejected(number, promised));
    }
    return Step.of(new Acceptor(id, number, accepted), new Promise(id, number, accepted));
  }

  private Step<Acceptor> accept(Proposal proposal) {
    if (proposal.number().isBefore(promised)) {
      return Step.of(this, new Rejected(proposal.number(), promised));
    }
    return Step.of(new Acceptor(id, proposal.number(), proposal), new Accepted(id, proposal));
  }
}
