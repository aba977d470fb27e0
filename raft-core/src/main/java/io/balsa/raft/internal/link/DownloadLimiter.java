package io.balsa.raft.internal.link;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the bytes of snapshot chunks that the groups of a host have requested and not yet
 * received. After a long outage, all groups need a snapshot at the same time, and the other hosts
 * would drop most of what they have read. Thread-safe.
 */
final class DownloadLimiter {
  /** Half of the bytes that the queue of a connection has room for. */
  static final long LIMIT = 8 << 20;

  /** A permit expires after this time, so that a stuck download stops no other. */
  static final long PERMIT_NANOS = Duration.ofSeconds(1).toNanos();

  private record Permit(long since, long bytes) {}

  private final Map<String, Permit> permits = new HashMap<>();

  /** Returns whether a group can request a chunk now. */
  synchronized boolean tryAcquire(String group, long bytes, long now) {
    permits.values().removeIf(permit -> now - permit.since >= PERMIT_NANOS);
    if (permits.values().stream().mapToLong(Permit::bytes).sum() >= LIMIT) {
      return false;
    }
    permits.put(group, new Permit(now, bytes));
    return true;
  }

  /** A chunk has arrived. */
  synchronized void release(String group) {
    permits.remove(group);
  }
}
