package io.balsa.raft.internal.log;

import java.util.Map;
import java.util.TreeMap;

/** Finds the index after which the log has a given size, from the sizes between snapshots. */
public final class RetainedLog {
  /** The index of each recent snapshot, by the bytes that the log has received up to it. */
  private final TreeMap<Long, Long> snapshots = new TreeMap<>();

  /** Begins at the latest snapshot. The size of the entries up to it is unknown. */
  public RetainedLog(long index) {
    snapshots.put(0L, index);
  }

  /**
   * Adds a snapshot, and returns an index from which the log has the retained size up to it.
   *
   * @param bytes the size of the entries since the previous snapshot
   */
  public long add(long index, long bytes, long retained) {
    long total = snapshots.lastKey() + Math.max(1, bytes);
    snapshots.put(total, index);
    Map.Entry<Long, Long> start = snapshots.floorEntry(total - retained);
    if (start != null) {
      snapshots.headMap(start.getKey()).clear();
      return start.getValue();
    }
    // Without an estimate, a node that restarts often would never shorten its log.
    Map.Entry<Long, Long> first = snapshots.firstEntry();
    double entriesPerByte = (double) (index - first.getValue()) / (total - first.getKey());
    return index - (long) Math.ceil(retained * entriesPerByte);
  }
}
