package io.balsa.raft.storage.wal;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * A record of one group in the log. {@code docs/internals/formats.md} specifies its bytes.
 *
 * <p>Each record has the number of the previous record of its group. After corruption, this number
 * shows which groups have lost a record.
 *
 * @param group the number of the group, 0 for a manifest
 * @param type one of the constants
 * @param data the data, from position 0 to the limit
 */
record GroupRecord(int group, int type, ByteBuffer data) {
  /** Consecutive entries of one term. They replace all entries from the first one on. */
  static final int ENTRIES = 1;

  /** Copies of entries whose first records are about to be removed. Later entries stay. */
  static final int COPY = 2;

  /** The name, the start of the log, term and vote. */
  static final int STATE = 3;

  /** As {@link #STATE}; the log has no entries. */
  static final int RESTART = 4;

  /** The group was deleted. */
  static final int DELETED = 5;

  /** A list of all groups, each with the number of its latest record. */
  static final int MANIFEST = 6;

  static final int HIGHEST_TYPE = MANIFEST;

  /** In a manifest, this number means that corruption has destroyed a record of the group. */
  static final long LOST = 0;

  /** The entries of a record have at most this many bytes, except for a single larger entry. */
  static final int MAX_ENTRIES = 64 << 10;

  /** The largest size of the data of an entry, in bytes. */
  static final int MAX_ENTRY = WalFormat.MAX_DATA - 64;

  /** The fields of a record with entries, after the number of the previous record. */
  private static final int FIRST = Long.BYTES;

  private static final int TERM = FIRST + Long.BYTES;
  private static final int COMMIT_INDEX = TERM + Long.BYTES;
  private static final int COUNT = COMMIT_INDEX + Long.BYTES;
  private static final int RUN_HEADER = COUNT + Integer.BYTES;

  private static final int ENTRY_HEADER = Byte.BYTES + Integer.BYTES + Long.BYTES;
  private static final int STATE_FIELDS = 7 * Long.BYTES + 2 * Short.BYTES;
  private static final int MANIFEST_HEADER = Integer.BYTES + Long.BYTES;
  private static final int ELEMENT_FIELDS = Integer.BYTES + Long.BYTES + Short.BYTES;

  /** Provides a buffer for the data of a record, which fills the buffer. */
  interface Buffers {
    ByteBuffer allocate(int length) throws IOException;
  }

  /**
   * The content of a {@link #STATE} record.
   *
   * @param start the position before the first entry
   */
  record State(
      String name, UUID incarnation, LogPosition start, long commitIndex, HardState hardState) {}

  /** An element of a {@link #MANIFEST}. */
  record Element(int group, long lastRecord, String name) {}

  /** Creates a record with consecutive entries of one term. */
  static GroupRecord ofEntries(
      Buffers buffers, int type, int group, long previous, long commitIndex, List<Entry> entries)
      throws IOException {
    ByteBuffer out = buffers.allocate((int) sizeOf(entries));
    Entry first = entries.get(0);
    out.putLong(previous).putLong(first.index()).putLong(first.term()).putLong(commitIndex);
    out.putInt(entries.size());
    for (Entry entry : entries) {
      out.put((byte) entry.type().code()).putInt(entry.data().length).putLong(entry.time());
      out.put(entry.data());
    }
    return new GroupRecord(group, type, out.flip());
  }

  /** Returns the size of a record with these entries, without the header of the record. */
  static long sizeOf(List<Entry> entries) {
    long size = RUN_HEADER;
    for (Entry entry : entries) {
      size += ENTRY_HEADER + entry.data().length;
    }
    return size;
  }

  static GroupRecord ofState(Buffers buffers, int type, int group, long previous, State state)
      throws IOException {
    byte[] vote = WalFormat.encodeVote(state.hardState.votedFor());
    byte[] name = state.name.getBytes(StandardCharsets.UTF_8);
    ByteBuffer out = buffers.allocate(STATE_FIELDS + vote.length + name.length).putLong(previous);
    out.putLong(state.incarnation.getMostSignificantBits());
    out.putLong(state.incarnation.getLeastSignificantBits());
    out.putLong(state.start.index()).putLong(state.start.term());
    out.putLong(state.commitIndex).putLong(state.hardState.term());
    put(out, vote);
    put(out, name);
    return new GroupRecord(group, type, out.flip());
  }

  static GroupRecord ofDeletion(Buffers buffers, int group, long previous) throws IOException {
    return new GroupRecord(group, DELETED, buffers.allocate(Long.BYTES).putLong(previous).flip());
  }

  /**
   * Creates a manifest.
   *
   * @param highest the highest number that a group has had so far
   * @param firstSegment the number of the first segment that a group needs
   */
  static GroupRecord ofManifest(
      Buffers buffers, int highest, long firstSegment, Collection<GroupLogState> groups)
      throws IOException {
    int size = MANIFEST_HEADER;
    for (GroupLogState group : groups) {
      size += ELEMENT_FIELDS + group.name().getBytes(StandardCharsets.UTF_8).length;
    }
    ByteBuffer out = buffers.allocate(size).putInt(highest).putLong(firstSegment);
    for (GroupLogState group : groups) {
      out.putInt(group.number()).putLong(group.isCorrupt() ? LOST : group.lastRecord());
      put(out, group.name().getBytes(StandardCharsets.UTF_8));
    }
    return new GroupRecord(0, MANIFEST, out.flip());
  }

  private static void put(ByteBuffer out, byte[] text) {
    out.putShort((short) text.length).put(text);
  }

  private static byte[] text(ByteBuffer in) {
    byte[] text = new byte[in.getShort()];
    in.get(text);
    return text;
  }

  /** Returns the number of the group's previous record, 0 for its first record. */
  long previous() {
    return data.getLong(0);
  }

  /** Returns the commit index that the node knew, at most that of the last entry. */
  long commitIndex() {
    return data.getLong(COMMIT_INDEX);
  }

  /** Returns the entries of this record as an element of the {@link GroupIndex}. */
  GroupIndex.Run run(RecordLocation location) {
    return GroupIndex.Run.of(data.getLong(FIRST), data.getInt(COUNT), data.getLong(TERM), location);
  }

  State state() {
    ByteBuffer in = data.duplicate().position(Long.BYTES);
    UUID incarnation = new UUID(in.getLong(), in.getLong());
    long index = in.getLong();
    LogPosition start = new LogPosition(in.getLong(), index);
    long commitIndex = in.getLong();
    long term = in.getLong();
    HardState hardState = new HardState(term, WalFormat.decodeVote(text(in)));
    String name = new String(text(in), StandardCharsets.UTF_8);
    return new State(name, incarnation, start, commitIndex, hardState);
  }

  /** Returns the highest number of a group when the manifest was written. */
  int highestGroup() {
    return data.getInt(0);
  }

  /** Returns the number of the first segment that a group needed when the manifest was written. */
  long firstSegment() {
    return data.getLong(Integer.BYTES);
  }

  List<Element> elements() {
    List<Element> list = new ArrayList<>();
    ByteBuffer in = data.duplicate().position(MANIFEST_HEADER);
    while (in.hasRemaining()) {
      list.add(
          new Element(in.getInt(), in.getLong(), new String(text(in), StandardCharsets.UTF_8)));
    }
    return list;
  }

  static boolean hasEntries(int type) {
    return type == ENTRIES || type == COPY;
  }

  /** Returns the highest code of an entry type, -1 without entries. */
  int highestEntryType() {
    int highest = -1;
    if (hasEntries(type)) {
      ByteBuffer in = data.duplicate().position(RUN_HEADER);
      while (in.hasRemaining()) {
        highest = Math.max(highest, in.get());
        int length = in.getInt();
        in.position(in.position() + Long.BYTES + length);
      }
    }
    return highest;
  }

  /** Returns the entries of a type, or all entries if it is null. */
  List<Entry> entries(EntryType wanted) {
    ByteBuffer in = data.duplicate().position(RUN_HEADER);
    List<Entry> entries = new ArrayList<>();
    for (long index = data.getLong(FIRST); in.hasRemaining(); index++) {
      EntryType type = EntryType.ofCode(in.get());
      int length = in.getInt();
      long time = in.getLong();
      if (wanted == null || type == wanted) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        entries.add(new Entry(data.getLong(TERM), index, type, time, bytes));
      } else {
        in.position(in.position() + length);
      }
    }
    return entries;
  }
}
