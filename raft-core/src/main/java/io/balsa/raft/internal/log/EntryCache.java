package io.balsa.raft.internal.log;

import io.balsa.raft.core.log.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * The latest entries of the log in memory. Followers and the state machine get them without a read
 * from disk.
 *
 * <ul>
 *   <li>It contains the entries {@code firstIndex} to {@code lastIndex} without a gap, in {@code
 *       ring[index & mask]}.
 *   <li>Entries that are not durable yet are always in the cache. The others are limited by their
 *       size.
 * </ul>
 */
public final class EntryCache {
  private final long maxBytes;
  private Entry[] ring = new Entry[1 << 5];
  private long firstIndex;
  private long lastIndex;
  private long bytes;

  public EntryCache(long maxBytes, long logLastIndex) {
    this.maxBytes = maxBytes;
    firstIndex = logLastIndex + 1;
    lastIndex = logLastIndex;
  }

  public void add(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      add(entries.get(i));
    }
  }

  /** Removes all entries; the log continues after a snapshot. */
  public void restartAfter(long index) {
    while (lastIndex >= firstIndex) {
      remove(lastIndex--);
    }
    firstIndex = index + 1;
    lastIndex = index;
  }

  private void add(Entry entry) {
    while (lastIndex >= entry.index() && lastIndex >= firstIndex) {
      remove(lastIndex--);
    }
    if (lastIndex != entry.index() - 1) { // it replaces an entry that is not in the cache
      firstIndex = entry.index();
    }
    lastIndex = entry.index();
    if (lastIndex - firstIndex >= ring.length) {
      grow();
    }
    ring[slot(lastIndex)] = entry;
    bytes += entry.size();
  }

  private void grow() {
    Entry[] bigger = new Entry[2 * ring.length];
    for (long i = firstIndex; i < lastIndex; i++) {
      bigger[(int) (i & (bigger.length - 1))] = ring[slot(i)];
    }
    ring = bigger;
  }

  /**
   * Removes the oldest durable entries above the limit. Returns whether the other entries alone
   * exceed it.
   */
  public boolean trim(long persistedIndex) {
    while (bytes > maxBytes && firstIndex <= persistedIndex && firstIndex <= lastIndex) {
      remove(firstIndex++);
    }
    return bytes > maxBytes;
  }

  /** Removes the entries up to an index, which must be durable. Reads only the remaining ones. */
  public void removeUpTo(long index) {
    if (index < firstIndex) {
      return;
    }
    while (firstIndex <= Math.min(index, lastIndex)) {
      ring[slot(firstIndex++)] = null;
    }
    bytes = 0;
    for (long i = firstIndex; i <= lastIndex; i++) {
      bytes += ring[slot(i)].size();
    }
  }

  private void remove(long index) {
    int slot = slot(index);
    bytes -= ring[slot].size();
    ring[slot] = null;
  }

  public boolean has(long index) {
    return index >= firstIndex && index <= lastIndex;
  }

  /**
   * Returns entries, all of which must be in the cache. It stops before the size limit is exceeded,
   * but returns at least one entry.
   */
  public List<Entry> get(long first, long last, long maxBytes) {
    int most = (int) Math.min(last - first + 1, 1 + maxBytes / Entry.OVERHEAD);
    List<Entry> entries = new ArrayList<>(most);
    long size = 0;
    for (long i = first; i <= last; i++) {
      Entry entry = ring[slot(i)];
      size += entry.size();
      if (size > maxBytes && i > first) {
        break;
      }
      entries.add(entry);
    }
    return entries;
  }

  private int slot(long index) {
    return (int) (index & (ring.length - 1));
  }
}
