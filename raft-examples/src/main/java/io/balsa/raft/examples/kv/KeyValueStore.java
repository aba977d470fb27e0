package io.balsa.raft.examples.kv;

import io.balsa.raft.CommandContext;
import io.balsa.raft.EntryHash;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * A key-value store with versions.
 *
 * <ul>
 *   <li>The version of a key is the log index of the command that wrote it. Versions are never
 *       reused, also not after a delete. So a compare-and-set changes exactly the value that was
 *       read.
 *   <li>The state is a reference to an immutable {@link TreePMap} of PCollections. Each change
 *       creates a new map, which shares most of its nodes with the old one. So capturing a snapshot
 *       copies only this reference, regardless of its size.
 *   <li>A restore replaces the state once the whole snapshot was read. If it fails, the old state
 *       remains.
 *   <li>Other threads may read the state, but it may be stale. For linearizable reads, use {@code
 *       RaftNode.read}.
 * </ul>
 *
 * <p>A snapshot consists of a format number (u32, 1) and the number of keys (u32). For each key, in
 * ascending order, follow: its length (u16), the key, its version (u64), the length of the value
 * (u32), and the value.
 */
public class KeyValueStore implements StateMachine {
  /** The version of the store. Version 2 has introduced {@link KeyValueCommand.Append}. */
  static final int VERSION = 2;

  private static final int FORMAT = 1;

  /** An immutable value and its version. */
  public record Versioned(byte[] value, long version) {
    /** The result of a query for a key that does not exist. */
    private static final Versioned ABSENT_KEY = new Versioned(new byte[0], KeyValueCommand.ABSENT);

    /** Encodes the version (8 bytes), then the value. */
    private byte[] encode() {
      return ByteBuffer.allocate(Long.BYTES + value.length).putLong(version).put(value).array();
    }
  }

  private volatile TreePMap<String, Versioned> tree = TreePMap.empty();

  /**
   * The sum of the hashes of all entries. Each change updates it, because the store can be large.
   */
  private long digest;

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    return apply(context.index(), KeyValueCommand.decode(command)).encode();
  }

  /** Lets the leader refuse a command of a later version, which would suspend every replica. */
  @Override
  public void checkKnown(byte[] command) {
    KeyValueCommand.decode(command);
  }

  private KeyValueResult apply(long index, KeyValueCommand change) {
    if (change == null) {
      return new KeyValueResult(KeyValueResult.Result.INVALID, KeyValueCommand.ABSENT);
    }
    Versioned found = tree.get(change.key());
    long version = found == null ? KeyValueCommand.ABSENT : found.version;
    if (change.expected() != KeyValueCommand.ANY && change.expected() != version) {
      return new KeyValueResult(KeyValueResult.Result.CONFLICT, version);
    }
    return switch (change) {
      case KeyValueCommand.Put put -> write(put.key(), found, put.value(), index);
      case KeyValueCommand.Append append -> {
        byte[] value = found == null ? append.value() : joined(found.value, append.value());
        yield value.length > KeyValueCommand.MAX_VALUE
            ? new KeyValueResult(KeyValueResult.Result.TOO_LARGE, version)
            : write(append.key(), found, value, index);
      }
      case KeyValueCommand.Delete delete -> {
        if (found != null) {
          digest -= hash(delete.key(), found);
          tree = tree.minus(delete.key());
        }
        yield new KeyValueResult(KeyValueResult.Result.DONE, version);
      }
    };
  }

  private KeyValueResult write(String key, Versioned before, byte[] value, long index) {
    Versioned after = new Versioned(value, index);
    digest += hash(key, after) - (before == null ? 0 : hash(key, before));
    tree = tree.plus(key, after);
    return new KeyValueResult(KeyValueResult.Result.DONE, index);
  }

  private static long hash(String key, Versioned found) {
    return new EntryHash().add(key).add(found.version).add(found.value).toLong();
  }

  @Override
  public long digest() {
    return digest;
  }

  private static byte[] joined(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  /** Returns the value of a key, or null. */
  Versioned get(String key) {
    return tree.get(key);
  }

  /** Returns the number of keys. */
  public int size() {
    return tree.size();
  }

  /** Returns the current state, which later commands do not modify. */
  TreePMap<String, Versioned> tree() {
    return tree;
  }

  /** Decodes the result of a query; empty if the key does not exist. */
  public static Optional<Versioned> found(byte[] result) {
    ByteBuffer bytes = ByteBuffer.wrap(result);
    long version = bytes.getLong();
    byte[] value = new byte[bytes.remaining()];
    bytes.get(value);
    return version == KeyValueCommand.ABSENT
        ? Optional.empty()
        : Optional.of(new Versioned(value, version));
  }

  /** The query is a key. */
  @Override
  public byte[] query(byte[] query) {
    String key = KeyValueCommand.key(ByteBuffer.wrap(query));
    if (key == null) {
      throw new IllegalArgumentException("the query is not a valid key");
    }
    Versioned found = tree.get(key);
    return (found == null ? Versioned.ABSENT_KEY : found).encode();
  }

  @Override
  public SnapshotWriter snapshot() {
    TreePMap<String, Versioned> captured = tree;
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(FORMAT);
      data.writeInt(captured.size());
      for (Map.Entry<String, Versioned> entry : captured.entrySet()) {
        byte[] key = entry.getKey().getBytes(StandardCharsets.UTF_8);
        data.writeShort(key.length);
        data.write(key);
        data.writeLong(entry.getValue().version);
        data.writeInt(entry.getValue().value.length);
        data.write(entry.getValue().value);
      }
      data.flush();
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream data = new DataInputStream(new BufferedInputStream(snapshot));
    int format = data.readInt();
    check(format == FORMAT, "unsupported format " + format + ", expected " + FORMAT);
    int count = data.readInt();
    check(count >= 0, "invalid number of keys: " + count);
    TreePMap<String, Versioned> restored = readKeys(data, count);
    check(data.read() < 0, "unexpected data after the last key");
    tree = restored;
    digest = 0;
    restored.forEach((key, found) -> digest += hash(key, found));
  }

  /** Reads the keys of a snapshot, and checks their order. */
  private static TreePMap<String, Versioned> readKeys(DataInputStream data, int count)
      throws IOException {
    TreePMap<String, Versioned> keys = TreePMap.empty();
    String previous = "";
    for (int i = 0; i < count; i++) {
      String key = KeyValueCommand.key(ByteBuffer.wrap(readBytes(data, data.readUnsignedShort())));
      check(key != null && key.compareTo(previous) > 0, "keys are not in ascending order");
      keys = keys.plus(key, readValue(data));
      previous = key;
    }
    return keys;
  }

  private static Versioned readValue(DataInputStream data) throws IOException {
    long version = data.readLong();
    check(version > KeyValueCommand.ABSENT, "invalid version: " + version);
    int length = data.readInt();
    check(
        length >= 0 && length <= KeyValueCommand.MAX_VALUE, "invalid length of a value: " + length);
    return new Versioned(readBytes(data, length), version);
  }

  private static byte[] readBytes(DataInputStream data, int length) throws IOException {
    byte[] bytes = new byte[length];
    data.readFully(bytes);
    return bytes;
  }

  private static void check(boolean holds, String problem) throws IOException {
    if (!holds) {
      throw new IOException("invalid snapshot of a key-value store: " + problem);
    }
  }
}
