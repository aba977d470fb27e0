package io.balsa.raft.core;

/**
 * Timeouts, in ticks, and limits of the algorithm.
 *
 * @param electionTicks the shortest election timeout; each timeout is random, from this value to
 *     just below twice as many ticks
 * @param heartbeatTicks the interval between two heartbeats; at most a third of {@code
 *     electionTicks}
 * @param maxBatchBytes the limit of entry bytes in one AppendEntries; a larger single entry is sent
 *     alone
 * @param maxInFlightMessages the limit of unacknowledged AppendEntries per follower
 * @param maxInFlightBytes the limit of unacknowledged entry bytes per follower
 * @param sizeWindow the number of entries whose sizes a node remembers, a power of two
 * @param spreadsLeaders whether the leadership returns to the voter that comes first in this
 *     cluster, so that the leaders of many clusters spread over their processes
 * @param hasInitialState whether the first members may have a state from before the log. Later
 *     members then begin with a snapshot, which the driver takes when a follower {@linkplain
 *     FollowerProgress#needsSnapshot needs} one
 */
public record RaftOptions(
    int electionTicks,
    int heartbeatTicks,
    long maxBatchBytes,
    int maxInFlightMessages,
    long maxInFlightBytes,
    int sizeWindow,
    boolean spreadsLeaders,
    boolean hasInitialState) {

  /**
   * Returns options that suit most clusters.
   *
   * @return the defaults
   */
  public static RaftOptions defaults() {
    return new RaftOptions(50, 5, 1 << 20, 64, 8L << 20, 1 << 16, false, false);
  }
}
