package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.model.Role;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Checks the rules of leases on one node from its start, without waiting for a stale read
 * (dissertation section 6.4.1).
 *
 * <ul>
 *   <li>A follower makes a <em>promise</em> when it accepts a round of heartbeats that asks for a
 *       lease. After a promise, and after a restart, the node neither campaigns nor votes for some
 *       time, except for a leadership transfer.
 *   <li>A leader has no lease before the first commit of its term, right after a membership change,
 *       and after it has sent TimeoutNow.
 * </ul>
 */
public final class SafeLeases implements RaftObserver {
  private final LongSupplier clock;
  private final LongSupplier exactClock;
  private final long promiseNanos;
  private long promisedUntil;
  private long heardTerm;
  private long heardRound;
  private boolean hasDecided;
  private boolean isTransfer;
  private long transferredTerm;

  /** The end of the log before the node became the leader. */
  private long inheritedIndex;

  /**
   * Creates the check for a node that starts now.
   *
   * @param clock the clock as the node reads it, in nanoseconds. A promise starts at its reading.
   * @param exactClock the same clock without steps back, which revive no promise
   * @param electionTimeout the election timeout of the node
   */
  public SafeLeases(LongSupplier clock, LongSupplier exactClock, Duration electionTimeout) {
    this.clock = clock;
    this.exactClock = exactClock;
    promiseNanos = electionTimeout.toNanos() * 44 / 50; // the ticks on which a lease relies
    promisedUntil = clock.getAsLong() + promiseNanos;
  }

  @Override
  public void decided(Decision decision, RaftView after) {
    if (!hasDecided
        && (after.persistedIndex() == 0 || after.configuration().members().size() < 2)) {
      promisedUntil = clock.getAsLong(); // no earlier process can have made a promise
    }
    hasDecided = true;
    if (decision instanceof Decision.Heard heard) {
      onHeard(heard, after);
    } else if (supportsAnotherLeader(decision)) {
      require(
          exactClock.getAsLong() - promisedUntil >= 0, after, "breaks its promise: " + decision);
    } else if (decision instanceof Decision.Sent d && d.message() instanceof Message.TimeoutNow m) {
      transferredTerm = m.term();
    }
    if (after.role() != Role.LEADER) {
      inheritedIndex = after.last().index();
    } else if (after instanceof Raft raft && raft.leaseRound() > 0) {
      checkLease(decision, after);
    }
  }

  private void onHeard(Decision.Heard heard, RaftView after) {
    isTransfer = heard.message() instanceof Message.RequestVote m && m.transfer();
    if (heard.message() instanceof Message.AppendEntries m) {
      onRound(m.term(), m.round(), m.lease(), after);
    } else if (heard.message() instanceof Message.InstallSnapshot m) {
      onRound(m.term(), m.round(), m.lease(), after);
    }
  }

  private void onRound(long term, long round, boolean asksForPromise, RaftView after) {
    if (term == after.term() && (term != heardTerm || round > heardRound)) {
      heardTerm = term;
      heardRound = round;
      if (asksForPromise) {
        promisedUntil = clock.getAsLong() + promiseNanos;
      }
    }
  }

  /** A candidate of a transfer may try again, because the leader has given up its lease. */
  private boolean supportsAnotherLeader(Decision decision) {
    return (decision instanceof Decision.Voted vote && vote.granted() && !isTransfer)
        || (decision instanceof Decision.RoleChanged change
            && change.from() == Role.FOLLOWER
            && change.to() == Role.PRE_CANDIDATE);
  }

  private void checkLease(Decision decision, RaftView leader) {
    require(inheritedIndex < leader.commitIndex(), leader, "has a lease before its first commit");
    require(transferredTerm != leader.term(), leader, "has a lease after TimeoutNow");
    require(
        !(decision instanceof Decision.Reconfigured)
            || Quorums.isQuorum(leader.configuration(), leader.self()::equals),
        leader,
        "keeps its lease in a new configuration");
  }

  private static void require(boolean holds, RaftView node, String flaw) {
    if (!holds) {
      throw new InvariantViolation("Safe Leases", node.self() + " " + flaw);
    }
  }
}
