package io.balsa.raft.storage.wal;

import java.nio.ByteBuffer;

/**
 * The header of a record in a segment.
 *
 * @param checksum the checksum of all other bytes of the record
 * @param previous the checksum of the previous record of the segment that is not a mark, or 0
 * @param length the size of the data in bytes
 * @param group the number of the group; in a mark, the highest number so far
 * @param type the type of the record
 * @param number the number of the record; a mark has that of the last record before it
 */
record RecordHeader(int checksum, int previous, int length, int group, int type, long number) {

  static RecordHeader read(ByteBuffer bytes, int at) {
    return new RecordHeader(
        bytes.getInt(at),
        bytes.getInt(at + WalFormat.PREVIOUS),
        bytes.getInt(at + WalFormat.LENGTH),
        bytes.getInt(at + WalFormat.GROUP),
        bytes.getInt(at + WalFormat.TYPE),
        bytes.getLong(at + WalFormat.NUMBER));
  }

  boolean isMark() {
    return WalFormat.isMark(type);
  }
}
