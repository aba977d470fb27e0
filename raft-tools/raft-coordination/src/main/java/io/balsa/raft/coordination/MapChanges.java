package io.balsa.raft.coordination;

import io.balsa.raft.coordination.MapTable.Entry;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a watch.
 *
 * @param index the log index of the latest change up to which the answer is complete
 * @param isListing whether the answer contains the entries behind a key, and not the changes since
 *     an index
 * @param hasMore whether the answer had no room for further entries or changes
 * @param entries the entries by key, or null for each removed entry
 */
record MapChanges(
    long index,
    boolean isListing,
    boolean hasMore,
    NavigableMap<String, @Nullable Entry> entries) {}
