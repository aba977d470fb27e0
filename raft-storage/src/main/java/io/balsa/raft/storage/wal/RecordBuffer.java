package io.balsa.raft.storage.wal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes consecutive records in a buffer that is reused. The data of a record is written into the
 * buffer directly, so it is copied only once. Each record has the checksum of the previous one of
 * its segment that is not a mark.
 */
public final class RecordBuffer {
  /** A larger buffer is not kept. */
  public static final int KEPT = 4 << 20;

  /** The size of a page of the file cache, and of a block of the file system. */
  static final int PAGE = 4 << 10;

  private static final byte[] ZEROS = new byte[PAGE];

  private final CRC32C crc = new CRC32C();
  private ByteBuffer buffer = ByteBuffer.allocateDirect(2 * PAGE);

  /** The size of the records in the buffer. */
  private int size;

  private int seed;
  private int chain;

  /** The highest number of a group so far. Each mark has it, in case of corruption before it. */
  private int highestGroup;

  /** Continues in a segment after the record with this checksum, 0 if there is none. */
  void begin(int segmentSeed, int lastChecksum) {
    seed = segmentSeed;
    chain = lastChecksum;
  }

  /** Continues after records of groups with numbers up to the given one. */
  void noteGroup(int group) {
    highestGroup = Math.max(highestGroup, group);
  }

  /** Returns the checksum of the last record of the segment that is not a mark. */
  int chain() {
    return chain;
  }

  /** Returns the place for the data of the next record. The next call invalidates it. */
  ByteBuffer allocate(int length) {
    int needed = size + WalFormat.recordSize(length) + PAGE; // for the padding
    if (needed > buffer.capacity() || (size == 0 && buffer.capacity() > KEPT)) {
      int capacity = Math.max(needed, Math.min(2 * buffer.capacity(), KEPT));
      buffer = ByteBuffer.allocateDirect(capacity).put(buffer.clear().limit(size));
    }
    return buffer.clear().slice(size + WalFormat.RECORD_HEADER, length);
  }

  /** Adds a mark or seal. {@code lastRecord} is the number of the record before it. */
  void mark(int type, long lastRecord, long synced) {
    allocate(WalFormat.MARK_PAYLOAD).putLong(synced);
    add(highestGroup, type, lastRecord, WalFormat.MARK_PAYLOAD);
  }

  /**
   * Adds a record, and returns its size.
   *
   * @param record has its data in the result of the latest call of {@link #allocate}
   */
  int add(GroupRecord record, long number) {
    noteGroup(record.group());
    return add(record.group(), record.type(), number, record.data().limit());
  }

  /** Returns the size of the records in the buffer. */
  int size() {
    return size;
  }

  /** Returns the encoded records, and begins again. The next record invalidates the result. */
  ByteBuffer take() {
    return take(0);
  }

  /** Like {@link #take()}, with up to a page of zeros behind the records. */
  ByteBuffer take(int padding) {
    buffer.clear().limit(size + padding).put(size, ZEROS, 0, padding);
    size = 0;
    return buffer;
  }

  private int add(int group, int type, long number, int length) {
    int at = size;
    int end = at + WalFormat.recordSize(length);
    buffer.clear().position(at);
    buffer.putInt(seed).putInt(chain).putInt(length).putInt(group).putInt(type).putLong(number);
    for (int i = buffer.position() + length; i < end; i++) {
      buffer.put(i, (byte) 0);
    }
    // The seed is in the place of the checksum, so that one pass covers both.
    crc.reset();
    crc.update(buffer.position(at).limit(end));
    buffer.putInt(at, (int) crc.getValue());
    if (!WalFormat.isMark(type)) {
      chain = (int) crc.getValue();
    }
    size = end;
    return end - at;
  }
}
