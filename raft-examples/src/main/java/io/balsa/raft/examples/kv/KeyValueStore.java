package io.balsa.raft.examples.kv;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.examples.kv.KeyValueResult.Result;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A key-value store with versions.
 *
 * <p>The version of a key is the log index of the command that wrote it. Versions are never reused,
 * even after a delete. So a compare-and-set changes exactly the value that was read.
 *
 * <p>The values are bytes, which JSON would inflate, so commands and rows have their own encoders.
 */
public class KeyValueStore extends TableStateMachine<KeyValueCommand, KeyValueResult> {
  public static final RequestCodec<KeyValueCommand, KeyValueResult> CODEC =
      new RequestCodec<>(
          KeyValueCommand::encode,
          KeyValueCommand::decode,
          KeyValueResult::encode,
          KeyValueResult::decode);

  /** The version of the store. Version 2 has introduced {@link KeyValueCommand.Append}. */
  static final int VERSION = 2;

  /** A value and its version. It is encoded as the version (8 bytes), then the value. */
  public record Versioned(byte[] value, long version) {
    private static final Versioned ABSENT = new Versioned(new byte[0], KeyValueCommand.ABSENT);

    private byte[] encode() {
      return ByteBuffer.allocate(Long.BYTES + value.length).putLong(version).put(value).array();
    }

    private static Versioned decode(byte[] encoded) {
      ByteBuffer bytes = ByteBuffer.wrap(encoded);
      long version = bytes.getLong();
      byte[] value = new byte[bytes.remaining()];
      bytes.get(value);
      return new Versioned(value, version);
    }
  }

  final Table<String, Versioned> entries =
      table("entries", String.class, Versioned::encode, Versioned::decode);

  public KeyValueStore() {
    super(CODEC);
  }

  @Override
  public KeyValueResult execute(CommandContext context, KeyValueCommand command) {
    Versioned found = entries.getOrDefault(command.key(), Versioned.ABSENT);
    if (command.expected() != KeyValueCommand.ANY && command.expected() != found.version) {
      return new KeyValueResult(Result.CONFLICT, found.version);
    }
    return switch (command) {
      case KeyValueCommand.Put put -> write(context, put.key(), put.value());
      case KeyValueCommand.Append append -> {
        byte[] value = joined(found.value, append.value());
        yield value.length > KeyValueCommand.MAX_VALUE
            ? new KeyValueResult(Result.TOO_LARGE, found.version)
            : write(context, append.key(), value);
      }
      case KeyValueCommand.Delete delete -> {
        entries.remove(delete.key());
        yield new KeyValueResult(Result.DONE, found.version);
      }
    };
  }

  private KeyValueResult write(CommandContext context, String key, byte[] value) {
    entries.put(key, new Versioned(value, context.index()));
    return new KeyValueResult(Result.DONE, context.index());
  }

  private static byte[] joined(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  /** The query is a key. {@link #found} decodes the result. */
  @Override
  public byte[] query(byte[] query) {
    String key = KeyValueCommand.key(ByteBuffer.wrap(query));
    return entries.getOrDefault(key, Versioned.ABSENT).encode();
  }

  /** Decodes the result of a query; empty if the key does not exist. */
  public static Optional<Versioned> found(byte[] result) {
    Versioned found = Versioned.decode(result);
    return found.version == KeyValueCommand.ABSENT ? Optional.empty() : Optional.of(found);
  }
}
