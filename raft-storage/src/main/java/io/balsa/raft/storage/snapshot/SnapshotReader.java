package io.balsa.raft.storage.snapshot;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.file.NewerFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Reads and verifies a snapshot file.
 *
 * <ul>
 *   <li>Data of a block is returned only after the checksum of the block was verified.
 *   <li>It buffers one block, however large the file is.
 * </ul>
 */
public final class SnapshotReader extends InputStream {
  private final Path file;
  private final FileChannel channel;
  private final long size;
  private final SnapshotHeader header;

  /** The checksum of the last block. */
  private int chain;

  /** The verified bytes that the caller has not read yet. */
  private ByteBuffer block = ByteBuffer.allocate(0);

  /** The offset of the next block. */
  private long offset;

  /** Opens a file and verifies its header and its size. */
  public SnapshotReader(Path file) throws IOException {
    this.file = file;
    this.channel = FileIo.openForReading(file);
    try {
      size = channel.size();
      header = readHeader();
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
    chain = SnapshotFormat.seed(header.snapshot().id());
  }

  public SnapshotHeader header() {
    return header;
  }

  private SnapshotHeader readHeader() throws IOException {
    ByteBuffer fixed = load(SnapshotFormat.FIXED);
    if (fixed.getLong(0) != SnapshotFormat.MAGIC) {
      throw corrupt(0, "the file is not a snapshot");
    }
    int length = SnapshotHeader.size(fixed);
    if (length < 0) {
      throw corrupt(0, "invalid length in the header");
    }
    ByteBuffer bytes = load(length);
    int end = length - SnapshotFormat.CRC;
    if (bytes.getInt(end) != FileIo.checksum(0, bytes.duplicate().limit(end))) {
      throw corrupt(0, "checksum mismatch in the header");
    }
    NewerFormatException.check(
        file, "format", SnapshotHeader.version(fixed), SnapshotFormat.VERSION);
    offset = length;
    return decode(bytes);
  }

  private ByteBuffer load(int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    FileIo.read(channel, bytes, 0);
    if (bytes.hasRemaining()) {
      throw corrupt(size, "the file ends within its header");
    }
    return bytes.flip();
  }

  private SnapshotHeader decode(ByteBuffer bytes) throws CorruptDataException {
    SnapshotHeader decoded;
    try {
      decoded = SnapshotHeader.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw corrupt(0, "invalid configuration in the header: " + e.getMessage());
    }
    long expected = decoded.snapshot().bytes();
    if (size != expected) {
      throw corrupt(
          Math.min(size, expected),
          "the file has " + size + " bytes, but its header says " + expected);
    }
    return decoded;
  }

  /** Reads and verifies the rest of the file. */
  public void verify() throws IOException {
    while (fill()) {
      block.position(block.limit());
    }
  }

  @Override
  public int read() throws IOException {
    return fill() ? block.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    Objects.checkFromIndexSize(from, length, bytes.length);
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int n = Math.min(length, block.remaining());
    block.get(bytes, from, n);
    return n;
  }

  @Override
  public int available() {
    long blocks = Math.ceilDiv(size - offset, SnapshotFormat.BLOCK);
    long bytes = block.remaining() + size - offset - blocks * SnapshotFormat.CRC;
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  /** Loads the next block if the current one is used up. Returns false at the end. */
  private boolean fill() throws IOException {
    if (!block.hasRemaining() && offset < size) {
      readBlock();
    }
    return block.hasRemaining();
  }

  private void readBlock() throws IOException {
    int length = (int) Math.min(SnapshotFormat.BLOCK, size - offset);
    if (length > block.capacity()) {
      block = ByteBuffer.allocate(length);
    }
    // The block stays empty until its data is verified.
    ByteBuffer bytes = block.limit(0).duplicate().clear().limit(length);
    FileIo.read(channel, bytes, offset);
    boolean valid = length > SnapshotFormat.CRC;
    if (valid) {
      chain = FileIo.checksum(chain, bytes.position(SnapshotFormat.CRC));
      valid = chain == bytes.getInt(0);
    }
    if (!valid) {
      throw corrupt(offset, "checksum mismatch in a block");
    }
    block.limit(length).position(SnapshotFormat.CRC);
    offset += length;
  }

  private CorruptDataException corrupt(long at, String detail) {
    return new CorruptDataException(file.toString(), at, 1, detail);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
