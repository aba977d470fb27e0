package io.balsa.raft.storage.wal;

/**
 * The end of a recovered log. The rest of the last segment is zeros.
 *
 * @param firstSegment the number of the first segment
 * @param segment the number of the last segment
 * @param size the size of its file in bytes
 * @param offset the offset of a mark that confirms that all records before it are synced
 * @param lastRecord the number of the last record
 * @param checksum the checksum of the last record in this segment, 0 if there is none
 * @param highestGroup the highest number that a group has ever had
 */
record RecoveredEnd(
    long firstSegment,
    long segment,
    long size,
    long offset,
    long lastRecord,
    int checksum,
    int highestGroup) {}
