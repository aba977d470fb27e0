package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The part of a log that is needed for comparisons.
 *
 * <ul>
 *   <li>It has a hash for each index, of the entry and all its predecessors. Two logs are equal up
 *       to an index exactly if these hashes are equal.
 *   <li>Index 0 is the position before the first entry, and equal in all logs.
 * </ul>
 */
final class LogImage {
  private static final long NOTHING = 1;

  /** The first byte of a command of a session, and the offset of the user's bytes. */
  private static final byte COMMAND_OF_SESSION = 2;

  private static final int SESSION_OVERHEAD = 33;

  /** The first byte of a part of a command, and the offset of the user's bytes. */
  private static final byte PART_OF_SESSION = 5;

  private static final int PART_OVERHEAD = 45;

  private long[] terms = new long[64];
  private long[] prefixes = new long[64];
  private byte[] types = new byte[64];
  private long[] commands = new long[64];

  /** The position of the bytes of an entry in their command. */
  private int[] offsets = new int[64];

  private int last;

  LogImage() {
    prefixes[0] = NOTHING;
  }

  long last() {
    return last;
  }

  long termAt(long index) {
    return terms[(int) index];
  }

  /** Returns the hash of the entry and its predecessors, which is never 0. */
  long prefixAt(long index) {
    return prefixes[(int) index];
  }

  boolean isCommand(long index) {
    return types[(int) index] == EntryType.COMMAND.code();
  }

  /** Returns the index of the command that an entry skips, or 0. */
  long skippedBy(long index) {
    return types[(int) index] == EntryType.SKIP.code() ? commands[(int) index] : 0;
  }

  /** Returns whether an entry may execute several commands, which it does not contain. */
  boolean firesTimers(long index) {
    return index <= last && types[(int) index] == EntryType.TIMER.code();
  }

  /** Returns whether two logs are equal up to an index. */
  boolean equalsUpTo(long index, LogImage other) {
    return index <= last && index <= other.last && prefixAt(index) == other.prefixAt(index);
  }

  /**
   * Returns whether the entry at an index is this command, sent with or without a session, or its
   * last part.
   */
  boolean holdsCommand(long index, byte[] command) {
    int offset = offsets[(int) index];
    return offset <= command.length
        && commands[(int) index] == hash(command, offset, command.length);
  }

  private static long commandIn(Entry entry) {
    byte[] data = entry.data();
    if (entry.type() == EntryType.SKIP) {
      return ByteBuffer.wrap(data).getLong();
    } else if (isPart(entry)) {
      return hash(data, PART_OVERHEAD, data.length);
    }
    boolean ofSession =
        entry.type() == EntryType.SESSION
            && data.length >= SESSION_OVERHEAD
            && data[0] == COMMAND_OF_SESSION;
    if (ofSession) {
      return hash(data, SESSION_OVERHEAD, data.length);
    }
    return entry.type() == EntryType.COMMAND ? hash(data, 0, data.length) : 0;
  }

  private static boolean isPart(Entry entry) {
    return entry.type() == EntryType.SESSION
        && entry.data().length >= PART_OVERHEAD
        && entry.data()[0] == PART_OF_SESSION;
  }

  void clear() {
    last = 0;
  }

  /** Stores an entry and removes all entries from its index on. */
  void put(Entry entry) {
    if (entry.index() < 1 || entry.index() > last + 1L) {
      throw new IllegalArgumentException(entry + " does not follow a log that ends at " + last);
    }
    long previous = prefixes[(int) entry.index() - 1];
    last = (int) entry.index();
    ensureRoom();
    terms[last] = entry.term();
    prefixes[last] = chain(31 * previous + entry.time(), entry.term(), entry.type(), entry.data());
    types[last] = (byte) entry.type().code();
    commands[last] = commandIn(entry);
    offsets[last] = isPart(entry) ? ByteBuffer.wrap(entry.data()).getInt(SESSION_OVERHEAD) : 0;
  }

  /** Copies the entries of another log from the end of this one up to an index. */
  void extend(LogImage other, long index) {
    while (last < index) {
      last++;
      ensureRoom();
      terms[last] = other.terms[last];
      prefixes[last] = other.prefixes[last];
      types[last] = other.types[last];
      commands[last] = other.commands[last];
      offsets[last] = other.offsets[last];
    }
  }

  private void ensureRoom() {
    if (last == terms.length) {
      terms = Arrays.copyOf(terms, 2 * last);
      prefixes = Arrays.copyOf(prefixes, 2 * last);
      types = Arrays.copyOf(types, 2 * last);
      commands = Arrays.copyOf(commands, 2 * last);
      offsets = Arrays.copyOf(offsets, 2 * last);
    }
  }

  private static long chain(long previous, long term, EntryType type, byte[] data) {
    long of = hash(data, 0, data.length);
    long hash = mixed(of ^ mixed(previous + mixed(8 * term + type.code())));
    return hash == 0 ? NOTHING : hash;
  }

  private static long hash(byte[] data, int from, int to) {
    long hash = 1 + to - from;
    for (int i = from; i < to; i++) {
      hash = 0x100000001b3L * (hash ^ data[i]);
    }
    return hash;
  }

  /** Mixes the bits of the hash. */
  private static long mixed(long x) {
    long z = x + 0x9e3779b97f4a7c15L;
    z = 0xbf58476d1ce4e5b9L * (z ^ (z >>> 30));
    z = 0x94d049bb133111ebL * (z ^ (z >>> 27));
    return z ^ (z >>> 31);
  }
}
