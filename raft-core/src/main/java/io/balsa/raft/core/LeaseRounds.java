package io.balsa.raft.core;

/**
 * Determines which rounds of a leader give it a lease once a quorum has acknowledged them (section
 * 6.4.1).
 *
 * <ul>
 *   <li>Leases are requested only while lease reads are in use; other clusters keep fast failover.
 *   <li>Every message from round {@code since} on requests the promise. So an acknowledgement of
 *       that round or a later one contains it.
 *   <li>A new configuration needs new rounds. After TimeoutNow was sent, this term has no lease any
 *       more.
 * </ul>
 */
final class LeaseRounds {
  /** Election timeouts for which a lease is requested after the last lease read. */
  private static final int REQUEST_TIMEOUTS = 4;

  private final int electionTicks;

  /** The tick from which new rounds no longer request the promise. */
  private long requestUntil;

  /** The first round that can give a lease, or 0 while no promise is requested. */
  private long since;

  /** Whether this term can have no further lease. */
  private boolean ended;

  LeaseRounds(RaftOptions options) {
    electionTicks = options.electionTicks();
  }

  void onLeaseRead(long now) {
    requestUntil = now + (long) REQUEST_TIMEOUTS * electionTicks;
  }

  /** Called at the start of a round, before its first message. */
  void roundStarts(long round, long now) {
    if (ended || now >= requestUntil) {
      since = 0;
    } else if (since == 0) {
      since = round;
    }
  }

  /** Discards the promises given so far. */
  void restart() {
    since = 0;
  }

  void end() {
    ended = true;
    since = 0;
  }

  /** Returns whether the messages of the current round request the promise. */
  boolean isRequested() {
    return since != 0;
  }

  /** Returns the round if it gives a lease, otherwise 0. */
  long confirmed(long round) {
    return since != 0 && round >= since ? round : 0;
  }
}
