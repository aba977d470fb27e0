package io.balsa.raft.internal.store;

/**
 * The disk space that a log uses.
 *
 * @param freeBytes the free space on the disk, or -1 if it is not known
 * @param logBytes the size of the log in bytes
 * @param segments the number of files of the log
 * @param needsSnapshot whether the storage needs too much memory for the entries after the latest
 *     snapshot. The node then takes a snapshot earlier
 * @param retainableBytes the size of the older entries for which the storage has memory
 */
public record StorageUsage(
    long freeBytes, long logBytes, int segments, boolean needsSnapshot, long retainableBytes) {
  /** The usage of a storage that does not measure it. */
  public static final StorageUsage UNKNOWN = new StorageUsage(-1, 0, 0, false, Long.MAX_VALUE);
}
