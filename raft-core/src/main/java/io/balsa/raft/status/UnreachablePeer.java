package io.balsa.raft.status;

import io.balsa.raft.model.NodeId;
import java.time.Duration;

/**
 * A member to which a node cannot connect.
 *
 * @param id the member
 * @param reason the reason for the latest failure
 * @param duration the time without a connection
 */
public record UnreachablePeer(NodeId id, String reason, Duration duration) {}
