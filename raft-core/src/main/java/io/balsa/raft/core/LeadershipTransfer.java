package io.balsa.raft.core;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Hands the leadership over to a certain voter (section 3.10).
 *
 * <ul>
 *   <li>The leader accepts no proposals meanwhile, so the target can reach the end of the log.
 *   <li>The leader commits its whole log first. Otherwise, it would lose the results of the last
 *       commands with its leadership.
 *   <li>Then the leader sends TimeoutNow, and repeats it with each heartbeat in case it is lost.
 *   <li>Each of these two steps has an election timeout. Afterwards, the transfer fails and the
 *       leader continues.
 *   <li>The leader refuses requests during a transfer, and for an election timeout after a failed
 *       one. Otherwise, repeated requests would stop the commands for ever.
 *   <li>Every request gets exactly one result.
 * </ul>
 */
final class LeadershipTransfer {
  /** The id of a transfer that the leader starts itself, by priority. */
  private static final long BY_PRIORITY = 0;

  private final Raft raft;
  private final Leader leader;
  private final long term;

  /** The id of the request for this transfer, or {@link #BY_PRIORITY}. */
  private long id;

  /** The next leader, or null while no transfer is under way. */
  private @Nullable NodeId target;

  /** The tick at which the transfer began, or at which TimeoutNow was sent. */
  private long since;

  private boolean timeoutNowSent;

  /** The tick at which the pause after a failed transfer ends. */
  private long refusedUntil;

  /**
   * The index that a preferred voter needs: the commit index of a quarter of an election timeout
   * before the check. Under load, a distant voter never has the latest one.
   */
  private long requiredIndex;

  LeadershipTransfer(Raft raft, Leader leader) {
    this.raft = raft;
    this.leader = leader;
    term = raft.term();
    raft.priorityPause.start();
  }

  boolean isUnderWay() {
    return target != null;
  }

  /** Returns whether a transfer is under way, or has just failed. */
  boolean isBusy() {
    return isUnderWay() || leader.now() < refusedUntil;
  }

  void request(long requestId, @Nullable NodeId wanted) {
    NodeId chosen = wanted == null ? leader.bestVoter() : wanted;
    String objection = objection(chosen);
    if (objection != null) {
      raft.output.complete(requestId, objection);
      return;
    }
    id = requestId;
    target = chosen;
    since = leader.now();
    timeoutNowSent = false;
    onProgress();
  }

  /** Called at each tick. Looks for a preferred voter once per election timeout. */
  void checkPriorities() {
    int period = raft.options.electionTicks();
    long phase = leader.now() % period;
    if (phase == period * 3 / 4) {
      requiredIndex = raft.log.commitIndex();
    } else if (phase == 0 && !isBusy() && ticksToPreferredVoter() == 0) {
      raft.priorityPause.transferBegins();
      request(BY_PRIORITY, preferredVoter());
    }
  }

  long ticksToPreferredVoter() {
    boolean isDue =
        !leader.isHandingOver()
            && raft.configuration().isSimple()
            && !preferredVoter().equals(raft.self());
    return isDue ? raft.priorityPause.ticksLeft() : Long.MAX_VALUE;
  }

  private NodeId preferredVoter() {
    Member own = raft.configuration().member(raft.self());
    Member best = raft.options.spreadsLeaders() ? null : own;
    for (Member m : raft.votersInTurn()) {
      boolean isBetter = best == null || m.priority() > best.priority();
      if (isBetter && (m.equals(own) || canTakeOver(m.id()))) {
        best = m;
      }
    }
    return best == null ? raft.self() : best.id();
  }

  private boolean canTakeOver(NodeId voter) {
    return leader.isActive(voter) && !leader.lags(voter) && leader.matchOf(voter) >= requiredIndex;
  }

  private @Nullable String objection(@Nullable NodeId chosen) {
    Configuration current = raft.configuration();
    if (current.voters().stream().allMatch(m -> m.id().equals(raft.self()))) {
      return "there is no other voter";
    } else if (chosen == null) {
      return "no other voter responds";
    } else if (chosen.equals(raft.self())) {
      return chosen + " is the leader already";
    } else if (!isVoter(chosen)) {
      return chosen + " is not a voter";
    } else if (isUnderWay()) {
      return "a transfer to " + target + " is under way: wait for its result";
    }
    return isBusy() ? "a transfer has just failed: try again after an election timeout" : null;
  }

  private boolean isVoter(NodeId id) {
    return raft.configuration().voters().stream().anyMatch(m -> m.id().equals(id));
  }

  /** Called when a follower has acknowledged a message, and after each commit. */
  void onProgress() {
    if (target == null || timeoutNowSent) {
      return;
    }
    long last = raft.log.lastIndex();
    if (raft.log.commitIndex() == last && leader.matchOf(target) == last) {
      timeoutNowSent = true;
      since = leader.now(); // the election needs an fsync of its own
      leader.endLease(); // the message may cause an election however late it arrives
      raft.output.send(target, new Message.TimeoutNow(term));
    }
  }

  void onTick() {
    if (target == null) {
      return;
    }
    if (!isVoter(target)) {
      fail(target + " is no longer a voter");
    } else if (leader.now() - since >= raft.options.electionTicks()) {
      String cause = leader.lags(target) ? ", because its state lags: wait until it is ready" : "";
      fail(target + " did not take over within an election timeout" + cause);
    } else if (timeoutNowSent && leader.now() % raft.options.heartbeatTicks() == 0) {
      raft.output.send(target, new Message.TimeoutNow(term));
    }
  }

  void onDisconnected(NodeId peer) {
    if (peer.equals(target)) {
      fail("the leader has lost its connection to " + target);
    }
  }

  void onMustLeave() {
    fail("the leader must leave its office now, and chooses the next leader itself");
    refusedUntil = 0;
  }

  private void fail(String reason) {
    if (target != null && id != BY_PRIORITY) {
      raft.output.complete(id, reason);
    }
    refusedUntil = leader.now() + raft.options.electionTicks();
    target = null;
  }

  /**
   * Called when this node stops leading. The transfer succeeded if another node has started a later
   * term.
   */
  void onEnd() {
    boolean isDone = target != null && timeoutNowSent && raft.term() > term;
    if (isDone && id != BY_PRIORITY) {
      raft.output.complete(id, null);
    } else if (!isDone) {
      fail("this node stopped leading before the transfer was complete");
    }
    target = null;
  }
}
