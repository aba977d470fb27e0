package io.balsa.raft.table;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/** The snapshot of tables, as {@code docs/internals/formats.md} describes it. */
final class TableSnapshots {
  private static final byte[] MAGIC = {'B', 'T', 'B', 'L'};
  private static final int FORMAT = 1;

  private TableSnapshots() {}

  /** Leaves out empty tables, so that a release without them can restore the snapshot. */
  static void write(List<Table<?, ?>> tables, Rows[] state, OutputStream stream)
      throws IOException {
    List<Table<?, ?>> filled =
        tables.stream()
            .filter(table -> !state[table.position].tree.isEmpty())
            .sorted(Comparator.comparing(Table::name))
            .toList();
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream));
    out.write(MAGIC);
    out.writeInt(FORMAT);
    out.writeInt(filled.size());
    for (Table<?, ?> table : filled) {
      out.writeUTF(table.name());
      out.writeUTF(table.keys.shape);
      table.rows.types().write(out);
      out.writeInt(state[table.position].tree.size());
      for (Map.Entry<byte[], byte[]> row : state[table.position].tree.entrySet()) {
        out.writeInt(row.getKey().length);
        out.write(row.getKey());
        out.writeInt(row.getValue().length);
        out.write(row.getValue());
      }
    }
    out.flush();
  }

  /** Puts the stored tables into an empty state. */
  static void read(InputStream stream, List<Table<?, ?>> tables, Rows[] state) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(stream));
    if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
      throw new IOException(
          "the snapshot was not written by a TableStateMachine. A cluster cannot move from its own"
              + " snapshots to tables: start a new cluster, and import the data with commands");
    }
    int format = in.readInt();
    if (format != FORMAT) {
      throw new IOException("the tables have format " + format + ": run a later release of Balsa");
    }
    for (int count = in.readInt(); count > 0; count--) {
      Table<?, ?> table = find(tables, in.readUTF(), in.readUTF());
      table.rows.types().checkStored(in, table.name());
      state[table.position] = readRows(in, table);
    }
    if (in.read() >= 0) {
      throw new IOException("the snapshot has data after its last table");
    }
  }

  private static Table<?, ?> find(List<Table<?, ?>> tables, String name, String shape)
      throws IOException {
    for (Table<?, ?> table : tables) {
      if (table.name().equals(name) && table.keys.shape.equals(shape)) {
        return table;
      } else if (table.name().equals(name)) {
        throw new IOException(
            ("the table \"%s\" was stored with keys of the type %s, but now has %s. Keys must keep"
                    + " their type, so add another table. After a rename, keep the stored name with"
                    + " @JsonProperty")
                .formatted(name, shape, table.keys.shape));
      }
    }
    throw new IOException(
        ("the snapshot has rows in the table \"%s\", which this release does not declare and would"
                + " lose. Declare it under that name, or run the release that has it")
            .formatted(name));
  }

  private static Rows readRows(DataInputStream in, Table<?, ?> table) throws IOException {
    List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
    long digest = 0;
    for (int count = in.readInt(); count > 0; count--) {
      byte[] key = readBytes(in);
      byte[] row = readBytes(in);
      if (!rows.isEmpty() && Rows.ORDER.compare(rows.getLast().getKey(), key) >= 0) {
        throw new IOException("the keys of the table \"" + table.name() + "\" are not in order");
      }
      check(table, key, row);
      rows.add(Map.entry(key, row));
      digest += Rows.hash(table.name(), key, row);
    }
    TreePMap<byte[], byte[]> tree = TreePMap.fromSortedMap(new Sorted(rows));
    if (tree.size() != rows.size()) { // the digest would not show it
      throw new IOException("this version of PCollections drops rows: use that of raft-jackson");
    }
    return new Rows(tree, digest);
  }

  private static void check(Table<?, ?> table, byte[] key, byte[] row) throws IOException {
    String part = "key";
    try {
      table.keys.checkReadsBack(key);
      part = "row";
      table.rows.decode(row);
    } catch (RuntimeException e) {
      throw new IOException(
          "this release cannot read a %s of the table \"%s\": %s"
              .formatted(part, table.name(), InvalidValue.describe(e)),
          e);
    }
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    byte[] bytes = in.readNBytes(Math.max(0, length)); // allocates only what arrives
    if (bytes.length != length) {
      throw new EOFException("the snapshot ends within a table");
    }
    return bytes;
  }

  /** Shows sorted rows to PCollections, which then builds its tree in linear time. */
  @SuppressWarnings("serial")
  private static final class Sorted extends TreeMap<byte[], byte[]> {
    private final List<Map.Entry<byte[], byte[]>> rows;

    Sorted(List<Map.Entry<byte[], byte[]>> rows) {
      super(Rows.ORDER);
      this.rows = rows;
    }

    @Override
    public int size() {
      return rows.size();
    }

    @Override
    public Set<Map.Entry<byte[], byte[]>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return rows.size();
        }

        @Override
        public Iterator<Map.Entry<byte[], byte[]>> iterator() {
          return rows.iterator();
        }
      };
    }
  }
}
