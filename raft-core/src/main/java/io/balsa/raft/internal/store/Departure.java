package io.balsa.raft.internal.store;

import java.util.UUID;

/**
 * The trace of a group that a host no longer stores. It keeps the group from coming back by
 * mistake.
 *
 * @param group the name of the group
 * @param clusterId the id of its cluster; all bits are 0 if the host did not know it
 * @param isTombstone true if the whole group was deleted, false if only this replica has left
 */
public record Departure(String group, UUID clusterId, boolean isTombstone) {}
