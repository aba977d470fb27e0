package io.balsa.raft.internal.request;

import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.internal.environment.Environment;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The time until which this leader may serve reads without a round of messages (section 6.4.1), by
 * the monotonic clock of this machine.
 *
 * <ul>
 *   <li>A round counts from a moment before its first message is sent, never from a response.
 *   <li>The followers measure their promises in ticks. Up to a heartbeat interval of ticks may have
 *       been due when a promise was given, and one tick may have begun. The rest of the election
 *       timeout is shortened by the maximum drift between two clocks.
 *   <li>The lease ends as soon as the algorithm reports no lease, before the node sends the
 *       messages of the same step.
 * </ul>
 *
 * <p>The event loop updates the lease. Any thread may call {@link #holds}.
 */
public final class LeaderLease {
  /** The maximum error of a clock in percent, in both directions. */
  private static final int DRIFT = 20;

  /** The maximum number of unconfirmed rounds. Older ones are unlikely to be confirmed. */
  private static final int MAX_ROUNDS = 64;

  private record Sent(long round, long at) {}

  private final Environment environment;
  private final long nanos;
  final Deque<Sent> rounds = new ArrayDeque<>();

  /** The round at the latest update, or 0 if this node does not lead. */
  private long lastRound;

  /** The end of the lease, or null. */
  private volatile Long heldUntil;

  public LeaderLease(Environment environment, RaftOptions options, long tickNanos) {
    this.environment = environment;
    nanos = nanos(options, tickNanos);
  }

  static long nanos(RaftOptions options, long tickNanos) {
    long ticks = options.electionTicks() - options.heartbeatTicks() - 1;
    return ticks * tickNanos * (100 - DRIFT) / (100 + DRIFT);
  }

  /** Called after each step of the algorithm, before its messages are sent. */
  public void update(Raft raft) {
    long round = raft.round();
    if (round == 0) {
      end();
      return;
    }
    if (lastRound < round) {
      rounds.addLast(new Sent(round, environment.nanoTime()));
      lastRound = round;
      if (rounds.size() > MAX_ROUNDS) {
        rounds.removeFirst();
      }
    }
    long confirmed = raft.leaseRound();
    if (confirmed == 0) {
      heldUntil = null;
      return;
    }
    Sent latest = null;
    while (!rounds.isEmpty() && rounds.peekFirst().round <= confirmed) {
      latest = rounds.removeFirst();
    }
    if (latest != null) {
      rounds.addFirst(latest); // later confirmations may refer to a round between two entries
      heldUntil = latest.at + nanos;
    }
  }

  public void end() {
    if (lastRound > 0) { // a write to a volatile field is slow, and followers call this often
      heldUntil = null;
      rounds.clear();
      lastRound = 0;
    }
  }

  public boolean holds() {
    Long until = heldUntil;
    return until != null && environment.nanoTime() - until < 0;
  }
}
