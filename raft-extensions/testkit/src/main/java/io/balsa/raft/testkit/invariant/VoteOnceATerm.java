package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * "Each server will vote for at most one candidate in a given term" (dissertation section 3.4),
 * even after a crash.
 *
 * <p>This includes votes that were sent and votes that were saved. Within its term a vote is never
 * erased from the disk.
 */
final class VoteOnceATerm implements Invariant {
  private static final String NAME = "Vote Once A Term";

  private static final class Ballots {
    final Map<Long, NodeId> all = new HashMap<>();
    HardState saved = HardState.INITIAL;
    long recentTerm;
    @Nullable NodeId recentVote;
  }

  private final Map<NodeId, Ballots> voters = new HashMap<>();

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Decided o) {
      if (o.decision() instanceof Decision.Sent d) {
        onSent(o.node(), d);
      }
    } else if (observation instanceof Observation.HardStateSaved o) {
      onSaved(o.node(), o.hardState());
    } else if (observation instanceof Observation.Wiped o) {
      voters.remove(o.node());
    } else if (observation instanceof Observation.Started o) {
      onSaved(o.node(), o.hardState());
    }
  }

  private void onSent(NodeId node, Decision.Sent d) {
    if (d.message() instanceof Message.RequestVote m) {
      vote(node, m.term(), node);
    } else if (d.message() instanceof Message.RequestVoteReply m && m.granted()) {
      vote(node, m.term(), d.to());
    }
  }

  private void onSaved(NodeId node, HardState hardState) {
    if (hardState.votedFor() != null) {
      vote(node, hardState.term(), hardState.votedFor());
    }
    Ballots ballots = ballots(node);
    boolean erased =
        hardState.votedFor() == null
            && hardState.term() == ballots.saved.term()
            && ballots.saved.votedFor() != null;
    if (erased) {
      throw new InvariantViolation(
          NAME,
          "the disk of "
              + node
              + " has no vote in term "
              + hardState.term()
              + " after it had one for "
              + ballots.saved.votedFor());
    }
    ballots.saved = hardState;
  }

  private void vote(NodeId voter, long term, NodeId candidate) {
    Ballots ballots = ballots(voter);
    if (term == ballots.recentTerm && candidate.equals(ballots.recentVote)) {
      return;
    }
    NodeId before = ballots.all.putIfAbsent(term, candidate);
    if (before != null && !before.equals(candidate)) {
      throw new InvariantViolation(
          NAME,
          voter
              + " votes for "
              + candidate
              + " in term "
              + term
              + ", but has already voted for "
              + before);
    }
    ballots.recentTerm = term;
    ballots.recentVote = candidate;
  }

  private Ballots ballots(NodeId id) {
    return voters.computeIfAbsent(id, node -> new Ballots());
  }
}
