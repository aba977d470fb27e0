package io.balsa.raft.storage.wal;

import io.balsa.raft.storage.file.FileIo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Iterates over the records of one segment. Not thread-safe.
 *
 * <ul>
 *   <li>It has its own channel. An interrupt closes only the channel of the interrupted reader.
 *   <li>It buffers at most {@link #WINDOW} bytes, for any length that a record claims.
 *   <li>After a call of {@link #goTo} it reads no byte twice, and none at or after the given end.
 * </ul>
 */
final class SegmentReader implements Closeable {
  private static final int WINDOW = 64 << 10;

  private final Path file;
  private final long number;
  private final FileChannel channel;
  private final long fileSize;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer window;
  private final ByteBuffer view;
  private final ByteBuffer seed = ByteBuffer.allocate(4);

  /** The offset in the file at which the window ends; {@link #end} is where reading ends. */
  private long loaded;

  private long end;

  private long offset;
  private long nextOffset;
  private RecordHeader header;

  SegmentReader(Path file, long number, int seed) throws IOException {
    this.file = file;
    this.number = number;
    this.channel = FileIo.openForReading(file);
    this.fileSize = channel.size();
    this.window = ByteBuffer.allocate((int) Math.min(WINDOW, fileSize));
    this.view = window.duplicate();
    this.seed.putInt(0, seed);
  }

  /** Continues at the offset of a record. Bytes at {@code newEnd} or after it are not read. */
  void goTo(long newOffset, long newEnd) {
    window.clear().limit(0);
    loaded = newOffset;
    nextOffset = newOffset;
    end = Math.min(newEnd, fileSize);
  }

  /**
   * Reads the header of the next record.
   *
   * @return false if the record does not fit before the end; {@link #offset()} is then where it
   *     would begin
   */
  boolean next() throws IOException {
    offset = nextOffset;
    if (end - offset < WalFormat.RECORD_HEADER) {
      return false;
    }
    load(WalFormat.RECORD_HEADER);
    header = RecordHeader.read(window, window.position());
    int length = header.length();
    if (length < 0 || length > WalFormat.MAX_DATA) {
      return false;
    }
    nextOffset = offset + WalFormat.recordSize(length);
    return nextOffset <= end;
  }

  /** Skips the rest of the record. */
  void skip() {
    long bytes = nextOffset - offset;
    if (bytes <= window.remaining()) {
      window.position(window.position() + (int) bytes);
    } else {
      goTo(nextOffset, end);
    }
  }

  /**
   * Reads the rest of the record and verifies its checksum.
   *
   * @param data receives the data of the record and has its length; null to skip the data
   * @return whether the checksum is valid
   */
  boolean verify(byte[] data) throws IOException {
    crc.reset();
    crc.update(seed.array());
    window.position(window.position() + 4);
    update(WalFormat.RECORD_HEADER - 4, null);
    update(header.length(), data);
    update(nextOffset - offset - WalFormat.RECORD_HEADER - header.length(), null);
    return (int) crc.getValue() == header.checksum();
  }

  private void update(long bytes, byte[] data) throws IOException {
    long left = bytes;
    while (left > 0) {
      load(1);
      int n = (int) Math.min(left, window.remaining());
      int at = window.position();
      crc.update(view.clear().position(at).limit(at + n));
      if (data != null) {
        window.get(at, data, (int) (bytes - left), n);
      }
      window.position(at + n);
      left -= n;
    }
  }

  /**
   * Fills the window with at least so many bytes. {@link #next} has checked that the file has them.
   */
  private void load(int bytes) throws IOException {
    if (window.remaining() >= bytes) {
      return;
    }
    window.compact();
    window.limit((int) Math.min(window.capacity(), window.position() + end - loaded));
    int before = window.position();
    FileIo.read(channel, window, loaded);
    loaded += window.position() - before;
    window.flip();
    if (window.remaining() < bytes) {
      throw new IOException(file + " was truncated while it was read");
    }
  }

  /** Reads bytes at any offset, until the buffer is full or the file ends. */
  void read(ByteBuffer bytes, long at) throws IOException {
    FileIo.read(channel, bytes, at);
  }

  long fileSize() {
    return fileSize;
  }

  Path file() {
    return file;
  }

  long number() {
    return number;
  }

  /** Returns the offset of the record. */
  long offset() {
    return offset;
  }

  /** Returns the offset of the next record. */
  long nextOffset() {
    return nextOffset;
  }

  /** Returns the header of the record. */
  RecordHeader header() {
    return header;
  }

  RecordLocation location() {
    return new RecordLocation(header.number(), number, offset, (int) (nextOffset - offset));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
