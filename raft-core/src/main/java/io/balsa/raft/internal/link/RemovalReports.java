package io.balsa.raft.internal.link;

import io.balsa.raft.internal.protocol.Packet.HostedGroup;
import io.balsa.raft.internal.protocol.Packet.Standing;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether to believe another node that reports the removal of this one. Thread-safe.
 *
 * <p>One report proves nothing, because its sender may have missed that this node was added again.
 * Such a sender is behind or cut off, so it stops being ready within four election timeouts: two
 * until a leader without a quorum steps down, and two until its followers miss it. A sender that
 * repeats its report for longer, and stays ready, has therefore had the current configuration.
 */
@NullMarked
final class RemovalReports {
  /** The time for which the sender must repeat its report, in election timeouts. */
  private static final int DURATION = 5;

  /** A longer gap, in election timeouts, may be a pause of either process, and proves nothing. */
  private static final int MAX_GAP = 2;

  private final long electionNanos;

  /** The index of the configuration in the first report of the present series, or 0. */
  private long index;

  private long firstAt;
  private long lastAt;

  RemovalReports(long electionNanos) {
    this.electionNanos = electionNanos;
  }

  synchronized void onAnnounced(HostedGroup identity, long now) {
    if (identity.standing() != Standing.REMOVED || !identity.isReady()) {
      index = 0;
    } else if (index == 0 || hasGap(now)) {
      index = identity.configurationIndex();
      firstAt = now;
    }
    lastAt = now;
  }

  /** Returns the index of a committed configuration without this node, or 0 without evidence. */
  synchronized long confirmedIndex(long now) {
    return lastAt - firstAt >= DURATION * electionNanos && !hasGap(now) ? index : 0;
  }

  private boolean hasGap(long now) {
    return now - lastAt > MAX_GAP * electionNanos;
  }
}
