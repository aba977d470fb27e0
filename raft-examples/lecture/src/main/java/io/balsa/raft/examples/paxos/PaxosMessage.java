package io.balsa.raft.examples.paxos;

import java.util.Map;

/**
 * A message between two servers. The network may lose, delay, repeat or reorder each message.
 *
 * <p>The first six messages decide one value. The last three messages extend them to the slots of a
 * log.
 */
public sealed interface PaxosMessage {
  /** The receiver of a message to all servers. */
  int ALL = 0;

  /** Returns the id of the server that receives this message, or {@link #ALL}. */
  default int receiver() {
    return ALL;
  }

  /** Phase 1: asks the acceptors to ignore all proposals with a lower number. */
  record Prepare(ProposalNumber number) implements PaxosMessage {}

  /** Phase 1: promises this, and reports the proposal that the acceptor has accepted so far. */
  record Promise(int acceptor, ProposalNumber number, Proposal accepted) implements PaxosMessage {
    @Override
    public int receiver() {
      return number.proposer();
    }
  }

  /** Phase 2: asks the acceptors to accept a proposal. */
  record Accept(Proposal proposal) implements PaxosMessage {}

  /** Phase 2: reports that the acceptor has accepted the proposal. */
  record Accepted(int acceptor, Proposal proposal) implements PaxosMessage {
    @Override
    public int receiver() {
      return proposal.number().proposer();
    }
  }

  /** Reports that the acceptor has promised to ignore this number, because of a later one. */
  record Rejected(ProposalNumber number, ProposalNumber promised) implements PaxosMessage {
    @Override
    public int receiver() {
      return number.proposer();
    }
  }

  /** Announces the decided value. */
  record Decided(String value) implements PaxosMessage {}

  /** Phase 1 for all slots from {@code firstSlot} on. */
  record PrepareLog(ProposalNumber number, int firstSlot) implements PaxosMessage {}

  /** The promise for these slots, with the accepted proposal of each slot that has one. */
  record PromiseLog(int acceptor, ProposalNumber number, Map<Integer, Proposal> accepted)
      implements PaxosMessage {
    @Override
    public int receiver() {
      return number.proposer();
    }
  }

  /** A message of phase 2 for one slot of the log. */
  record InSlot(int slot, PaxosMessage message) implements PaxosMessage {
    @Override
    public int receiver() {
      return message.receiver();
    }
  }
}
