package io.balsa.raft.storage.wal;

/**
 * The place of a record in the log.
 *
 * @param number the number of the record, which is one higher than that of the previous record
 * @param segment the number of the segment
 * @param offset the offset in the segment
 * @param size the size in bytes, with header and padding
 */
record RecordLocation(long number, long segment, long offset, int size) {}
