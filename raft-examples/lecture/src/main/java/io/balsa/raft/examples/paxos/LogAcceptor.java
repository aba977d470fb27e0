package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.Accept;
import io.balsa.raft.examples.paxos.PaxosMessage.Accepted;
import io.balsa.raft.examples.paxos.PaxosMessage.InSlot;
import io.balsa.raft.examples.paxos.PaxosMessage.PrepareLog;
import io.balsa.raft.examples.paxos.PaxosMessage.PromiseLog;
import io.balsa.raft.examples.paxos.PaxosMessage.Rejected;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The {@link Acceptor} of Multi-Paxos. One promise is valid for all slots.
 *
 * @param id the id of the server
 * @param promised the acceptor ignores all proposals with a lower number
 * @param accepted the latest accepted proposal of each slot that has one
 */
public record LogAcceptor(
    int id, ProposalNumber promised, NavigableMap<Integer, Proposal> accepted) {
  LogAcceptor(int id) {
    this(id, ProposalNumber.NONE, new TreeMap<>());
  }

  /** Handles {@link PrepareLog} and {@link Accept}. */
  public Step<LogAcceptor> receive(PaxosMessage message) {
    if (message instanceof PrepareLog m) {
      return prepare(m);
    } else if (message instanceof InSlot m && m.message() instanceof Accept a) {
      return accept(m.slot(), a.proposal());
    }
    return Step.of(this);
  }

  private Step<LogAcceptor> prepare(PrepareLog m) {
    if (m.number().isBefore(promised)) {
      return Step.of(this, new Rejected(m.number(), promised));
    }
    return Step.of(
        new LogAcceptor(id, m.number(), accepted),
        new PromiseLog(id, m.number(), accepted.tailMap(m.firstSlot(), true)));
  }

  private Step<LogAcceptor> accept(int slot, Proposal proposal) {
    if (proposal.number().isBefore(promised)) {
      return Step.of(this, new Rejected(proposal.number(), promised));
    }
    NavigableMap<Integer, Proposal> all = new TreeMap<>(accepted);
    all.put(slot, proposal);
    return Step.of(
        new LogAcceptor(id, proposal.number(), all), new InSlot(slot, new Accepted(id, proposal)));
  }
}
