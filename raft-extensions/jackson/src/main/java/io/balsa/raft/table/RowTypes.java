package io.balsa.raft.table;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists the type of each part of a row, by paths such as {@code row.items[].price}. A snapshot
 * stores the list, because the values cannot show every change of a type: a zero that is not stored
 * would become null in a {@code Long}.
 */
final class RowTypes {
  static final String ROOT = "row";

  /** These have the same JSON, and their parsers refuse a number that is too large. */
  private static final Set<Class<?>> INTEGERS =
      Set.of(Byte.class, Short.class, Integer.class, Long.class);

  private final SortedMap<String, String> types = new TreeMap<>();

  /** The records and sealed interfaces on the current path, at which a recursion ends. */
  private final Set<Object> outer = Collections.newSetFromMap(new IdentityHashMap<>());

  private RowTypes() {}

  static SortedMap<String, String> of(JsonForm row) {
    RowTypes list = new RowTypes();
    list.add(ROOT, row);
    return list.types;
  }

  private void add(String path, JsonForm form) {
    String type =
        switch (form) {
          case JsonForm.Text text -> text.type().isEnum() ? "enum" : text.type().getSimpleName();
          case JsonForm.Literal literal ->
              INTEGERS.contains(literal.type()) ? "integer" : literal.type().getSimpleName();
          case JsonForm.Present(JsonForm content) -> {
            add(path + "?", content);
            yield "Optional";
          }
          case JsonForm.Pair(JsonForm keys, JsonForm values) -> {
            add(path + ".key", keys);
            add(path + ".value", values);
            yield "entry";
          }
          case JsonForm.Container container -> {
            add(path + "[]", container.elements());
            yield container.type().getSimpleName();
          }
          case JsonForm.Choice choice -> {
            if (outer.add(choice.type())) {
              choice.byName().forEach((name, subtype) -> add(path + "/" + name, subtype));
              outer.remove(choice.type());
            }
            yield "sealed";
          }
          case JsonForm.Fields record -> {
            if (outer.add(record)) {
              record.fields().forEach((name, field) -> addField(path + "." + name, field));
              outer.remove(record);
            }
            yield "record";
          }
        };
    types.put(path, type);
  }

  private void addField(String path, JsonForm.Field field) {
    add(path, field.form());
    if (field.component().field().getType().isPrimitive()) {
      types.computeIfPresent(path, (_, boxed) -> "primitive " + boxed);
    }
  }
}
