package io.balsa.raft.internal.store;

import java.util.UUID;

/**
 * A host's record of a group that it no longer stores: a <i>trace</i> if the group has moved away,
 * or a <i>tombstone</i> if the cluster has ended. It keeps the group from coming back by mistake.
 *
 * @param group the name of the group
 * @param clusterId the id of its cluster; all bits are 0 if the host did not know it
 * @param kind the reason why the host no longer stores the cluster
 */
public record Departure(String group, UUID clusterId, Kind kind) {
  /** The order of the constants is part of the file format. */
  public enum Kind {
    /** A trace: only this replica has left, so the cluster may run elsewhere. */
    MOVED,
    /** The tombstone of a cluster that was deleted. */
    DELETED,
    /** The tombstone of a creation that this host has begun, and has then abandoned. */
    ABANDONED
  }
}
