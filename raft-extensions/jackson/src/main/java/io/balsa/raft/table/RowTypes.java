package io.balsa.raft.table;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The type of each part of a row. A snapshot stores these types, because the values cannot show
 * every change: a zero that is not stored would become null in a {@code Long}.
 *
 * <p>The row and each record within it have a list of paths, such as {@code .items[]}, and their
 * types. A record is listed once and referred to by its number, because records can contain each
 * other.
 */
final class RowTypes {
  private static final String ROOT = "row";
  private static final String RECORD = "record ";

  /** These have the same JSON, and their parsers refuse a number that is too large. */
  private static final Set<Class<?>> INTEGERS =
      Set.of(Byte.class, Short.class, Integer.class, Long.class);

  private final List<Map<String, String>> lists = new ArrayList<>();
  private final Map<JsonForm, Integer> numbers = new IdentityHashMap<>();

  private RowTypes() {}

  static RowTypes of(JsonForm row) {
    RowTypes types = new RowTypes();
    types.add(ROOT, row, types.newList());
    return types;
  }

  static RowTypes ofOwnFormat() {
    RowTypes types = new RowTypes();
    types.newList().put(ROOT, "own format");
    return types;
  }

  private Map<String, String> newList() {
    lists.add(new TreeMap<>());
    return lists.getLast();
  }

  private void add(String path, JsonForm form, Map<String, String> types) {
    String type =
        switch (form) {
          case JsonForm.Text text -> text.type().isEnum() ? "enum" : text.type().getSimpleName();
          case JsonForm.Literal literal ->
              INTEGERS.contains(literal.type()) ? "integer" : literal.type().getSimpleName();
          case JsonForm.Present(JsonForm content) -> {
            add(path + "?", content, types);
            yield "Optional";
          }
          case JsonForm.Pair(JsonForm keys, JsonForm values) -> {
            add(path + ".key", keys, types);
            add(path + ".value", values, types);
            yield "entry";
          }
          case JsonForm.Container container -> {
            add(path + "[]", container.elements(), types);
            yield container.type().getSimpleName();
          }
          case JsonForm.Choice choice -> {
            new TreeMap<>(choice.byName())
                .forEach((name, subtype) -> add(path + "/" + name, subtype, types));
            yield "sealed";
          }
          case JsonForm.Fields record -> {
            if (numbers.putIfAbsent(record, lists.size()) == null) {
              addFields(record, newList());
            }
            yield RECORD + numbers.get(record);
          }
        };
    types.put(path, type);
  }

  private void addFields(JsonForm.Fields record, Map<String, String> types) {
    for (JsonForm.Field field : record.fields().values()) {
      String path = "." + field.component().name();
      add(path, field.form(), types);
      if (field.component().field().getType().isPrimitive()) {
        types.computeIfPresent(path, (_, boxed) -> "primitive " + boxed);
      }
    }
  }

  void write(DataOutput out) throws IOException {
    out.writeInt(lists.size());
    for (Map<String, String> types : lists) {
      out.writeInt(types.size());
      for (Map.Entry<String, String> type : types.entrySet()) {
        out.writeUTF(type.getKey());
        out.writeUTF(type.getValue());
      }
    }
  }

  /**
   * Reads the stored types, and fails if a part has another type now. A part that this release
   * lacks fails later, and only if a row has a value in it.
   */
  void checkStored(DataInput in, String table) throws IOException {
    RowTypes stored = new RowTypes();
    for (int records = in.readInt(); records > 0; records--) {
      Map<String, String> types = stored.newList();
      for (int count = in.readInt(); count > 0; count--) {
        types.put(in.readUTF(), in.readUTF());
      }
    }
    compare(stored, new Pair(0, 0), "in the table \"" + table + "\", ", new HashSet<>());
  }

  private record Pair(int stored, int own) {}

  private void compare(RowTypes stored, Pair pair, String place, Set<Pair> compared)
      throws IOException {
    for (Map.Entry<String, String> part : stored.lists.get(pair.stored).entrySet()) {
      String before = part.getValue();
      String now = lists.get(pair.own).get(part.getKey());
      if (now != null && before.startsWith(RECORD) && now.startsWith(RECORD)) {
        Pair inner = new Pair(number(before), number(now));
        if (compared.add(inner)) {
          compare(stored, inner, place + part.getKey(), compared);
        }
      } else if (now != null && !now.equals(before)) {
        throw new IOException(
            "%s%s was stored as %s, but is now %s. Keep the type, and add another field or table"
                .formatted(place, part.getKey(), before, now));
      }
    }
  }

  private static int number(String record) {
    return Integer.parseInt(record.substring(RECORD.length()));
  }
}
