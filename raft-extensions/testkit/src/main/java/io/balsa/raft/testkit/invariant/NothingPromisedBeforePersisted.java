package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;

/**
 * "Persistent state on all servers (updated on stable storage before responding to RPCs)"
 * (dissertation figure 3.1, section 3.8)
 *
 * <ul>
 *   <li>The term of a message is on the sender's disk. A pre-vote has the next term, which is not
 *       persisted yet.
 *   <li>A vote is on disk before it is sent. This includes the vote of a candidate for itself.
 *   <li>Entries are on disk before a node acknowledges them or counts them as persisted. If the
 *       whole log is persisted, its last entry on disk must be the same one. An installed snapshot
 *       is an exception.
 * </ul>
 *
 * <p>A message leaves the algorithm in its own term, so the disk cannot have a later one yet.
 */
final class NothingPromisedBeforePersisted implements Invariant {
  private final Evidence evidence;

  NothingPromisedBeforePersisted(Evidence evidence) {
    this.evidence = evidence;
  }

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Decided o) {
      if (o.decision() instanceof Decision.Sent d) {
        onSent(evidence.node(o.node()), d);
      } else if (o.decision() instanceof Decision.Persisted d) {
        NodeEvidence node = evidence.node(o.node());
        requireDurable(node, d.index(), d);
        requireSameEnd(node, d, o.after().last());
      } else if (o.decision() instanceof Decision.Installed d) {
        requireDurable(evidence.node(o.node()), o.after().persistedIndex(), d);
      }
    }
  }

  private static void onSent(NodeEvidence node, Decision.Sent sent) {
    Message message = sent.message();
    long term = message instanceof Message.PreVote ? message.term() - 1 : message.term();
    HardState disk = node.hardState;
    if (disk.term() < term) {
      throw violated(node, sent, "but only term " + disk.term() + " is on its disk");
    }
    if (message instanceof Message.RequestVote) {
      requireVote(node, node.id, sent);
    } else if (message instanceof Message.RequestVoteReply m && m.granted()) {
      requireVote(node, sent.to(), sent);
    } else if (message instanceof Message.AppendEntriesAccepted m) {
      requireDurable(node, m.matchIndex(), sent);
    }
  }

  private static void requireVote(NodeEvidence node, NodeId candidate, Decision.Sent sent) {
    HardState disk = node.hardState;
    if (disk.term() != sent.message().term() || !candidate.equals(disk.votedFor())) {
      throw violated(
          node, sent, "but its disk has in term " + disk.term() + " a vote for " + disk.votedFor());
    }
  }

  private static void requireDurable(NodeEvidence node, long index, Decision decision) {
    if (index > node.durableIndex) {
      throw violated(
          node, decision, "but only the log up to " + node.durableIndex + " is on its disk");
    }
  }

  private static void requireSameEnd(
      NodeEvidence node, Decision.Persisted persisted, LogPosition last) {
    if (persisted.index() == last.index() && node.log.termAt(last.index()) != last.term()) {
      throw violated(
          node,
          persisted,
          "but its log ends with " + last + ", and the disk has another entry there");
    }
  }

  private static InvariantViolation violated(NodeEvidence node, Decision decision, String what) {
    return new InvariantViolation(
        "Nothing Promised Before Persisted", node.id + " decided " + decision + ", " + what);
  }
}
