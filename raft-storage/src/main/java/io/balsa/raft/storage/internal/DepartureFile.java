package io.balsa.raft.storage.internal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.internal.store.Departure;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.file.NewerFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The file in which a host remembers the groups that were deleted or have moved away. {@code
 * docs/internals/formats.md} specifies its bytes. Not thread-safe.
 *
 * <ul>
 *   <li>The header gets the end of a record only after that record is durable. So invalid bytes
 *       before this end are corruption, and all bytes after it are an incomplete write.
 *   <li>A write of the header can be incomplete, too. The file ends with a complete record then.
 *   <li>Records are appended only to a file that this object has created, and whose writes have all
 *       succeeded. {@link FileIo#copy} gives the reason.
 * </ul>
 */
final class DepartureFile {
  private static final long MAGIC = 0x42414C5341444550L; // "BALSADEP"
  private static final int VERSION = 1;
  private static final Departure.Kind[] KINDS = Departure.Kind.values();
  private static final int HEADER = 24;
  private static final int RECORD_FIELDS = Integer.BYTES + Short.BYTES + 2 * Long.BYTES + 1;

  private final Path file;
  private final List<Departure> departures = new ArrayList<>();

  /** The size of the file, 0 if it must be replaced before the next append. */
  private long end;

  /**
   * Reads the file, if it exists. Changes nothing.
   *
   * @throws CorruptDataException if a durable record is corrupt or missing
   */
  DepartureFile(Path file) throws IOException {
    this.file = file;
    if (FileIo.exists(file)) {
      ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file));
      long durable = durableEnd(in);
      while (in.position() < durable) {
        departures.add(decode(in));
      }
    }
  }

  /** Skips the header. Returns the offset up to which the records must be valid. */
  private long durableEnd(ByteBuffer in) throws IOException {
    if (in.limit() <= HEADER) {
      throw corrupt(in.limit());
    }
    in.position(HEADER);
    if (in.getInt(HEADER - 4) != FileIo.checksum(0, in.slice(0, HEADER - 4))) {
      return in.limit();
    }
    NewerFormatException.check(file, "format", in.getShort(8), VERSION);
    return in.getLong(12);
  }

  private Departure decode(ByteBuffer in) throws CorruptDataException {
    int at = in.position();
    int size = RECORD_FIELDS + (in.remaining() < RECORD_FIELDS ? 0 : in.getChar(at + 4));
    if (in.remaining() < size || in.getInt() != FileIo.checksum(0, in.slice(at + 4, size - 4))) {
      throw corrupt(at);
    }
    byte[] name = new byte[in.getChar()];
    in.get(name);
    UUID cluster = new UUID(in.getLong(), in.getLong());
    int kind = Byte.toUnsignedInt(in.get());
    if (kind >= KINDS.length) {
      throw corrupt(at);
    }
    return new Departure(new String(name, StandardCharsets.UTF_8), cluster, KINDS[kind]);
  }

  private CorruptDataException corrupt(long offset) {
    return new CorruptDataException(
        file.toString(),
        offset,
        0,
        "the record of a deleted or moved group is corrupt or missing",
        "Move this file aside, and start the host. It keeps its groups, but forgets the deleted"
            + " ones. If a deleted group comes back, delete it again");
  }

  /** Returns the departures, the oldest first. */
  List<Departure> all() {
    return List.copyOf(departures);
  }

  /** Makes the departures durable that an earlier process has written, but perhaps not synced. */
  void repair() throws IOException {
    if (!departures.isEmpty()) {
      replace(departures);
    }
  }

  /** Adds a departure durably. */
  void add(Departure departure) throws IOException {
    long at = end;
    end = 0;
    if (at == 0) {
      List<Departure> all = new ArrayList<>(departures);
      all.add(departure);
      replace(all);
    } else {
      append(encode(departure), at);
    }
    departures.add(departure);
  }

  private void append(ByteBuffer record, long at) throws IOException {
    long next = at + record.remaining();
    try (FileChannel channel = FileIo.openForWriting(file)) {
      FileIo.write(channel, record, at);
      channel.force(true);
      FileIo.write(channel, header(next), 0);
      channel.force(false);
    }
    end = next;
  }

  private void replace(List<Departure> all) throws IOException {
    List<ByteBuffer> records = all.stream().map(DepartureFile::encode).toList();
    int size = HEADER + records.stream().mapToInt(ByteBuffer::remaining).sum();
    ByteBuffer content = ByteBuffer.allocate(size).put(header(size));
    records.forEach(content::put);
    FileIo.replace(file, content.flip());
    end = size;
  }

  private static ByteBuffer header(long end) {
    ByteBuffer out = ByteBuffer.allocate(HEADER).putLong(MAGIC).putInt(VERSION << 16).putLong(end);
    return out.putInt(FileIo.checksum(0, out.slice(0, HEADER - 4))).flip();
  }

  private static ByteBuffer encode(Departure departure) {
    byte[] name = departure.group().getBytes(StandardCharsets.UTF_8);
    ByteBuffer out = ByteBuffer.allocate(RECORD_FIELDS + name.length).position(4);
    out.putShort((short) name.length).put(name);
    out.putLong(departure.clusterId().getMostSignificantBits());
    out.putLong(departure.clusterId().getLeastSignificantBits());
    out.put((byte) departure.kind().ordinal());
    return out.putInt(0, FileIo.checksum(0, out.slice(4, out.limit() - 4))).flip();
  }
}
