package io.balsa.raft;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Computes a 64-bit hash of one entry of a state machine's state, such as a key and its value. The
 * sum of these hashes makes a good {@link StateMachine#digest() digest}, because a command can
 * update it without looking at the other entries:
 *
 * <pre>{@code
 * String old = entries.put(key, value);
 * digest += new EntryHash().add(key).add(value).toLong();
 * if (old != null) {
 *   digest -= new EntryHash().add(key).add(old).toLong();
 * }
 * }</pre>
 *
 * <p>{@link String#hashCode} and {@link java.util.Objects#hash} are no substitute. They are linear,
 * so their sum stays the same when two keys swap their values. This class mixes the fields with
 * each other, and its result also depends on their order, their types and their boundaries: {@code
 * "ab", "c"} and {@code "a", "bc"} have unrelated hashes.
 *
 * <p>The same fields have the same hash on every JVM and in every release of Balsa. That is why no
 * method accepts an arbitrary object: the {@code hashCode} of an enum differs between processes,
 * and that of a record changes when it gets a new component. Add an enum's {@code name()}, and a
 * record's components one by one.
 *
 * <p>The fields are split into 64-bit words, and each word is mixed in by one step of SplitMix64
 * (Steele, Lea and Flood, <a href="https://doi.org/10.1145/2660193.2660195">Fast Splittable
 * Pseudorandom Number Generators</a>, OOPSLA 2014), with Stafford's finalizer Mix13. The hash is
 * not cryptographic: it detects accidents, not forgery.
 *
 * <p>Like a {@link StringBuilder}, an instance is mutable and not thread-safe. Create a new one for
 * each entry. No method blocks or throws.
 */
public final class EntryHash {
  // Applications store and compare these hashes across releases, so the function must never change.

  // The first word of a field has its type in the upper half, and its length in the lower half.
  private static final long NULL = 0;
  private static final long NUMBER = 1L << 32;
  private static final long STRING = 2L << 32;
  private static final long BYTES = 3L << 32;

  private static final int CHARS_PER_WORD = Long.SIZE / Character.SIZE;
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private long hash;

  /** Creates the hash of an entry that has no fields yet. */
  public EntryHash() {}

  /**
   * Adds a number as the next field. Check a {@code Long} or an {@code Integer} for null first,
   * because Java throws when it unboxes null.
   *
   * @param field any number; an {@code int} has the same hash as the equal {@code long}
   * @return this
   */
  public EntryHash add(long field) {
    return mix(NUMBER).mix(field);
  }

  /**
   * Adds a string as the next field.
   *
   * @param field any string, or null, which differs from an empty string and from an omitted field
   * @return this
   */
  public EntryHash add(@Nullable String field) {
    if (field == null) {
      return mix(NULL);
    }
    mix(STRING | field.length());
    long word = 0;
    for (int i = 0; i < field.length(); i++) {
      word = (word << Character.SIZE) | field.charAt(i);
      if ((i + 1) % CHARS_PER_WORD == 0) {
        mix(word);
        word = 0;
      }
    }
    return mix(word);
  }

  /**
   * Adds the content of an array as the next field.
   *
   * @param field any bytes, or null, which differs from an empty array and from an omitted field
   * @return this
   */
  public EntryHash add(byte @Nullable [] field) {
    if (field == null) {
      return mix(NULL);
    }
    mix(BYTES | field.length);
    int next = 0;
    for (; next <= field.length - Long.BYTES; next += Long.BYTES) {
      mix((long) WORDS.get(field, next));
    }
    long rest = 0;
    for (; next < field.length; next++) {
      rest = (rest << Byte.SIZE) | Byte.toUnsignedLong(field[next]);
    }
    return mix(rest);
  }

  /**
   * Returns the hash of the fields that were added so far.
   *
   * @return any {@code long}. A sum of hashes may overflow, which does no harm.
   */
  public long toLong() {
    return hash;
  }

  private EntryHash mix(long word) {
    long z = (hash ^ word) + 0x9e37_79b9_7f4a_7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d0_49bb_1331_11ebL;
    hash = z ^ (z >>> 31);
    return this;
  }
}
