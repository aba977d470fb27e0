package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.support.BackgroundLogger;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Logs the state of the connection to one peer. A failed connection becomes a warning after {@link
 * #WARN_AFTER}. Shorter interruptions are normal, for example when a container restarts.
 */
final class ConnectionLog {
  static final Duration WARN_AFTER = Duration.ofMinutes(1);

  private final BackgroundLogger log;
  private final LongSupplier nanoTime;
  private final String self;
  private final String peer;
  private volatile BackgroundLogger problems;

  /**
   * Creates a log without lines.
   *
   * @param self the group and the id of this node
   * @param peer the id and address of the peer
   */
  ConnectionLog(BackgroundLogger log, LongSupplier nanoTime, String self, String peer) {
    this.log = log;
    this.nanoTime = nanoTime;
    this.self = self;
    this.peer = peer;
    this.problems = log.limited(self, nanoTime);
  }

  /** Also lets all problems be logged again at once. */
  void connected() {
    problems = log.limited(self, nanoTime);
    log.info("{}: connected to {}", self, peer);
  }

  /**
   * Called when a connection, or an attempt to connect, has ended.
   *
   * @param outage the time without a connection
   */
  void failed(String reason, Duration outage) {
    if (outage.compareTo(WARN_AFTER) < 0) {
      problems.info("not connected to {}: {}; trying again", peer, reason);
    } else {
      problems.warn(
          "no connection to {} for more than {} s: {}. Check that the node runs at that address and"
              + " has the right member list",
          peer,
          WARN_AFTER.toSeconds(),
          reason);
    }
  }
}
