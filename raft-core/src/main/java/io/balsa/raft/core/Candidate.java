package io.balsa.raft.core;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A node that wants to become the leader. It first asks whether it could win (pre-vote, section
 * 9.6). Then it starts a new term and requests votes (section 3.4).
 *
 * <ul>
 *   <li>Only responses to this campaign are counted, one per voter, by the configuration in force.
 *   <li>The candidate's own vote counts once it is durable.
 * </ul>
 */
final class Candidate extends RoleState {
  private final boolean pre;
  private final boolean transfer;
  private final long round;
  private final Set<NodeId> granted = new HashSet<>();
  private final Set<NodeId> denied = new HashSet<>();

  /** The ticks since this pre-vote or election began. */
  private long ticks;

  /** The ticks until this pre-vote or election times out. */
  private long ticksLeft;

  /** Whether a response to this pre-vote has reported a leader. */
  private boolean hasHeardOfLeader;

  private Candidate(Raft raft, boolean pre, boolean transfer, long round) {
    super(raft);
    this.pre = pre;
    this.transfer = transfer;
    this.round = round;
  }

  /**
   * A pre-candidate retries sooner than a candidate, because a pre-vote does not consume a term.
   */
  static Candidate preCandidate(Raft raft) {
    Candidate candidate = new Candidate(raft, true, false, raft.nextRound());
    candidate.ticksLeft = raft.electionTimeout() / 2;
    return candidate;
  }

  /** If the leader requested the election, voters do not protect that leader (section 3.10). */
  static Candidate candidate(Raft raft, boolean transfer) {
    Candidate candidate = new Candidate(raft, false, transfer, 0);
    candidate.ticksLeft = raft.electionTimeout();
    return candidate;
  }

  /** Requests the vote of every voter, including this node. */
  void campaign() {
    for (Member member : raft.configuration().members()) {
      NodeId id = member.id();
      if (!id.equals(raft.self()) && raft.configuration().isVoter(id)) {
        ask(id);
      }
    }
    if (pre) {
      count(raft.self(), true);
    } else {
      raft.output.sendWhenPersisted(raft.self(), new Message.RequestVoteReply(raft.term(), true));
    }
  }

  private void ask(NodeId id) {
    LogPosition last = raft.last();
    if (pre) {
      raft.output.send(id, new Message.PreVote(raft.term() + 1, last, round));
    } else {
      raft.output.sendWhenPersisted(id, new Message.RequestVote(raft.term(), last, transfer));
    }
  }

  @Override
  Role role() {
    return pre ? Role.PRE_CANDIDATE : Role.CANDIDATE;
  }

  @Override
  void onTick() {
    ticks++;
    if (--ticksLeft > 0) {
      return;
    }
    if (raft.mayCampaign()) {
      raft.becomePreCandidate("the election was not decided in time");
    } else {
      raft.becomeFollower(raft.term(), null, "no longer a voter");
    }
  }

  /** Not for long, because the other voter may reach a quorum that this one cannot reach. */
  @Override
  boolean needsPreVoteOf(NodeId voter) {
    return pre && !denied.contains(voter) && ticks <= raft.options.electionTicks() / 4;
  }

  /**
   * The first leader needs all pre-votes, so two concurrent pre-candidates ask each other. The one
   * that is later in turn gives up, or they would split the election on a slow link.
   */
  @Override
  void onPreVoteGranted(NodeId candidate) {
    if (pre && raft.hasNeverHadLeader() && !raft.isInTurnBefore(candidate)) {
      raft.becomeFollower(raft.term(), null, candidate + " is earlier in turn to lead");
    }
  }

  @Override
  long ticksToElection() {
    return ticksLeft;
  }

  @Override
  void onPreVoteReply(NodeId from, Message.PreVoteReply m) {
    if (pre && m.round() == round) {
      if (m.hasLeader()) {
        hasHeardOfLeader = true;
        raft.setOthersHaveLeader(true);
      }
      count(from, m.granted());
    }
  }

  /** A single response does not show that there is no leader: its sender may be cut off, too. */
  @Override
  void onEnd() {
    raft.setOthersHaveLeader(hasHeardOfLeader);
  }

  @Override
  void onRequestVoteReply(NodeId from, Message.RequestVoteReply m) {
    if (!pre) {
      count(from, m.granted());
    }
  }

  private void count(NodeId from, boolean grants) {
    (grants ? granted : denied).add(from);
    if (isEnough(granted::contains)) {
      if (pre) {
        raft.becomeCandidate("a quorum would vote for it", false);
      } else {
        raft.becomeLeader("a quorum voted for it");
      }
    } else if (!isEnough(id -> !denied.contains(id))) {
      String reason = "too many nodes refused to vote for it";
      if (pre) {
        raft.becomeFollower(raft.term(), null, reason);
      } else {
        raft.loseElection(reason);
      }
    }
  }

  /**
   * Tests for a quorum. The first leader of a cluster needs the votes of all voters. A node that
   * has voted never bootstraps again, so the same nodes cannot form a second cluster.
   */
  private boolean isEnough(Predicate<NodeId> holds) {
    Configuration configuration = raft.configuration();
    return raft.hasNeverHadLeader()
        ? configuration.voters().stream().allMatch(m -> holds.test(m.id()))
        : configuration.hasQuorum(holds);
  }

  @Override
  void checkInvariants() {
    assert pre || raft.self().equals(raft.votedFor()) : "candidate voted for " + raft.votedFor();
  }
}
