package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.Accept;
import io.balsa.raft.examples.paxos.PaxosMessage.Prepare;
import io.balsa.raft.examples.paxos.PaxosMessage.Promise;
import io.balsa.raft.examples.paxos.PaxosMessage.Rejected;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tries to get a value decided (section 2.2).
 *
 * @param id the id of the server
 * @param majority the number of acceptors that form a quorum
 * @param value the value that this proposer prefers
 * @param number the latest number that this proposer knows, its own or that of another proposer
 * @param promises the promises for its own number: the accepted proposal by the id of the acceptor
 */
public record Proposer(
    int id, int majority, String value, ProposalNumber number, Map<Integer, Proposal> promises) {
  Proposer(int id, int majority, String value) {
    this(id, majority, value, ProposalNumber.NONE, Map.of());
  }

  /** Starts phase 1 with a new number. A proposer repeats this after a timeout. */
  public Step<Proposer> prepare() {
    ProposalNumber next = number.next(id);
    return Step.of(new Proposer(id, majority, value, next, Map.of()), new Prepare(next));
  }

  /** Handles {@link Promise} and {@link Rejected}. */
  public Step<Proposer> receive(PaxosMessage message) {
    if (message instanceof Promise m && m.number().equals(number) && promises.size() < majority) {
      return count(m);
    } else if (message instanceof Rejected m && number.isBefore(m.promised())) {
      return Step.of(new Proposer(id, majority, value, m.promised(), Map.of()));
    }
    return Step.of(this);
  }

  /** Starts phase 2 after the promise that completes a majority. */
  private Step<Proposer> count(Promise promise) {
    Map<Integer, Proposal> all = new TreeMap<>(promises);
    all.put(promise.acceptor(), promise.accepted());
    Proposer next = new Proposer(id, majority, value, number, all);
    if (all.size() < majority) {
      return Step.of(next);
    }
    String selected = Proposal.selectValue(all.values(), value);
    return Step.of(next, new Accept(new Proposal(number, selected)));
  }
}
