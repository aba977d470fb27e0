package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CoordinationCommand.heapBytesOf;

import io.balsa.raft.CommandContext;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationResult.Limit;
import io.balsa.raft.coordination.CoordinationResult.Status;
import io.balsa.raft.coordination.MapChanges.Cursor;
import io.balsa.raft.internal.support.LogFormat;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The entries of all maps. A map without entries needs no memory. */
final class MapTable {
  /** The expected version of an entry that may have any version, or be absent. */
  static final long ANY = -1;

  /** The expected version of an entry that must be absent. */
  static final long ABSENT = 0;

  /** The approximate memory of an entry without its key and value, in bytes. */
  private static final int OVERHEAD = 250;

  /** The additional memory of an entry that expires, and that of a map itself. */
  private static final int LIFETIME_OVERHEAD = 100;

  private static final int MAP_OVERHEAD = 250;

  /**
   * An entry.
   *
   * @param version the log index of the command that wrote the entry
   * @param session the session with which the entry ends, or 0
   * @param expiry the log time in milliseconds at which the entry ends, or 0
   * @param utfBytes the encoded size of the value, which is slow to count for each use
   */
  record Entry(String value, long version, long session, long expiry, long utfBytes) {
    Entry(String value, long version, long session, long expiry) {
      this(value, version, session, expiry, CoordinationCommand.bytesOf(value));
    }

    private boolean expires() {
      return session != 0 || expiry != 0;
    }
  }

  /**
   * A map.
   *
   * @param changedAt the log index of the latest change, or 0 if the map is empty
   * @param changes mutable, and therefore not for snapshots
   */
  record Table(long changedAt, ImmutableTree<String, Entry> entries, ChangeLog changes) {
    private static final Table EMPTY = new Table(0, ImmutableTree.empty(), new ChangeLog(0));
  }

  private final RecentTopics topics;
  private volatile ImmutableTree<String, Table> maps = ImmutableTree.empty();
  private final NavigableSet<Expiry<String>> bySession = new TreeSet<>();
  private final NavigableSet<Expiry<String>> byExpiry = new TreeSet<>();
  private long bytes;
  private long digest;

  /** Whether {@link #bytes} follows the heap. The first log format counts less. */
  private boolean countsHeap;

  MapTable(RecentTopics topics) {
    this.topics = topics;
  }

  void useFormat(int format) {
    if (countsHeap != (format >= LogFormat.SECOND)) {
      countsHeap = !countsHeap;
      bytes = 0;
      for (Map.Entry<String, Table> map : maps) {
        map.getValue()
            .entries
            .forEach(e -> bytes += memory(map.getKey(), e.getKey(), e.getValue()));
      }
    }
  }

  /** Returns the topic of the queries that wait for a change of a map. */
  static String topic(String map) {
    return "map/" + map;
  }

  /** Returns all maps; thread-safe. */
  ImmutableTree<String, Table> maps() {
    return maps;
  }

  private Table find(String map) {
    Table table = maps.get(map);
    return table == null ? Table.EMPTY : table;
  }

  /** Returns the entries of a map; thread-safe. */
  ImmutableTree<String, Entry> entries(String map) {
    return find(map).entries;
  }

  long digest() {
    return digest;
  }

  /** Executes all changes, or none. Full maps refuse only a write that needs more memory. */
  CoordinationResult write(CommandContext context, Write write) {
    ImmutableTree<String, Entry> entries = entries(write.map());
    long growth = 0;
    for (Change change : write.changes()) {
      Entry before = entries.get(change.key());
      long version = before == null ? ABSENT : before.version;
      if (!change.accepts(version)) {
        return new CoordinationResult(Status.CONFLICT, version);
      }
      growth += memory(write.map(), change.key(), entry(context, change));
      growth -= memory(write.map(), change.key(), before);
    }
    int mapCount = maps.size() + (entries.size() == 0 ? 1 : 0);
    long ofMaps = countsHeap ? (long) MAP_OVERHEAD * mapCount : 0;
    if (growth > 0 && bytes + ofMaps + growth > Limit.MAP_BYTES.max()) {
      return CoordinationResult.full(Limit.MAP_BYTES);
    }
    write.changes().forEach(c -> put(context, write.map(), c.key(), entry(context, c)));
    return CoordinationResult.done(context.index());
  }

  /** An entry with a lifetime, or the only one of its map, has a copy of the name of the map. */
  private long memory(String map, String key, @Nullable Entry entry) {
    if (entry == null) {
      return 0;
    } else if (!countsHeap) {
      return map.length() + memory(key, entry);
    }
    boolean isAscii = entry.utfBytes == entry.value.length();
    long ofValue = isAscii ? entry.utfBytes : Math.max(entry.utfBytes, heapBytesOf(entry.value));
    long ofObjects = OVERHEAD + (entry.expires() ? LIFETIME_OVERHEAD : 0);
    return ofObjects + heapBytesOf(map) + heapBytesOf(key) + ofValue;
  }

  static long memory(String key, @Nullable Entry entry) {
    return OVERHEAD + key.length() + (entry == null ? 0 : entry.utfBytes);
  }

  /** Returns the entry that a change writes, or null for a removal. */
  private static @Nullable Entry entry(CommandContext context, Change change) {
    if (change.value() == null) {
      return null;
    }
    long millis = change.lifetime().millis();
    long expiry = millis > 0 ? context.logTime().toMillis() + millis : 0;
    long session = change.lifetime().isOfProcess() ? context.session() : 0;
    return new Entry(change.value(), context.index(), session, expiry);
  }

  /** Replaces an entry, or removes it if the new one is null. */
  private void put(CommandContext context, String map, String key, @Nullable Entry entry) {
    Table table = find(map);
    Entry before = table.entries.get(key);
    if (before == null && entry == null) {
      return;
    }
    if (before != null) {
      bytes -= memory(map, key, before);
      digest -= hash(map, key, before);
      bySession.remove(new Expiry<>(before.session, map, key));
      byExpiry.remove(new Expiry<>(before.expiry, map, key));
    }
    if (entry != null) {
      index(map, key, entry);
    }
    var entries = entry == null ? table.entries.without(key) : table.entries.with(key, entry);
    ChangeLog changes = table == Table.EMPTY ? new ChangeLog(context.index()) : table.changes;
    changes.add(context.index(), key, before, entry);
    maps =
        entries.size() == 0
            ? maps.without(map)
            : maps.with(map, new Table(context.index(), entries, changes));
    topics.changed(context, topic(map));
  }

  private void index(String map, String key, Entry entry) {
    bytes += memory(map, key, entry);
    digest += hash(map, key, entry);
    if (entry.session != 0) {
      bySession.add(new Expiry<>(entry.session, map, key));
    }
    if (entry.expiry != 0) {
      byExpiry.add(new Expiry<>(entry.expiry, map, key));
    }
  }

  private static long hash(String map, String key, Entry entry) {
    return StateHash.of(
        map.hashCode(),
        key.hashCode(),
        entry.value.hashCode(),
        entry.version,
        entry.session,
        entry.expiry);
  }

  void sessionsEnded(CommandContext context, List<Long> sessions) {
    for (long session : sessions) {
      Expiry.take(bySession, session, "").forEach(e -> put(context, e.container(), e.key(), null));
    }
  }

  /** Removes the entries whose lifetime is over. */
  void expire(CommandContext context) {
    while (nextExpiry() <= context.logTime().toMillis()) {
      put(context, byExpiry.first().container(), byExpiry.first().key(), null);
    }
  }

  /** Returns the next log time in milliseconds at which an entry ends. */
  long nextExpiry() {
    return byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.first().end();
  }

  /** Returns the next page for a reader, or null if the reader has the present state. */
  @Nullable MapChanges awaitChanges(String map, Cursor cursor) {
    Table table = find(map);
    boolean isUpToDate = cursor.equals(Cursor.after(table.changedAt));
    return isUpToDate ? null : table.changes.page(cursor, table.changedAt);
  }

  /** For tests. */
  Object indexes() {
    return List.of(bySession, byExpiry, bytes);
  }

  static void write(ImmutableTree<String, Table> maps, DataOutputStream out) throws IOException {
    out.writeInt(maps.size());
    for (Map.Entry<String, Table> map : maps) {
      out.writeUTF(map.getKey());
      out.writeLong(map.getValue().changedAt);
      out.writeInt(map.getValue().entries.size());
      for (Map.Entry<String, Entry> entry : map.getValue().entries) {
        out.writeUTF(entry.getKey());
        write(entry.getValue(), out);
      }
    }
  }

  static void write(Entry entry, DataOutputStream out) throws IOException {
    out.writeUTF(entry.value);
    out.writeLong(entry.version);
    out.writeLong(entry.session);
    out.writeLong(entry.expiry);
  }

  void read(DataInputStream in) throws IOException {
    bySession.clear();
    byExpiry.clear();
    bytes = 0;
    digest = 0;
    maps =
        ImmutableTree.of(
            in.readInt(),
            () -> {
              String map = in.readUTF();
              long changedAt = in.readLong();
              var entries = ImmutableTree.of(in.readInt(), () -> readEntry(map, in));
              ChangeLog changes = new ChangeLog(changedAt);
              entries.forEach(
                  e -> changes.add(e.getValue().version, e.getKey(), null, e.getValue()));
              return Map.entry(map, new Table(changedAt, entries, changes));
            });
  }

  private Map.Entry<String, Entry> readEntry(String map, DataInputStream in) throws IOException {
    String key = in.readUTF();
    Entry entry = readEntry(in);
    index(map, key, entry);
    return Map.entry(key, entry);
  }

  static Entry readEntry(DataInputStream in) throws IOException {
    return new Entry(in.readUTF(), in.readLong(), in.readLong(), in.readLong());
  }
}
