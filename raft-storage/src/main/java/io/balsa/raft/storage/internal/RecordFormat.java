package io.balsa.raft.storage.internal;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.spi.LogStorage.Key;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.file.NewerFormatException;
import io.balsa.raft.storage.wal.WalFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the records of a {@link RecordLog}. {@code docs/internals/formats.md} specifies their
 * bytes.
 */
final class RecordFormat {
  private static final byte VERSION = 1;

  /** The checksum and the version. */
  private static final int HEADER = 5;

  private RecordFormat() {}

  /**
   * The record that describes a group.
   *
   * @param name the name, empty for a deleted group
   */
  record Group(String name, UUID incarnation, LogHead head) {
    static final Group DELETED = new Group("", new UUID(0, 0), LogHead.EMPTY);
  }

  /**
   * The record that describes the storage.
   *
   * @param owner the secret of the data directory to which the storage belongs
   * @param groups the highest number of a group
   */
  record Root(UUID owner, int groups) {}

  static byte[] encode(Key key, Root root) {
    return seal(key, putId(allocate(20), root.owner()).putInt(root.groups()));
  }

  static Root decodeRoot(ByteBuffer in) {
    return new Root(getId(in), in.getInt());
  }

  static byte[] encode(Key key, Group group) {
    LogHead head = group.head();
    byte[] name = group.name().getBytes(StandardCharsets.UTF_8);
    byte[] vote = WalFormat.encodeVote(head.hardState().votedFor());
    int lists = 16 * head.termStarts().size() + 8 * head.configurations().size();
    ByteBuffer out = allocate(68 + name.length + vote.length + lists);
    putId(putText(out, name), group.incarnation());
    putText(out.putLong(head.hardState().term()), vote);
    putPosition(out, head.start()).putInt(head.termStarts().size());
    head.termStarts().forEach(first -> putPosition(out, first));
    out.putLong(head.lastIndex()).putInt(head.configurations().size());
    head.configurations().forEach(out::putLong);
    return seal(key, out.putLong(head.commitIndex()));
  }

  static Group decodeGroup(ByteBuffer in) {
    String name = new String(getText(in), StandardCharsets.UTF_8);
    UUID incarnation = getId(in);
    HardState hardState = new HardState(in.getLong(), WalFormat.decodeVote(getText(in)));
    LogPosition start = getPosition(in);
    List<LogPosition> terms = Stream.generate(() -> getPosition(in)).limit(in.getInt()).toList();
    long last = in.getLong();
    List<Long> configurations = Stream.generate(in::getLong).limit(in.getInt()).toList();
    LogHead head = new LogHead(hardState, start, terms, last, configurations, in.getLong());
    return new Group(name, incarnation, head);
  }

  static byte[] encode(Key key, Entry entry) {
    ByteBuffer out = allocate(17 + entry.data().length).putLong(entry.term());
    return seal(key, out.put((byte) entry.type().code()).putLong(entry.time()).put(entry.data()));
  }

  static Entry decodeEntry(Path directory, long index, ByteBuffer in) throws NewerFormatException {
    long term = in.getLong();
    int type = in.get();
    NewerFormatException.check(directory, "entry type", type, EntryType.values().length - 1L);
    long time = in.getLong();
    byte[] data = new byte[in.remaining()];
    in.get(data);
    return new Entry(term, index, requireNonNull(EntryType.ofCode(type)), time, data);
  }

  /** Returns the content of a record, null if it is missing, corrupt or that of another key. */
  static @Nullable ByteBuffer verify(Path directory, Key key, byte[] record)
      throws NewerFormatException {
    if (record == null || record.length < HEADER) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(record);
    if (in.getInt() != checksum(key, record)) {
      return null;
    }
    NewerFormatException.check(directory, "records of format", in.get(), VERSION);
    return in;
  }

  private static ByteBuffer allocate(int content) {
    return ByteBuffer.allocate(HEADER + content).putInt(0).put(VERSION);
  }

  private static byte[] seal(Key key, ByteBuffer out) {
    return out.putInt(0, checksum(key, out.array())).array();
  }

  private static int checksum(Key key, byte[] record) {
    ByteBuffer index = ByteBuffer.allocate(Long.BYTES).putLong(0, key.index());
    int ofKey = FileIo.checksum(key.log(), index);
    return FileIo.checksum(ofKey, ByteBuffer.wrap(record).position(Integer.BYTES));
  }

  private static ByteBuffer putId(ByteBuffer out, UUID id) {
    return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private static UUID getId(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }

  private static ByteBuffer putPosition(ByteBuffer out, LogPosition position) {
    return out.putLong(position.term()).putLong(position.index());
  }

  private static LogPosition getPosition(ByteBuffer in) {
    return new LogPosition(in.getLong(), in.getLong());
  }

  private static ByteBuffer putText(ByteBuffer out, byte[] text) {
    return out.putShort((short) text.length).put(text);
  }

  private static byte[] getText(ByteBuffer in) {
    byte[] text = new byte[in.getShort()];
    in.get(text);
    return text;
  }
}
