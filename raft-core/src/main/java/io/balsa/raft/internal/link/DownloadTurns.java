package io.balsa.raft.internal.link;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the chunks of snapshots that the groups of a host wait for. After a long outage, all
 * groups need one at once, and the other hosts would drop most of what they have read. Thread-safe.
 */
final class DownloadTurns {
  /** Half of the bytes that the queue of a connection has room for. */
  static final long LIMIT = 8 << 20;

  /** A turn ends without a chunk after this time, so that a stuck download stops no other. */
  static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();

  private record Turn(long begin, long bytes) {}

  private final Map<String, Turn> turns = new HashMap<>();

  /** Returns whether a group can request a chunk now. */
  synchronized boolean tryBegin(String group, long bytes, long now) {
    turns.values().removeIf(turn -> now - turn.begin >= TURN_NANOS);
    if (turns.values().stream().mapToLong(Turn::bytes).sum() >= LIMIT) {
      return false;
    }
    turns.put(group, new Turn(now, bytes));
    return true;
  }

  /** A chunk has arrived. */
  synchronized void end(String group) {
    turns.remove(group);
  }
}
