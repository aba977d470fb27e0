package io.balsa.raft.table;

import static io.balsa.raft.table.InvalidValue.checkIsUnicode;

import io.balsa.raft.table.StoredRecord.Component;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The canonical JSON of one type within a row.
 *
 * <p>Nodes compare hashes of these bytes, also between releases and with the application's own
 * version of Jackson. So the forms write the text themselves, and it must never change.
 */
sealed interface JsonForm {

  /** Writes a value that is within {@code depth} records. */
  void write(Object value, StringBuilder out, int depth);

  /** Reads the value that begins at the current token, and stops at its last token. */
  Object read(JsonParser in);

  default String text(@Nullable Object value, int depth) {
    StringBuilder out = new StringBuilder(64);
    writeNullable(value, out, depth);
    return out.toString();
  }

  default void writeNullable(@Nullable Object value, StringBuilder out, int depth) {
    if (value == null) {
      out.append("null");
    } else {
      write(value, out, depth);
    }
  }

  default @Nullable Object readNullable(JsonParser in) {
    return in.currentToken() == JsonToken.VALUE_NULL ? null : read(in);
  }

  private static void expect(boolean fits, String type) {
    if (!fits) {
      throw new InvalidValue("the stored value is no " + type + ": a field must keep its type");
    }
  }

  private static StringBuilder quote(String text, StringBuilder out) {
    checkIsUnicode(text);
    out.append('"');
    int start = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c == '"' || c == '\\') {
        out.append(text, start, i).append('\\');
        out.append(c < ' ' ? "u" + HexFormat.of().toHexDigits(c) : c);
        start = i + 1;
      }
    }
    return out.append(start == 0 ? text : text.substring(start)).append('"');
  }

  /** A value as a string. */
  record Text(Class<?> type, Function<Object, String> printer, Function<String, ?> parser)
      implements JsonForm {
    @Override
    public void write(Object value, StringBuilder out, int depth) {
      quote(printer.apply(type.cast(value)), out);
    }

    @Override
    public Object read(JsonParser in) {
      expect(in.currentToken() == JsonToken.VALUE_STRING, type.getSimpleName());
      return parser.apply(in.getString());
    }
  }

  /** A number or a boolean, as its {@code toString} spells it. */
  record Literal(Class<?> type, Function<String, ?> parser) implements JsonForm {
    @Override
    public void write(Object value, StringBuilder out, int depth) {
      out.append(type.cast(value));
    }

    @Override
    public Object read(JsonParser in) {
      JsonToken token = in.currentToken();
      expect(type == Boolean.class ? token.isBoolean() : token.isNumeric(), type.getSimpleName());
      return parser.apply(in.getString());
    }
  }

  /** An optional that is present. Only a component can be one, so an empty one is never written. */
  record Present(JsonForm content) implements JsonForm {
    @Override
    public void write(Object value, StringBuilder out, int depth) {
      content.write(((Optional<?>) value).orElseThrow(), out, depth);
    }

    @Override
    public Object read(JsonParser in) {
      return Optional.of(content.read(in));
    }
  }

  /** An entry of a map, as an array of its key and its value. So a key may have any type. */
  record Pair(JsonForm keys, JsonForm values) implements JsonForm {
    @Override
    public void write(Object value, StringBuilder out, int depth) {
      Map.Entry<?, ?> entry = (Map.Entry<?, ?>) value;
      keys.writeNullable(entry.getKey(), out.append('['), depth);
      values.writeNullable(entry.getValue(), out.append(','), depth);
      out.append(']');
    }

    @Override
    public Object read(JsonParser in) {
      expect(in.isExpectedStartArrayToken() && in.nextToken() != JsonToken.END_ARRAY, "Map");
      Object key = keys.readNullable(in);
      expect(in.nextToken() != JsonToken.END_ARRAY, "Map");
      Object value = values.readNullable(in);
      expect(in.nextToken() == JsonToken.END_ARRAY, "Map");
      return new SimpleImmutableEntry<>(key, value);
    }
  }

  /**
   * A collection or a map, as an array.
   *
   * @param order sorts the elements or the keys, before their JSON does; null to keep their order
   * @param creator returns an unmodifiable container with the given elements or entries
   */
  record Container(
      Class<?> type,
      JsonForm elements,
      @Nullable Comparator<@Nullable Object> order,
      Function<List<@Nullable Object>, Object> creator)
      implements JsonForm {
    private record Item(@Nullable Object key, String json) {}

    @Override
    public void write(Object value, StringBuilder out, int depth) {
      checkKeepsOrder(type.cast(value));
      int start = out.append('[').length();
      if (order == null) {
        for (Object element : elementsOf(value)) {
          elements.writeNullable(element, out.length() == start ? out : out.append(','), depth);
        }
      } else {
        out.append(sorted(elementsOf(value), order, depth));
      }
      out.append(']');
    }

    private String sorted(Collection<?> all, Comparator<@Nullable Object> keys, int depth) {
      List<Item> items = new ArrayList<>();
      for (Object element : all) {
        Object key = element instanceof Map.Entry<?, ?> entry ? entry.getKey() : element;
        items.add(new Item(key, elements.text(element, depth)));
      }
      items.sort(Comparator.comparing(Item::key, keys).thenComparing(Item::json));
      return items.stream().map(Item::json).collect(Collectors.joining(","));
    }

    private void checkKeepsOrder(Object value) {
      Object comparator =
          SortedSet.class.isAssignableFrom(type)
              ? ((SortedSet<?>) value).comparator()
              : SortedMap.class.isAssignableFrom(type)
                  ? ((SortedMap<?, ?>) value).comparator()
                  : null;
      if (comparator != null && comparator != Comparator.naturalOrder()) {
        throw new InvalidValue("its comparator cannot be stored: declare a Sequenced type");
      }
    }

    private static Collection<?> elementsOf(Object container) {
      return container instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) container;
    }

    @Override
    public Object read(JsonParser in) {
      expect(in.isExpectedStartArrayToken(), type.getSimpleName());
      List<@Nullable Object> read = new ArrayList<>();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        read.add(elements.readNullable(in));
      }
      Object container = creator.apply(read);
      if (elementsOf(container).size() != read.size()) { // for example after a field was removed
        throw new InvalidValue("a " + type.getSimpleName() + " would lose equal elements");
      }
      return container;
    }
  }

  /** A subtype of a sealed interface, as an object whose only field has the name of the subtype. */
  record Choice(Class<?> type, Map<Class<?>, JsonForm> forms, Map<String, JsonForm> byName)
      implements JsonForm {
    @Override
    public void write(Object value, StringBuilder out, int depth) {
      Class<?> own = value instanceof Enum<?> e ? e.getDeclaringClass() : value.getClass();
      quote(own.getSimpleName(), out.append('{')).append(':');
      InvalidValue.checkNotNull(forms.get(own)).write(value, out, depth);
      out.append('}');
    }

    @Override
    public Object read(JsonParser in) {
      String name = in.isExpectedStartObjectToken() ? in.nextName() : null;
      expect(name != null, type.getSimpleName());
      JsonForm form = byName.get(name);
      if (form == null) {
        throw new InvalidValue(type.getSimpleName() + " has no subtype " + name);
      }
      in.nextToken();
      Object value = form.read(in);
      expect(in.nextToken() == JsonToken.END_OBJECT, type.getSimpleName());
      return value;
    }
  }

  /** A component of a record, and the value that it has if it is not stored. */
  record Field(Component component, JsonForm form, @Nullable Object absent, String label) {
    Field(Component component, JsonForm form, @Nullable Object absent) {
      this(component, form, absent, quote(component.name(), new StringBuilder()) + ":");
    }
  }

  /**
   * A record, as an object.
   *
   * @param fields sorted by their stored names; filled later, because a type may contain itself
   * @param ignored the names of removed fields
   */
  record Fields(Class<?> type, StoredRecord record, Map<String, Field> fields, Set<String> ignored)
      implements JsonForm {
    /** Without a limit, the size of a node's stack would decide about a command. */
    private static final int MAX_DEPTH = 200;

    @Override
    public void write(Object value, StringBuilder out, int depth) {
      if (depth == MAX_DEPTH) {
        throw new InvalidValue("the row has more than " + MAX_DEPTH + " levels of records");
      }
      int start = out.append('{').length();
      for (Field field : fields.values()) {
        Object part = field.component.of(value);
        if (part != null && !(field.absent != null && field.absent.equals(part))) {
          (out.length() == start ? out : out.append(',')).append(field.label);
          try {
            field.form.write(part, out, depth + 1);
          } catch (RuntimeException e) {
            throw InvalidValue.in(field.component.place(), e);
          }
        }
      }
      out.append('}');
    }

    @Override
    public Object read(JsonParser in) {
      expect(in.isExpectedStartObjectToken(), type.getSimpleName());
      @Nullable Object[] values = new Object[fields.size()];
      for (Field field : fields.values()) {
        values[field.component.position()] = field.absent;
      }
      for (String name = in.nextName(); name != null; name = in.nextName()) {
        Field field = fields.get(name);
        in.nextToken();
        if (field != null) {
          try {
            values[field.component.position()] = field.form.read(in);
          } catch (RuntimeException e) {
            throw InvalidValue.in(field.component.place(), e);
          }
        } else if (ignored.contains(name)) {
          in.skipChildren();
        } else {
          throw new InvalidValue(
              ("it has a value in the field \"%1$s\", which %2$s lacks. After a rename, keep the"
                      + " stored name with @JsonProperty(\"%1$s\"). If a later release has added the"
                      + " field, run that release. To ignore the values, add"
                      + " @JsonIgnoreProperties(\"%1$s\")")
                  .formatted(name, type.getSimpleName()));
        }
      }
      return record.create(values);
    }
  }
}
