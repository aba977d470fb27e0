package io.balsa.raft.core;

import io.balsa.raft.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Responds to vote requests (sections 3.4, 3.6.1 and 9.6).
 *
 * <ul>
 *   <li>An acknowledgement of a round that requests a lease is a promise not to support another
 *       leader for an election timeout. The promise survives a broken connection, a change of role
 *       and a later term.
 *   <li>A node may have made such a promise right before a restart, so it waits equally long after
 *       its start. A node that never had a possible leader besides itself does not wait.
 *   <li>An election requested by the leader breaks no promise, because that leader has given up its
 *       lease.
 * </ul>
 */
final class VoteHandler {
  private final Raft raft;

  /** The ticks for which a leader's lease may still rely on this node. */
  private long promiseTicksLeft;

  VoteHandler(Raft raft) {
    this.raft = raft;
  }

  void onStart() {
    promiseTicksLeft = hasNeverHadPeers() ? 0 : raft.options.electionTicks();
  }

  /** Returns whether no other node can ever have led this one. */
  private boolean hasNeverHadPeers() {
    boolean neverChanged = raft.configurations.currentIndex() <= 1;
    return raft.term() == 0 || (neverChanged && raft.configuration().members().size() == 1);
  }

  void onTick() {
    promiseTicksLeft = Math.max(0, promiseTicksLeft - 1);
  }

  void promise() {
    promiseTicksLeft = raft.options.electionTicks();
  }

  /** Returns the ticks until this node may support another leader, or campaign itself. */
  long promiseTicksLeft() {
    return promiseTicksLeft;
  }

  /** Returns why this node protects a leader now, or null if it does not. */
  private @Nullable String reasonToProtectLeader() {
    if (raft.hearsLeader()) {
      return "has a leader";
    }
    return promiseTicksLeft > 0 ? "may have promised a lease to a leader" : null;
  }

  /** Section 4.2.3: a request that would disturb a leader does not even raise the term. */
  boolean ignores(NodeId from, Message.RequestVote m) {
    String reason = m.transfer() ? null : reasonToProtectLeader();
    if (reason != null) {
      report(from, reason);
    }
    return reason != null;
  }

  /** A pre-vote promises nothing, so the vote given in this term does not matter. */
  void onPreVote(NodeId from, Message.PreVote m) {
    String objection = reasonToProtectLeader();
    if (m.term() <= raft.term()) {
      objection = "is in a later term";
    } else if (objection == null && m.last().compareTo(raft.last()) < 0) {
      objection = "has a more up-to-date log";
    } else if (objection == null && m.last().equals(raft.last()) && raft.goesBefore(from)) {
      objection = "wants to lead itself, and is first in turn";
    }
    report(from, objection);
    raft.output.send(
        from,
        new Message.PreVoteReply(raft.term(), m.round(), objection == null, raft.hearsLeader()));
    if (objection == null) {
      raft.grantPreVote(from);
    }
  }

  void onRequestVote(NodeId from, Message.RequestVote m) {
    NodeId votedFor = raft.votedFor();
    String objection = null;
    if (votedFor != null && !votedFor.equals(from)) {
      objection = "has voted for " + votedFor;
    } else if (m.last().compareTo(raft.last()) < 0) {
      objection = "has a more up-to-date log";
    }
    report(from, objection);
    if (objection != null) {
      raft.output.send(from, new Message.RequestVoteReply(raft.term(), false));
      return;
    }
    raft.voteFor(from);
    raft.output.sendWhenPersisted(from, new Message.RequestVoteReply(raft.term(), true));
  }

  /** Reports a granted vote, or a refused vote if there is an objection. */
  void report(NodeId candidate, @Nullable String objection) {
    String reason = objection == null ? "its log is up to date" : "this node " + objection;
    raft.output.note(new Decision.Voted(candidate, objection == null, reason));
  }
}
