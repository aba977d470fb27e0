package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import io.balsa.raft.InvalidInputException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares a request with its decoded copy. Their {@code equals} would not do: many classes lack
 * it, and that of a record compares arrays by identity and includes the ignored components.
 */
@NullMarked
final class ChangedValues {
  /** Jackson may read null as one of these, which loses nothing. */
  private static final List<Object> EMPTY =
      List.of(
          Optional.empty(),
          OptionalInt.empty(),
          OptionalLong.empty(),
          OptionalDouble.empty(),
          List.of(),
          Set.of(),
          Map.of());

  /** With these annotations, a field or a part of its value stays behind on purpose. */
  private static final Set<String> OMITTING =
      Set.of("JsonIgnore", "JsonIgnoreProperties", "JsonIncludeProperties", "JsonBackReference");

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return SupportedTypes.fields(type)
              .filter(f -> !isLeftOut(f, type) && f.trySetAccessible())
              .toList();
        }
      };

  /** The copy of each object so far, because {@code @JsonIdentityInfo} allows cycles. */
  private final Map<Object, Object> copies = new IdentityHashMap<>(2);

  private ChangedValues() {}

  /** Throws an {@link InvalidInputException} that names the first field that differs. */
  static void check(Object sent, Object copy) {
    new ChangedValues().compare(sent, copy, null);
  }

  private void compare(@Nullable Object sent, @Nullable Object copy, @Nullable Field place) {
    if (sent == null || copy == null) {
      require(
          sent == null && (copy == null || EMPTY.contains(copy)),
          place,
          "it is added or dropped, by an annotation or because the field should be transient");
    } else if (sent instanceof String) {
      require(sent.equals(copy), place, "the text has half a surrogate pair, or is converted");
    } else if (sent instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
      checkComparator(sent, copy, place);
      require(map.size() == other.size(), place, "keys are lost");
      map.forEach((key, value) -> {
        require(other.containsKey(key), place, "a key changes, or has half a surrogate pair");
        compare(value, other.get(key), place);
      });
    } else if (sent instanceof Collection<?> items && copy instanceof Collection<?> other) {
      checkComparator(sent, copy, place);
      require(items.size() == other.size(), place, "elements are lost");
      if (!(sent instanceof Set || copy instanceof Set)) {
        Iterator<?> others = other.iterator();
        items.forEach(item -> compare(item, others.next(), place));
      } else if (!copy.equals(sent)) { // sorting pairs the elements that lack equals
        compare(CanonicalOrder.sorted(sent), CanonicalOrder.sorted(copy), place);
      }
    } else if (sent instanceof Optional<?> value && copy instanceof Optional<?> other) {
      compare(value.orElse(null), other.orElse(null), place);
    } else if (sent instanceof Object[] items && copy instanceof Object[] other) {
      compare(Arrays.asList(items), Arrays.asList(other), place);
    } else if (sent instanceof Record || !Objects.deepEquals(sent, copy)) {
      require(sent.getClass() == copy.getClass(), place, "it is read as another class");
      require(!isJdkValue(sent), place, "its JSON is not exact");
      if (sent instanceof Record || copies.put(sent, copy) != copy) {
        for (Field field : FIELDS.get(sent.getClass())) {
          compare(get(field, sent), get(field, copy), field);
        }
      }
    }
  }

  private static void checkComparator(Object sent, Object copy, @Nullable Field place) {
    Object natural = Comparator.naturalOrder();
    Object own = comparator(sent);
    require(
        own == null || own == natural || comparator(copy) != natural,
        place,
        "JSON has no comparator");
  }

  /** Returns null for a container that does not sort. */
  private static @Nullable Object comparator(Object container) {
    Object natural = Comparator.naturalOrder();
    if (container instanceof SortedMap<?, ?> map) {
      return Objects.requireNonNullElse(map.comparator(), natural);
    } else if (container instanceof SortedSet<?> set) {
      return Objects.requireNonNullElse(set.comparator(), natural);
    }
    return container instanceof PriorityQueue<?> queue
        ? Objects.requireNonNullElse(queue.comparator(), natural)
        : null;
  }

  /** Returns whether {@code deepEquals} has the last word, which it has not for a mutex. */
  private static boolean isJdkValue(Object value) {
    Class<?> type = value.getClass();
    return type.isArray()
        || value instanceof Enum
        || (type.getName().startsWith("java.")
            && Stream.of(type.getMethods())
                .anyMatch(
                    m -> m.getName().equals("equals") && m.getDeclaringClass() != Object.class));
  }

  private static boolean isLeftOut(Field field, Class<?> owner) {
    JsonIgnoreProperties ignored = owner.getAnnotation(JsonIgnoreProperties.class);
    JsonIncludeProperties included = owner.getAnnotation(JsonIncludeProperties.class);
    return field.isSynthetic()
        || Modifier.isTransient(field.getModifiers())
        || field.getDeclaringClass().getName().startsWith("java.")
        || field.getType().isAnnotationPresent(JsonIgnoreType.class)
        || (ignored != null && List.of(ignored.value()).contains(field.getName()))
        || (included != null && !List.of(included.value()).contains(field.getName()))
        || SupportedTypes.annotations(field).anyMatch(OMITTING::contains)
        || Stream.of(field.getDeclaringClass().getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(JsonIgnore.class))
            .anyMatch(method ->
                method
                    .getName()
                    .replaceFirst("^(get|set|is)(?=[A-Z])", "")
                    .equalsIgnoreCase(field.getName()));
  }

  private static @Nullable Object get(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void require(boolean isSame, @Nullable Field place, String reason) {
    if (!isSame) {
      String name =
          place == null
              ? "the request"
              : place.getDeclaringClass().getSimpleName() + "." + place.getName();
      throw new InvalidInputException(name + " would arrive changed: " + reason);
    }
  }
}
