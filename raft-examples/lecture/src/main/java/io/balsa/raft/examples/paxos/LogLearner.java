package io.balsa.raft.examples.paxos;

import io.balsa.raft.examples.paxos.PaxosMessage.InSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The learner of Multi-Paxos: one {@link Learner} for each slot.
 *
 * @param majority the number of acceptors that form a quorum
 * @param slots the learners of the slots from which a message has arrived
 */
public record LogLearner(int majority, Map<Integer, Learner> slots) {
  LogLearner(int majority) {
    this(majority, Map.of());
  }

  /** Returns the decided commands up to the first unresolved slot. */
  public List<String> log() {
    List<String> log = new ArrayList<>();
    for (int slot = 1; learner(slot).decided() != null; slot++) {
      log.add(learner(slot).decided());
    }
    return log;
  }

  /** Passes a message of a slot to its learner. */
  public Step<LogLearner> receive(PaxosMessage message) {
    if (!(message instanceof InSlot m)) {
      return Step.of(this);
    }
    Step<Learner> step = learner(m.slot()).receive(m.message());
    Map<Integer, Learner> all = new TreeMap<>(slots);
    all.put(m.slot(), step.state());
    return new Step<>(
        new LogLearner(majority, all),
        step.messages().stream().<PaxosMessage>map(d -> new InSlot(m.slot(), d)).toList());
  }

  private Learner learner(int slot) {
    return slots.getOrDefault(slot, new Learner(majority));
  }
}
