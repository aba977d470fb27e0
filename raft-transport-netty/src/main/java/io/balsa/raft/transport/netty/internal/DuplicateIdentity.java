package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps this process from acting as its node while peers are connected to an older process with the
 * same identity. This ends when each of these peers has accepted this process, or has not refused
 * it for some time.
 *
 * <ul>
 *   <li>Any thread reads {@code refused}; everything else runs on the loop's thread.
 * </ul>
 */
final class DuplicateIdentity {
  private final long validNanos;
  private final Map<NodeId, Long> refusals = new HashMap<>();
  private volatile boolean refused;

  DuplicateIdentity(long validNanos) {
    this.validNanos = validNanos;
  }

  boolean isRefused() {
    return refused;
  }

  /** Returns true if this is the first refusal, so that all connections must end. */
  boolean refusedBy(NodeId peer) {
    refusals.put(peer, System.nanoTime());
    boolean isFirst = !refused;
    refused = true;
    return isFirst;
  }

  /** Called when the peer has no connection to the other process any more. */
  void acceptedBy(NodeId peer) {
    refusals.remove(peer);
    refused = !refusals.isEmpty();
  }

  /**
   * Returns true if this node may connect to a peer. A refused process connects only to the peers
   * that have refused this process.
   */
  boolean mayConnectTo(NodeId peer) {
    long now = System.nanoTime();
    refusals.values().removeIf(time -> now - time > validNanos);
    refused = !refusals.isEmpty();
    return !refused || refusals.containsKey(peer);
  }
}
