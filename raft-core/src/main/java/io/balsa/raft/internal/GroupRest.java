package io.balsa.raft.internal;

import io.balsa.raft.core.Event;
import io.balsa.raft.core.FollowerProgress;
import io.balsa.raft.core.Raft;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.monitor.HealthMonitor;
import io.balsa.raft.internal.session.LogClock;
import io.balsa.raft.model.Message;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Packet;
import java.time.Duration;

/**
 * Lets an idle group rest: its nodes get no ticks, and the leader sends no heartbeats. Confined to
 * the event loop, except {@link #isResting}.
 *
 * <ul>
 *   <li>A leader whose group is quiet for some election timeouts asks its followers to rest, and
 *       rests itself. A follower that is not quiet wakes the leader.
 *   <li>A leader that rests has a quorum of connected voters, each with all entries. A member whose
 *       host is down does not keep the group awake. The leader wakes when that host fails or
 *       returns.
 *   <li>Each event wakes a node, except late responses and pre-votes of removed nodes. A node that
 *       wakes also wakes the others, because the leader may fail before its next heartbeat.
 *   <li>Votes follow the same rules as ever. If a message is lost, a follower asks for a pre-vote,
 *       which wakes the group. A learner without a leader asks the group to wake.
 * </ul>
 */
final class GroupRest {
  /** The time without a change after which a group rests, in election timeouts. */
  private static final int QUIET = 2;

  /** A node wakes after this time, even without an event. */
  private static final long LONGEST_NANOS = Duration.ofMinutes(10).toNanos();

  /** The same for a node whose disk has a problem, which may end during the rest. */
  private static final long LONGEST_WITH_PROBLEM = Duration.ofMinutes(1).toNanos();

  private final NodeContext context;
  private final LogClock clock;
  private final OpenRequests requests;
  private final HealthMonitor health;
  private final Membership membership;
  private final int electionTicks;
  private final long tickNanos;

  private long quietIndex;
  private long quietSince;
  private long wakeOthersAt;

  private volatile boolean resting;
  private long restsSince;
  private long restNanos;

  /** Whether this node has woken a leader since its log was open. */
  private boolean hasObjected;

  private boolean isForbidden;

  GroupRest(
      NodeContext context,
      LogClock clock,
      OpenRequests requests,
      HealthMonitor health,
      Membership membership) {
    this.membership = membership;
    this.context = context;
    this.clock = clock;
    this.requests = requests;
    this.health = health;
    electionTicks = context.settings().raftOptions().electionTicks();
    tickNanos = context.settings().tickNanos();
  }

  /** Returns whether this node needs no ticks; thread-safe. */
  boolean isResting() {
    return resting;
  }

  /** Returns the time after which this node wakes without an event. */
  long nanos() {
    return restNanos - (context.settings().environment().nanoTime() - restsSince);
  }

  /** Lets the group rest or wakes it. Called periodically, before the ticks of a poll. */
  void tick(LogState log, long now) {
    if (!context.settings().tuning().canQuiesce() || !(log instanceof OpenLog open)) {
      return;
    }
    hasObjected = false;
    if (open.leads()) {
      restIfQuiet(open, now);
    } else if (open.leader() == null && now >= wakeOthersAt) {
      wakeOthersAt = now + electionTicks;
      NodeId self = context.settings().id();
      // A removed node would keep the others awake for ever.
      if (open.configuration().member(self) != null && !open.configuration().isVoter(self)) {
        tellOthers(open, new Packet.Rest(false));
      }
    }
  }

  private void restIfQuiet(OpenLog open, long now) {
    long last = open.raft.lastIndex();
    if (last != quietIndex
        || !isQuiet(open)
        || nanosToWork(open) <= 0
        || !followersAreReady(open.raft)) {
      // After a follower has caught up, the members need new advice before the rest.
      quietIndex = last;
      quietSince = now;
    } else if (now - quietSince >= (long) QUIET * electionTicks) {
      tellOthers(open, new Packet.Rest(true));
      begin(nanosToWork(open));
    }
  }

  /** Keeps a node awake from now on, because it is closing. */
  void forbid() {
    isForbidden = true;
  }

  private boolean isQuiet(OpenLog log) {
    return !isForbidden
        && log.isQuiet()
        && !membership.hasFormerMembers()
        && requests.needNoTicks()
        && !context.sessions().needsTicks()
        && context.callbacks().isIdle()
        && !health.needsTicks();
  }

  /**
   * Returns the time until this leader must write an entry for timers or expired sessions, or
   * transfer its leadership.
   */
  private long nanosToWork(OpenLog log) {
    long ticks = Math.min(log.raft.ticksToTransfer(), LONGEST_NANOS / tickNanos);
    return Math.min(Duration.ofMillis(log.millisToTimer()).toNanos(), ticks * tickNanos);
  }

  private boolean followersAreReady(Raft raft) {
    Link link = context.link();
    for (FollowerProgress follower : raft.followers()) {
      if (link.isOpen(follower.id()) && follower.matchIndex() != raft.lastIndex()) {
        return false;
      }
    }
    return raft.configuration().hasQuorum(id -> id.equals(raft.self()) || link.isOpen(id));
  }

  private void tellOthers(LogState log, Packet.Rest rest) {
    log.configuration().members().forEach(member -> context.link().send(member.id(), rest));
  }

  /** The leader asks this follower to rest. A question to wake has woken this node already. */
  void receive(NodeId from, Packet.Rest m, LogState log) {
    if (!(log instanceof OpenLog open)) {
      if (m.begins() && !hasObjected) {
        hasObjected = true; // once is enough: the leader then notices the silence of this node
        context.link().send(from, new Packet.Rest(false));
      }
    } else if (m.begins() && !open.leads() && from.equals(open.leader())) {
      if (context.settings().tuning().canQuiesce() && isQuiet(open)) {
        begin(LONGEST_NANOS);
      } else {
        context.link().send(from, new Packet.Rest(false));
      }
    }
  }

  /** Queries can wait for a change of the state during the rest, until their deadlines. */
  private void begin(long nanos) {
    clock.setResting(true);
    resting = true;
    restsSince = context.settings().environment().nanoTime();
    long longest = context.disk().problem().isEmpty() ? LONGEST_NANOS : LONGEST_WITH_PROBLEM;
    restNanos = Math.min(Math.min(nanos, longest), requests.nanosToDeadline(restsSince));
  }

  /** Wakes this node if an event needs ticks. Returns whether it has woken. */
  boolean endsBy(LoopEvent event, LogState log) {
    return resting && !isLate(event, log) && end(log);
  }

  /** Wakes this node if it has rested for long enough. Returns whether it has woken. */
  boolean endsByTime(long nanoTime, LogState log) {
    return resting && nanoTime - restsSince >= restNanos && end(log);
  }

  private boolean end(LogState log) {
    resting = false;
    quietIndex = 0; // the group rests again after another quiet time
    long nanos = Math.max(0, context.settings().environment().nanoTime() - restsSince);
    clock.setResting(false);
    log.step(new Event.Rested(nanos / tickNanos));
    tellOthers(log, new Packet.Rest(false));
    return true;
  }

  /** Returns whether an event can follow the last heartbeat, or does not concern a node at rest. */
  private boolean isLate(LoopEvent event, LogState log) {
    if (event instanceof LoopEvent.PacketReceived m) {
      return m.packet() instanceof Packet.ReplicaReport
          || m.packet() instanceof Packet.StopAdvice
          || m.packet() instanceof Packet.Rest rest && rest.begins()
          || m.packet() instanceof Packet.Raft raft
              && (raft.message() instanceof Message.AppendEntriesAccepted
                  // A removed node campaigns after a restart, for ever if it has missed the commit.
                  || raft.message() instanceof Message.PreVote
                      && log.configuration().member(m.from()) == null);
    }
    return event instanceof LoopEvent.Disconnected m
        && log instanceof OpenLog open
        && (open.leads()
            ? open.configuration().member(m.peer()) == null
            : !m.peer().equals(open.leader()));
  }
}
