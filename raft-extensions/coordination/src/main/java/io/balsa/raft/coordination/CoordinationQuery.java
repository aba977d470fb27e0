package io.balsa.raft.coordination;

import io.balsa.raft.InvalidInputException;
import io.balsa.raft.coordination.MapChanges.Cursor;
import io.balsa.raft.coordination.MapTable.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A query of {@link CoordinationState}. A node executes the object itself, and a client sends it as
 * bytes.
 *
 * @param <R> the type of the result. Null makes a waiting query wait.
 */
sealed interface CoordinationQuery<R> {
  @Nullable R execute(CoordinationState state);

  /** Writes the type and the arguments of the query. */
  void write(DataOutputStream out) throws IOException;

  void writeResult(R result, DataOutputStream out) throws IOException;

  R readResult(DataInputStream in) throws IOException;

  /** A query whose result is a number. */
  sealed interface OfLong extends CoordinationQuery<Long> {
    @Override
    default void writeResult(Long value, DataOutputStream out) throws IOException {
      out.writeLong(value);
    }

    @Override
    default Long readResult(DataInputStream in) throws IOException {
      return in.readLong();
    }
  }

  /** Waits until a claim has a token or has ended. */
  record AwaitToken(String lock, long claim) implements OfLong {
    @Override
    public @Nullable Long execute(CoordinationState state) {
      return state.locks().awaitToken(lock, claim);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(1);
      out.writeUTF(lock);
      out.writeLong(claim);
    }
  }

  /** Counts the claims that a new claim would find, at a time of the wall clock. */
  record CountClaims(String lock, long wallTime) implements OfLong {
    @Override
    public Long execute(CoordinationState state) {
      return (long) state.locks().count(lock, wallTime);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(5);
      out.writeUTF(lock);
      out.writeLong(wallTime);
    }
  }

  /** Reads the index of the latest revocation, or 0. */
  record LastRevocation() implements OfLong {
    @Override
    public Long execute(CoordinationState state) {
      return state.locks().lastRevocation();
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(6);
    }
  }

  /** Lists grants, with their ages at a time of the wall clock. */
  record ListLocks(String prefix, long wallTime) implements CoordinationQuery<List<LockInfo>> {
    @Override
    public List<LockInfo> execute(CoordinationState state) {
      return state.locks().list(prefix, wallTime);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(7);
      out.writeUTF(prefix);
      out.writeLong(wallTime);
    }

    @Override
    public void writeResult(List<LockInfo> locks, DataOutputStream out) throws IOException {
      out.writeInt(locks.size());
      for (LockInfo lock : locks) {
        out.writeUTF(lock.name());
        out.writeUTF(lock.holder());
        out.writeLong(lock.token());
        out.writeLong(lock.age().toMillis());
        out.writeInt(lock.waiters());
        out.writeBoolean(lock.released());
      }
    }

    @Override
    public List<LockInfo> readResult(DataInputStream in) throws IOException {
      List<LockInfo> locks = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        String name = in.readUTF();
        String holder = in.readUTF();
        long token = in.readLong();
        Duration age = Duration.ofMillis(in.readLong());
        locks.add(new LockInfo(name, holder, token, age, in.readInt(), in.readBoolean()));
      }
      return locks;
    }
  }

  /** Reads an entry of a map. */
  record GetEntry(String map, String key) implements CoordinationQuery<Entry> {
    @Override
    public @Nullable Entry execute(CoordinationState state) {
      return state.maps().entries(map).get(key);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(2);
      out.writeUTF(map);
      out.writeUTF(key);
    }

    @Override
    public void writeResult(Entry entry, DataOutputStream out) throws IOException {
      MapTable.write(entry, out);
    }

    @Override
    public Entry readResult(DataInputStream in) throws IOException {
      return MapTable.readEntry(in);
    }
  }

  /** Waits for changes of a map; see {@link MapTable#awaitChanges}. */
  record AwaitChanges(String map, Cursor cursor) implements CoordinationQuery<MapChanges> {
    @Override
    public @Nullable MapChanges execute(CoordinationState state) {
      return state.maps().awaitChanges(map, cursor);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(3);
      out.writeUTF(map);
      cursor.write(out);
    }

    @Override
    public void writeResult(MapChanges page, DataOutputStream out) throws IOException {
      out.writeInt(page.entries().size());
      for (Map.Entry<String, @Nullable MapEntry> change : page.entries().entrySet()) {
        out.writeUTF(change.getKey());
        out.writeBoolean(change.getValue() != null);
        if (change.getValue() != null) {
          out.writeUTF(change.getValue().value());
          out.writeLong(change.getValue().version());
        }
      }
      out.writeBoolean(page.isReset());
      page.next().write(out);
    }

    @Override
    public MapChanges readResult(DataInputStream in) throws IOException {
      Map<String, @Nullable MapEntry> entries = new HashMap<>();
      for (int left = in.readInt(); left > 0; left--) {
        entries.put(
            in.readUTF(), in.readBoolean() ? new MapEntry(in.readUTF(), in.readLong()) : null);
      }
      return new MapChanges(in.readBoolean(), entries, Cursor.read(in));
    }
  }

  /** Waits for changes of any topic; see {@link RecentTopics#after}. */
  record AwaitTopics(long position) implements CoordinationQuery<RecentTopics.Changes> {
    @Override
    public RecentTopics.@Nullable Changes execute(CoordinationState state) {
      return state.topics().after(position);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(8);
      out.writeLong(position);
    }

    @Override
    public void writeResult(RecentTopics.Changes changes, DataOutputStream out) throws IOException {
      Set<Integer> topics = changes.topics();
      out.writeLong(changes.position());
      out.writeInt(topics == null ? -1 : topics.size());
      for (int topic : topics == null ? Set.<Integer>of() : topics) {
        out.writeInt(topic);
      }
    }

    @Override
    public RecentTopics.Changes readResult(DataInputStream in) throws IOException {
      long latest = in.readLong();
      int count = in.readInt();
      Set<Integer> topics = new HashSet<>();
      for (int i = 0; i < count; i++) {
        topics.add(in.readInt());
      }
      return new RecentTopics.Changes(latest, count < 0 ? null : topics);
    }
  }

  /** Reads a counter. */
  record GetCounter(String name) implements OfLong {
    @Override
    public Long execute(CoordinationState state) {
      return state.counter(name);
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      out.writeByte(4);
      out.writeUTF(name);
    }
  }

  /** Writes an object to bytes. */
  @FunctionalInterface
  interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  private static byte[] bytes(Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      writer.write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new InvalidInputException("a name, key or prefix exceeds 65,535 bytes", e);
    }
    return bytes.toByteArray();
  }

  /** Returns the query as a client sends it. */
  default byte[] encode() {
    return bytes(out -> {
      out.writeLong(CoordinationCommand.MAGIC);
      write(out);
    });
  }

  /** Returns the result of a query that a client has sent, or null if the query waits. */
  static byte @Nullable [] execute(CoordinationState state, byte[] query) {
    try {
      return result(decode(query), state);
    } catch (IOException e) {
      throw new IllegalArgumentException("not a query for locks and maps: " + e.getMessage(), e);
    }
  }

  private static <R> byte @Nullable [] result(CoordinationQuery<R> query, CoordinationState state) {
    R result = query.execute(state);
    return result == null ? null : bytes(out -> query.writeResult(result, out));
  }

  /** Returns the result that a client has received, or null if it is empty. */
  default @Nullable R decodeResult(byte[] result) {
    try {
      return result.length == 0
          ? null
          : readResult(new DataInputStream(new ByteArrayInputStream(result)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot decode the result of a query", e);
    }
  }

  private static CoordinationQuery<?> decode(byte[] query) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(query));
    if (in.readLong() != CoordinationCommand.MAGIC) {
      throw new IOException("the first bytes differ");
    }
    byte type = in.readByte();
    return switch (type) {
      case 1 -> new AwaitToken(in.readUTF(), in.readLong());
      case 2 -> new GetEntry(in.readUTF(), in.readUTF());
      case 3 -> new AwaitChanges(in.readUTF(), Cursor.read(in));
      case 4 -> new GetCounter(in.readUTF());
      case 5 -> new CountClaims(in.readUTF(), in.readLong());
      case 6 -> new LastRevocation();
      case 7 -> new ListLocks(in.readUTF(), in.readLong());
      case 8 -> new AwaitTopics(in.readLong());
      default -> throw new IOException("unknown type " + type);
    };
  }
}
