package io.balsa.raft.examples.lecture.paxos;

import static io.balsa.raft.examples.lecture.paxos.PaxosProtocol.display;

import io.balsa.raft.examples.lecture.simulation.Journal;
import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;
import io.balsa.raft.examples.paxos.PaxosMessage;
import io.balsa.raft.examples.paxos.PaxosMessage.Accept;
import io.balsa.raft.examples.paxos.PaxosMessage.Accepted;
import io.balsa.raft.examples.paxos.PaxosMessage.Decided;
import io.balsa.raft.examples.paxos.PaxosMessage.InSlot;
import io.balsa.raft.examples.paxos.PaxosMessage.Prepare;
import io.balsa.raft.examples.paxos.PaxosMessage.PrepareLog;
import io.balsa.raft.examples.paxos.PaxosMessage.Promise;
import io.balsa.raft.examples.paxos.PaxosMessage.PromiseLog;
import io.balsa.raft.examples.paxos.PaxosMessage.Rejected;
import io.balsa.raft.examples.paxos.Proposal;

/** Explains each message when a server sends it. The sections are those of "Paxos Made Simple". */
final class Narrator {
  private final Journal journal;

  Narrator(Journal journal) {
    this.journal = journal;
  }

  Label explain(String node, PaxosMessage message) {
    return switch (message) {
      case Prepare m -> {
        long number = display(m.number());
        journal.explain(
            node,
            node + " starts phase 1: it asks for promises for number " + number + ".",
            "§2.2");
        yield new Label(Tone.REQUEST, "Prepare " + number, "", number);
      }
      case PrepareLog m -> {
        long number = display(m.number());
        String slots = " for slot " + m.firstSlot() + " and all later slots.";
        journal.explain(node, node + " starts phase 1 with number " + number + slots, "§3");
        yield new Label(
            Tone.REQUEST, "Prepare " + number + " from slot " + m.firstSlot(), "", number);
      }
      case Promise m ->
          promise(
              node,
              display(m.number()),
              m.accepted().equals(Proposal.NONE)
                  ? "It has accepted no value yet."
                  : "It reports that it has accepted " + text(m.accepted()) + ".");
      case PromiseLog m ->
          promise(
              node,
              display(m.number()),
              m.accepted().isEmpty()
                  ? "It has accepted nothing in these slots."
                  : "It reports its accepted commands in the slots " + m.accepted().keySet() + ".");
      case Rejected m -> {
        String text = " ignores number " + display(m.number()) + ", because it has promised ";
        journal.explain(node, node + text + display(m.promised()) + ".", "§2.2");
        yield new Label(
            Tone.NO, "rejected, promised " + display(m.promised()), "", display(m.promised()));
      }
      case InSlot m -> phase2(node, m.message(), " in slot " + m.slot(), "§3");
      case Accept _, Accepted _, Decided _ -> phase2(node, message, "", "§2.2");
    };
  }

  private Label promise(String node, long number, String report) {
    String text = node + " promises to ignore all numbers below " + number + ". " + report;
    journal.explain(node, text, "§2.2");
    return new Label(Tone.YES, "Promise " + number, "", number);
  }

  private Label phase2(String node, PaxosMessage message, String slot, String source) {
    if (message instanceof Accept m) {
      journal.explain(
          node, node + " starts phase 2: it proposes " + text(m.proposal()) + slot + ".", source);
      return label(Tone.DATA, "Accept ", m.proposal(), slot);
    } else if (message instanceof Accepted m) {
      journal.explainDetail(node, node + " accepts " + text(m.proposal()) + slot + ".", source);
      return label(Tone.YES, "Accepted ", m.proposal(), slot);
    }
    String value = ((Decided) message).value();
    String text = node + " knows that a majority has accepted " + value + slot + ". It is decided.";
    journal.explain(node, text, "§2.3");
    return new Label(Tone.DATA, "Decided " + value + slot, value + " ✓", 0);
  }

  private static Label label(Tone tone, String verb, Proposal proposal, String slot) {
    long number = display(proposal.number());
    return new Label(tone, verb + text(proposal) + slot, proposal.value(), number);
  }

  private static String text(Proposal proposal) {
    return proposal.value() + " with number " + display(proposal.number());
  }
}
