package io.balsa.raft.transport.netty.internal;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Keeps the warnings about connections for the status. Each one lasts longer than the pause between
 * two attempts to connect. Thread-safe, except {@link #onFailedHandshake}.
 */
final class RecentWarnings {
  private static final long NANOS = Duration.ofSeconds(15).toNanos();

  private final Map<String, Long> addedAt = new ConcurrentSkipListMap<>();
  private long failedAt = System.nanoTime() - NANOS;

  /** Adds a constant text. The log has the details. */
  void add(String warning) {
    addedAt.put(warning, System.nanoTime());
  }

  /** A client lacks a permission. */
  void onDenied() {
    add("the Authorizer of this node refuses requests; the log names them");
  }

  /** An inbound connection was refused or has failed. A single one may come from a port scan. */
  void onFailedHandshake() {
    long now = System.nanoTime();
    if (now - failedAt < NANOS) {
      add("new connections to this node fail; the log names their addresses and the cause");
    }
    failedAt = now;
  }

  /** Returns all recent warnings, or an empty string. */
  String text() {
    if (addedAt.isEmpty()) {
      return "";
    }
    addedAt.values().removeIf(time -> System.nanoTime() - time >= NANOS);
    return String.join("; ", addedAt.keySet());
  }
}
