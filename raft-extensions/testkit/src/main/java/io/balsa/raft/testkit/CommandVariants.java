package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replaces one value of a command at a time by a boundary value, or equates or swaps two. */
final class CommandVariants {
  /** Around the limit for the name of a timer, and above that of {@code writeUTF}. */
  private static final List<Integer> LENGTHS = List.of(1_000, 1_001, 70_000);

  private static final int MANY = 1_000;
  private static final int VARIED_ELEMENTS = 5;

  /** A field is paired with so many later fields of its type, so that wide records stay cheap. */
  private static final int PAIRED_FIELDS = 4;

  /** The number of places in a recursive record grows exponentially with its depth. */
  private static final int MAX_NESTED_RECORDS = 6;

  /** Creates the whole command, with another value at one place. */
  private interface Builder {
    Object with(@Nullable Object value) throws ReflectiveOperationException;
  }

  /** Creates the whole command, with other fields or elements at one place. */
  private interface PartsBuilder {
    Object with(List<?> parts) throws ReflectiveOperationException;
  }

  private final Map<String, Callable<Object>> variants = new LinkedHashMap<>();
  private final List<Object> kind = new ArrayList<>();
  private int depth;

  CommandVariants(Record command) throws ReflectiveOperationException {
    varyFields("", command, whole -> Objects.requireNonNull(whole));
  }

  /** Returns the variants by place and value. A call throws if a constructor refuses the value. */
  Map<String, Callable<Object>> byName() {
    return variants;
  }

  /** Returns the enum constants and booleans of the command, which often select its effect. */
  List<Object> kind() {
    return kind;
  }

  private void varyFields(String prefix, Record valid, Builder command)
      throws ReflectiveOperationException {
    RecordComponent[] fields = valid.getClass().getRecordComponents();
    Class<?>[] types = Stream.of(fields).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Constructor<?> constructor = valid.getClass().getDeclaredConstructor(types);
    constructor.setAccessible(true);
    List<@Nullable Object> values = new ArrayList<>();
    PartsBuilder whole = all -> command.with(constructor.newInstance(all.toArray()));
    depth++;
    for (int i = 0; i < fields.length; i++) {
      Method accessor = fields[i].getAccessor();
      accessor.setAccessible(true);
      values.add(accessor.invoke(valid));
      String place = prefix + valid.getClass().getSimpleName() + "." + fields[i].getName();
      vary(place, types[i], values.get(i), replacing(values, i, whole));
      varyPairs(place, fields, i, values, whole);
    }
    depth--;
  }

  private void varyPairs(
      String place, RecordComponent[] fields, int i, List<?> values, PartsBuilder whole) {
    int[] others =
        IntStream.range(i + 1, fields.length)
            .filter(other -> fields[other].getGenericType().equals(fields[i].getGenericType()))
            .limit(PAIRED_FIELDS)
            .toArray();
    for (int other : others) {
      String name = fields[other].getName();
      add(place, name, () -> replacing(values, i, whole).with(values.get(other)));
      add(place, name + ", and vice versa", () -> whole.with(swapped(values, i, other)));
    }
  }

  private static List<?> swapped(List<?> values, int i, int j) {
    List<?> copy = new ArrayList<>(values);
    Collections.swap(copy, i, j);
    return copy;
  }

  private void vary(String place, Class<?> declared, @Nullable Object valid, Builder command)
      throws ReflectiveOperationException {
    if (!declared.isPrimitive()) {
      add(place, "null", () -> command.with(null));
    }
    Class<?> type = valid == null ? declared : valid.getClass();
    for (Object value :
        BoundaryValues.of(valid instanceof Enum<?> e ? e.getDeclaringClass() : type)) {
      String text = ContractRule.excerpt(value.toString(), 0);
      add(place, ContractReplica.text(text.getBytes(UTF_8)), () -> command.with(value));
    }
    if (type == String.class) {
      String text = valid instanceof String given && !given.isEmpty() ? given : "x";
      LENGTHS.forEach(n -> add(place, n + " characters", () -> command.with(stretch(text, n))));
    } else if (valid instanceof Enum || valid instanceof Boolean) {
      kind.add(valid);
    } else if (valid instanceof Record nested && depth < MAX_NESTED_RECORDS) {
      varyFields(place + " > ", nested, command);
    } else if (valid instanceof Optional<?> optional && optional.isPresent()) {
      vary(place, Object.class, optional.get(), v -> command.with(Optional.ofNullable(v)));
    } else if (valid instanceof Collection<?> elements) {
      varyElements(place, "[]", elements, all -> command.with(collection(elements, all)));
    } else if (valid instanceof Map<?, ?> map) {
      List<?> keys = new ArrayList<>(map.keySet());
      List<?> values = new ArrayList<>(map.values());
      varyElements(place, "[key]", map.keySet(), all -> command.with(map(map, all, values)));
      varyElements(place, "[value]", values, all -> command.with(map(map, keys, all)));
    } else if (valid != null && type.isArray()) {
      List<?> elements =
          IntStream.range(0, Array.getLength(valid)).mapToObj(i -> Array.get(valid, i)).toList();
      varyElements(place, "[]", elements, all -> command.with(array(type, all)));
    }
  }

  private void varyElements(String place, String suffix, Collection<?> valid, PartsBuilder command)
      throws ReflectiveOperationException {
    List<?> elements = new ArrayList<>(valid);
    add(place, "no elements", () -> command.with(List.of()));
    for (int i = 0; i < Math.min(elements.size(), VARIED_ELEMENTS); i++) {
      Object element = elements.get(i);
      vary(place + suffix, Object.class, element, replacing(elements, i, command));
      if (valid instanceof Set) {
        add(place, MANY + " elements", () -> command.with(numbered(element)));
      } else {
        add(place, "an element twice", () -> command.with(Collections.nCopies(2, element)));
        add(place, MANY + " elements", () -> command.with(Collections.nCopies(MANY, element)));
      }
    }
  }

  private void add(String place, String value, Callable<Object> variant) {
    variants.putIfAbsent(place + " = " + value, variant);
  }

  private static Builder replacing(List<?> valid, int i, PartsBuilder whole) {
    return value -> {
      List<@Nullable Object> changed = new ArrayList<>(valid);
      changed.set(i, value);
      return whole.with(changed);
    };
  }

  /** Repeats the last character, so that the text probably still has a valid format. */
  private static String stretch(String text, int length) {
    return (text + text.substring(text.length() - 1).repeat(length)).substring(0, length);
  }

  /** Returns many different elements, or only the given one if its type cannot be numbered. */
  private static List<?> numbered(@Nullable Object element) {
    List<?> many =
        IntStream.rangeClosed(1, MANY)
            .boxed()
            .<Object>flatMap(i -> Stream.of(i, (long) i, "" + element + i, new UUID(0, i)))
            .filter(value -> value.getClass().isInstance(element))
            .toList();
    return many.isEmpty() ? Collections.singletonList(element) : many;
  }

  private static Object array(Class<?> type, List<?> elements) {
    Object array = Array.newInstance(type.getComponentType(), elements.size());
    IntStream.range(0, elements.size()).forEach(i -> Array.set(array, i, elements.get(i)));
    return array;
  }

  @SuppressWarnings("unchecked")
  private static Object collection(Collection<?> like, List<?> elements) {
    var collection = (Collection<@Nullable Object>) mutable(like);
    collection.clear();
    collection.addAll(elements);
    return collection;
  }

  @SuppressWarnings("unchecked")
  private static Object map(Map<?, ?> like, List<?> keys, List<?> values) {
    var map = (Map<@Nullable Object, @Nullable Object>) mutable(like);
    map.clear();
    IntStream.range(0, keys.size())
        .forEach(i -> map.put(keys.get(i), values.get(i % values.size())));
    return map;
  }

  /** Returns a new collection or map that fits each field that can hold the given one. */
  private static Object mutable(Object like) {
    try {
      return like.getClass().getConstructor().newInstance();
    } catch (ReflectiveOperationException noPublicConstructor) {
      if (like instanceof EnumSet<?> set) {
        return set.clone();
      } else if (like instanceof EnumMap<?, ?> map) {
        return map.clone();
      } else if (like instanceof Map) {
        return like instanceof SortedMap ? new TreeMap<>() : new LinkedHashMap<>();
      } else if (like instanceof Set) {
        return like instanceof SortedSet ? new TreeSet<>() : new LinkedHashSet<>();
      }
      return new ArrayList<>();
    }
  }
}
