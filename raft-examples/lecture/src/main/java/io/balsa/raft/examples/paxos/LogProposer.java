package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.Accept;
import io.balsa.raft.examples.paxos.PaxosMessage.InSlot;
import io.balsa.raft.examples.paxos.PaxosMessage.PrepareLog;
import io.balsa.raft.examples.paxos.PaxosMessage.PromiseLog;
import io.balsa.raft.examples.paxos.PaxosMessage.Rejected;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The {@link Proposer} of Multi-Paxos (section 3). After phase 1, it is the leader, and each
 * command needs phase 2 only. The leadership ends when an acceptor reports a later number.
 *
 * @param id the id of the server
 * @param majority the number of acceptors that form a quorum
 * @param number the latest number that this proposer knows, its own or that of another proposer
 * @param promises the promises for its own number: the accepted proposals by the id of the acceptor
 * @param nextSlot the first slot without a proposal of this number
 */
public record LogProposer(
    int id,
    int majority,
    ProposalNumber number,
    Map<Integer, Map<Integer, Proposal>> promises,
    int nextSlot) {
  /** The command of a slot that the earlier leaders left empty. It has no effect. */
  public static final String NO_OP = "no-op";

  LogProposer(int id, int majority) {
    this(id, majority, ProposalNumber.NONE, Map.of(), 1);
  }

  /** Returns whether phase 1 is complete for the latest number. */
  public boolean isLeader() {
    return promises.size() >= majority;
  }

  /** Starts phase 1 for the first unresolved slot and all later slots. */
  public Step<LogProposer> prepare(int firstUnresolved) {
    ProposalNumber next = number.next(id);
    return Step.of(
        new LogProposer(id, majority, next, Map.of(), firstUnresolved),
        new PrepareLog(next, firstUnresolved));
  }

  /** Proposes a command for the next slot. Without leadership, this method has no effect. */
  public Step<LogProposer> propose(String command) {
    if (!isLeader()) {
      return Step.of(this);
    }
    return Step.of(
        new LogProposer(id, majority, number, promises, nextSlot + 1), accept(nextSlot, command));
  }

  /** Handles {@link PromiseLog} and {@link Rejected}. */
  public Step<LogProposer> receive(PaxosMessage message) {
    if (message instanceof PromiseLog m && m.number().equals(number) && !isLeader()) {
      return count(m);
    } else if (message instanceof Rejected m) {
      return Step.of(knowing(m.promised()));
    }
    return Step.of(this);
  }

  /** Gives up phase 1 or the leadership if an acceptor has promised a later number. */
  LogProposer knowing(ProposalNumber promised) {
    return number.isBefore(promised)
        ? new LogProposer(id, majority, promised, Map.of(), nextSlot)
        : this;
  }

  private Step<LogProposer> count(PromiseLog promise) {
    Map<Integer, Map<Integer, Proposal>> all = new TreeMap<>(promises);
    all.put(promise.acceptor(), promise.accepted());
    LogProposer next = new LogProposer(id, majority, number, all, nextSlot);
    return next.isLeader() ? next.resolveSlots() : Step.of(next);
  }

  /** Phase 2 for each slot that an earlier leader may have used. */
  private Step<LogProposer> resolveSlots() {
    int end = nextSlot;
    for (Map<Integer, Proposal> accepted : promises.values()) {
      for (int slot : accepted.keySet()) {
        end = Math.max(end, slot + 1);
      }
    }
    List<PaxosMessage> messages = new ArrayList<>();
    for (int slot = nextSlot; slot < end; slot++) {
      messages.add(accept(slot, Proposal.selectValue(reported(slot), NO_OP)));
    }
    return new Step<>(new LogProposer(id, majority, number, promises, end), messages);
  }

  private List<Proposal> reported(int slot) {
    return promises.values().stream().map(p -> p.getOrDefault(slot, Proposal.NONE)).toList();
  }

  private PaxosMessage accept(int slot, String command) {
    return new InSlot(slot, new Accept(new Proposal(number, command)));
  }
}
