package io.balsa.raft.storage.wal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Searches for valid records after invalid bytes of a segment. */
final class SegmentTail {
  private static final int CHUNK = 64 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(CHUNK);

  private final SegmentReader reader;
  private final long lastRecord;
  private final ByteBuffer chunk;

  /**
   * Searches with a reader, which is then at the record that was found.
   *
   * @param lastRecord the number of the last record before the segment. A reused file can be full
   *     of records with lower numbers, which would take seconds to verify
   */
  SegmentTail(SegmentReader reader, long lastRecord) {
    this.reader = reader;
    this.lastRecord = lastRecord;
    this.chunk = ByteBuffer.allocate((int) Math.min(CHUNK, reader.fileSize()));
  }

  /** Returns whether a later mark proves that the segment was synced beyond an offset. */
  boolean isSyncedBeyond(long offset) throws IOException {
    byte[] synced = new byte[WalFormat.MARK_PAYLOAD];
    boolean found = find(offset, synced);
    while (found && ByteBuffer.wrap(synced).getLong() <= offset) {
      found = find(reader.nextOffset(), synced);
    }
    return found;
  }

  /** Returns whether a valid record begins at an offset or after it. */
  boolean findRecord(long from) throws IOException {
    return find(from, null);
  }

  /** Searches for a record. With {@code mark}, searches for a mark, and returns its data there. */
  private boolean find(long from, byte[] mark) throws IOException {
    int step = CHUNK - WalFormat.MARK_RECORD;
    for (long at = from; at < reader.fileSize(); at += step) {
      reader.read(chunk.clear(), at);
      if (chunk.flip().mismatch(ZEROS) < 0) {
        continue; // most of the last segment is usually free
      }
      for (int i = 0; i < step && i + WalFormat.MARK_RECORD <= chunk.limit(); i += 8) {
        if (isPossible(i, mark)) {
          reader.goTo(at + i, reader.fileSize());
          if (reader.next() && reader.verify(mark)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private boolean isPossible(int at, byte[] mark) {
    int length = chunk.getInt(at + WalFormat.LENGTH);
    int type = chunk.getInt(at + WalFormat.TYPE);
    if (chunk.getLong(at + WalFormat.NUMBER) < lastRecord) {
      return false;
    }
    return mark == null
        ? length >= 0 && WalFormat.isKnown(type)
        : length == mark.length && WalFormat.isMark(type);
  }
}
