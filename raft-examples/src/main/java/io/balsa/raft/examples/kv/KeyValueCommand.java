package io.balsa.raft.examples.kv;

import io.balsa.raft.UnknownCommandException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * A command of a {@link KeyValueStore}. It is encoded as:
 *
 * <pre>
 *   u8  kind         1 put, 2 delete, 3 append; plus 16 if the next field is present
 *   u64 expected     the required version of the key, 0 if the key must not exist
 *   u16 key length
 *       key          1 to 1024 bytes of UTF-8
 *       value        not for delete: the remaining bytes, at most 1 MiB
 * </pre>
 */
public sealed interface KeyValueCommand {
  /** Accepts any version of the key. */
  long ANY = -1;

  /** The version of a key that does not exist. */
  long ABSENT = 0;

  int MAX_KEY = 1024;
  int MAX_VALUE = 1 << 20;

  /** An upper bound for the size of a command. */
  int MAX_COMMAND = MAX_VALUE + MAX_KEY + 64;

  int PUT = 1;
  int DELETE = 2;
  int APPEND = 3;
  int CONDITIONAL = 16;

  String key();

  /** Returns the required version of the key, {@link #ABSENT} or {@link #ANY}. */
  long expected();

  /**
   * Returns the first {@linkplain KeyValueStore#VERSION version} of the store that knows the
   * command.
   */
  default int since() {
    return 1;
  }

  byte[] encode();

  /** Sets the value of a key. Do not modify the array afterwards. */
  record Put(String key, byte[] value, long expected) implements KeyValueCommand {
    @Override
    public byte[] encode() {
      return encoded(PUT, this, value);
    }
  }

  /** Deletes a key, if it exists. */
  record Delete(String key, long expected) implements KeyValueCommand {
    @Override
    public byte[] encode() {
      return encoded(DELETE, this, new byte[0]);
    }
  }

  /** Adds bytes to the end of a value. A key that does not exist has an empty value. */
  record Append(String key, byte[] value, long expected) implements KeyValueCommand {
    @Override
    public int since() {
      return 2;
    }

    @Override
    public byte[] encode() {
      return encoded(APPEND, this, value);
    }
  }

  private static byte[] encoded(int kind, KeyValueCommand change, byte[] value) {
    byte[] key = change.key().getBytes(StandardCharsets.UTF_8);
    boolean conditional = change.expected() != ANY;
    ByteBuffer bytes =
        ByteBuffer.allocate(1 + (conditional ? 8 : 0) + 2 + key.length + value.length);
    bytes.put((byte) (conditional ? kind | CONDITIONAL : kind));
    if (conditional) {
      bytes.putLong(change.expected());
    }
    return bytes.putShort((short) key.length).put(key).put(value).array();
  }

  /**
   * Decodes a command. The codec rejects one that is truncated or invalid.
   *
   * @throws UnknownCommandException if a later version of the store has introduced it
   */
  static KeyValueCommand decode(byte[] command) {
    ByteBuffer bytes = ByteBuffer.wrap(command);
    int first = bytes.get();
    int kind = first & ~CONDITIONAL;
    boolean conditional = first != kind;
    if (kind < PUT || kind > APPEND) {
      throw new UnknownCommandException("kind " + kind);
    }
    long expected = conditional ? bytes.getLong() : ANY;
    if (conditional && expected < ABSENT) {
      throw new IllegalArgumentException("a version must not be negative: " + expected);
    }
    byte[] encodedKey = new byte[bytes.getShort() & 0xffff];
    bytes.get(encodedKey);
    String key = key(ByteBuffer.wrap(encodedKey));
    if (bytes.remaining() > (kind == DELETE ? 0 : MAX_VALUE)) {
      throw new IllegalArgumentException("the value is too long: " + bytes.remaining() + " bytes");
    }
    byte[] value = new byte[bytes.remaining()];
    bytes.get(value);
    return switch (kind) {
      case PUT -> new Put(key, value, expected);
      case APPEND -> new Append(key, value, expected);
      default -> new Delete(key, expected);
    };
  }

  /** Decodes a key, or throws an {@link IllegalArgumentException}. */
  static String key(ByteBuffer bytes) {
    if (bytes.remaining() == 0 || bytes.remaining() > MAX_KEY) {
      throw new IllegalArgumentException(
          "a key must have 1 to " + MAX_KEY + " bytes: got " + bytes.remaining());
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) { // replacing invalid bytes would map two keys to one
      throw new IllegalArgumentException("a key must be valid UTF-8", e);
    }
  }

  /** Returns the reason why a key is invalid, or null. */
  static String problem(String key) {
    int length = key.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0 || length > MAX_KEY) {
      return "a key must have 1 to " + MAX_KEY + " bytes: got " + length;
    }
    return isValidText(key) ? null : "a key must be valid UTF-8";
  }

  /** Returns whether a text can be encoded, and no character was lost when it was decoded. */
  static boolean isValidText(String text) {
    return StandardCharsets.UTF_8.newEncoder().canEncode(text) && text.indexOf('\uFFFD') < 0;
  }
}
