package io.balsa.raft.internal.store;

import io.balsa.raft.model.NodeId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the node that owns a data directory, or the node at one end of a connection.
 *
 * @param clusterId the id of the cluster, from its bootstrap; null if an inspection found none
 * @param nodeId the id of the node in the cluster
 * @param incarnation the random id of the data directory. A node that lost its directory has
 *     another incarnation under the same node id
 */
public record Identity(@Nullable UUID clusterId, NodeId nodeId, UUID incarnation) {}
