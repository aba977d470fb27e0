package io.balsa.raft.internal.protocol;

import io.balsa.raft.model.NodeId;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a node at one moment.
 *
 * @param queuedBytes for each peer, the size of the packets that wait for the network, in bytes
 * @param clients the number of connected clients
 * @param certificateExpiry the time at which the certificate of this node expires, or null if the
 *     transport uses no certificate
 */
public record LinkUsage(
    Map<NodeId, Long> queuedBytes, int clients, @Nullable Instant certificateExpiry) {
  /** The usage of a transport that does not measure it. */
  public static final LinkUsage UNKNOWN = new LinkUsage(Map.of(), 0, null);
}
