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
 * @param isInHost whether many clusters share the same processes. The leadership then returns to
 *     the voter that comes first in this cluster, so that the leaders spread, and a node needs less
 *     memory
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
    boolean isInHost,
    boolean hasInitialState) {

  /** Returns these options for one of many clusters with the same hosts. */
  public RaftOptions inHost() {
    return new RaftOptions(
        electionTicks,
        heartbeatTicks,
        maxBatchBytes,
        maxInFlightMessages,
        maxInFlightBytes,
        true,
        hasInitialState);
  }

  /** Returns the number of entries whose sizes a node remembers, a power of two. */
  int sizeWindow() {
    return isInHost ? 1 << 12 : 1 << 16;
  }

  /**
   * Returns options that suit most clusters.
   *
   * @return the defaults
   */
  public static RaftOptions defaults() {
    return new RaftOptions(50, 5, 1 << 20, 64, 8L << 20, false, false);
  }
}
