package io.balsa.raft.internal.session;

import io.balsa.raft.internal.protocol.ClientRequest;

/**
 * Limits the commands that a session has in flight to those that the cluster executes in time. An
 * overload then waits in the session, which can still refuse a command. Not thread-safe.
 *
 * <p>The delay of a command is its round trip beyond the shortest one. While the delay is below
 * timeout/8, the limit doubles with each round trip. Above timeout/4, the limit shrinks.
 */
final class CongestionControl {
  private static final int INITIAL_LIMIT = 16;

  /** A delay alone leaves this limit, because its cause may be a slow disk and not the load. */
  private static final int DELAYED_LIMIT = 4;

  private final long windowBytes;
  private int limit = INITIAL_LIMIT;
  private long shortestRoundTrip = Long.MAX_VALUE;

  /** The expected size of a result: the latest large one, which shrinks with each smaller one. */
  private long resultBytes;

  /** Creates the limit; {@code windowBytes} covers the commands in flight and their results. */
  CongestionControl(long windowBytes) {
    this.windowBytes = windowBytes;
  }

  /** Returns whether another command may follow so many commands of so many bytes. */
  boolean hasRoom(long commands, long bytes) {
    return commands < limit && bytes + commands * resultBytes <= windowBytes;
  }

  /**
   * Adapts the limit to a command that the state machine has executed.
   *
   * @param isLimiting whether commands wait for room. An unused limit proves nothing
   */
  void onExecuted(PendingCommand command, long roundTrip, boolean isLimiting) {
    int bytes = command.result == null ? 0 : command.result.length;
    resultBytes = Math.max(bytes, resultBytes - resultBytes / 16);
    shortestRoundTrip = Math.min(shortestRoundTrip, roundTrip);
    long delay = roundTrip - shortestRoundTrip;
    if (delay > command.timeout() / 4 && limit > DELAYED_LIMIT) {
      limit--;
    } else if (delay < command.timeout() / 8 && isLimiting) {
      limit = Math.min(limit + 1, ClientRequest.Propose.MAX_PENDING);
    }
  }

  /** Halves the limit, because a node had no room for a command, or no time. */
  void onOverload() {
    limit = Math.max(1, limit / 2);
  }
}
