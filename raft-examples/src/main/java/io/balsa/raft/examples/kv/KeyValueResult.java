package io.balsa.raft.examples.kv;

import java.nio.ByteBuffer;

/**
 * The result of a command of a {@link KeyValueStore}.
 *
 * @param result whether the command changed the store
 * @param version the version that was written or deleted, 0 if there was nothing to delete. After a
 *     conflict, the current version of the key, 0 if it does not exist.
 */
public record KeyValueResult(Result result, long version) {
  private static final int BYTES = 9;

  /** Whether a command changed the store. */
  public enum Result {
    /** The command was executed. */
    DONE,

    /** The key has another version than required. Nothing was changed. */
    CONFLICT,

    /** The value would exceed 1 MiB. Nothing was changed. */
    TOO_LARGE
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).put((byte) result.ordinal()).putLong(version).array();
  }

  static KeyValueResult decode(byte[] encoded) {
    ByteBuffer bytes = ByteBuffer.wrap(encoded);
    return new KeyValueResult(Result.values()[bytes.get()], bytes.getLong());
  }
}
