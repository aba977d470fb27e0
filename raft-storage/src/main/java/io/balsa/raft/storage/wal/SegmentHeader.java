package io.balsa.raft.storage.wal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.file.NewerFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The header of a segment.
 *
 * <ul>
 *   <li>It is durable before the segment is published, and never written again.
 *   <li>Every later format keeps the magic number, the version, and the place and range of the
 *       checksum.
 * </ul>
 *
 * @param owner the owner of the directory, the same in all segments
 * @param number the number of the segment, from 1
 * @param size the size of the file in bytes
 * @param previous the checksum of the last record in the previous segment, 0 if there is none
 * @param lastRecord the number of the last record before this segment, 0 in the first segment
 */
record SegmentHeader(Owner owner, long number, long size, int previous, long lastRecord) {
  private static final int NODE = 56;
  private static final int CHECKSUM = WalFormat.SEGMENT_HEADER - 4;

  ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(WalFormat.SEGMENT_HEADER);
    bytes.putLong(WalFormat.MAGIC).putInt(WalFormat.VERSION << 16).putInt(previous);
    bytes.putLong(number).putLong(size).putLong(lastRecord);
    bytes.putLong(owner.secret().getMostSignificantBits());
    bytes.putLong(owner.secret().getLeastSignificantBits());
    bytes.put(owner.node().value().getBytes(StandardCharsets.US_ASCII));
    return bytes.putInt(CHECKSUM, checksum(bytes)).clear();
  }

  /**
   * Reads the header of a file, and verifies it.
   *
   * @param firstUnknown the first log index that is unknown if the header is corrupt
   */
  static SegmentHeader read(Path file, long firstUnknown) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(WalFormat.SEGMENT_HEADER);
    long fileSize;
    try (FileChannel channel = FileIo.openForReading(file)) {
      FileIo.read(channel, bytes, 0);
      fileSize = channel.size();
    }
    String fault = fault(bytes.flip());
    if (fault != null) {
      throw DataDirectory.corruptForAll(file, 0, firstUnknown, fault);
    }
    NewerFormatException.check(file, "format", bytes.getShort(8), WalFormat.VERSION);
    SegmentHeader header = decode(bytes);
    if (header.size != fileSize) {
      throw DataDirectory.corruptForAll(
          file,
          Math.min(fileSize, header.size),
          firstUnknown,
          "the file has " + fileSize + " bytes, but its header says " + header.size);
    }
    return header;
  }

  private static String fault(ByteBuffer bytes) {
    if (bytes.limit() < WalFormat.SEGMENT_HEADER) {
      return "the file ends within its header";
    }
    if (bytes.getLong(0) != WalFormat.MAGIC) {
      return "the file is not a segment of a log";
    }
    return bytes.getInt(CHECKSUM) == checksum(bytes) ? null : "checksum mismatch in the header";
  }

  private static SegmentHeader decode(ByteBuffer bytes) {
    UUID secret = new UUID(bytes.getLong(40), bytes.getLong(48));
    String node = new String(bytes.array(), NODE, WalFormat.MAX_NODE_ID, StandardCharsets.US_ASCII);
    return new SegmentHeader(
        new Owner(new NodeId(node.trim()), secret),
        bytes.getLong(16),
        bytes.getLong(24),
        bytes.getInt(12),
        bytes.getLong(32));
  }

  private static int checksum(ByteBuffer bytes) {
    return FileIo.checksum(0, bytes.duplicate().position(0).limit(CHECKSUM));
  }
}
