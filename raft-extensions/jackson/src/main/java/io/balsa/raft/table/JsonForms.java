package io.balsa.raft.table;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.balsa.raft.table.StoredRecord.Component;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/** Finds the {@link JsonForm} of a type of rows, and refuses the types that have none. */
final class JsonForms {
  private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

  private static final Map<Class<?>, Function<String, ?>> LITERALS =
      Map.of(
          Boolean.class, Boolean::valueOf,
          Byte.class, Byte::valueOf,
          Short.class, Short::valueOf,
          Integer.class, Integer::valueOf,
          Long.class, Long::valueOf,
          Float.class, Float::valueOf,
          Double.class, Double::valueOf,
          BigInteger.class, BigInteger::new,
          BigDecimal.class, BigDecimal::new);

  /** The default parser refuses the text of a month after the year 9999. */
  private static final DateTimeFormatter YEAR_MONTH =
      DateTimeFormatter.ofPattern("[+]u-MM", Locale.ROOT);

  private static final Map<Class<?>, Function<String, ?>> TEXTS =
      Map.ofEntries(
          text(String.class, text -> text),
          text(Character.class, JsonForms::onlyCharacter),
          text(UUID.class, UUID::fromString),
          text(URI.class, URI::create),
          text(Currency.class, Currency::getInstance),
          text(Duration.class, Duration::parse),
          text(Instant.class, Instant::parse),
          text(LocalDate.class, LocalDate::parse),
          text(LocalDateTime.class, LocalDateTime::parse),
          text(LocalTime.class, LocalTime::parse),
          text(MonthDay.class, MonthDay::parse),
          text(OffsetDateTime.class, OffsetDateTime::parse),
          text(OffsetTime.class, OffsetTime::parse),
          text(Period.class, Period::parse),
          text(Year.class, year -> Year.of(Integer.parseInt(year))),
          text(YearMonth.class, month -> YearMonth.parse(month, YEAR_MONTH)),
          text(ZoneId.class, ZoneId::of),
          text(ZoneOffset.class, ZoneOffset::of));

  private static final Set<Class<?>> ORDERED =
      Set.of(List.class, SequencedSet.class, SequencedMap.class);
  private static final Set<Class<?>> SORTED =
      Set.of(SortedSet.class, NavigableSet.class, SortedMap.class, NavigableMap.class);

  /** A contract test creates thousands of state machines. */
  private static final ClassValue<JsonForm> ROWS =
      new ClassValue<>() {
        @Override
        protected JsonForm computeValue(Class<?> type) {
          return new JsonForms().form(TYPES.constructType(type), "a row");
        }
      };

  private final Map<JavaType, JsonForm> records = new HashMap<>();

  private JsonForms() {}

  /** Throws an {@link IllegalArgumentException} unless the type and its parts are supported. */
  static JsonForm of(Class<?> rows) {
    if (rows.getTypeParameters().length > 0) {
      throw refusal(rows, "a row", "wrap it in a record");
    }
    return ROWS.get(rows);
  }

  private static <T> Map.Entry<Class<?>, Function<String, ?>> text(
      Class<T> type, Function<String, T> parser) {
    return Map.entry(type, parser);
  }

  private static Character onlyCharacter(String text) {
    if (text.length() != 1) {
      throw new InvalidValue("the stored text is no char");
    }
    return text.charAt(0);
  }

  private JsonForm form(JavaType type, String place) {
    Class<?> raw = MethodType.methodType(type.getRawClass()).wrap().returnType();
    Function<String, ?> parser = LITERALS.getOrDefault(raw, TEXTS.get(raw));
    if (parser != null) {
      return LITERALS.containsKey(raw)
          ? new JsonForm.Literal(raw, parser)
          : new JsonForm.Text(raw, Object::toString, parser);
    } else if (raw == byte[].class) {
      return new JsonForm.Text(
          raw,
          bytes -> Base64.getEncoder().encodeToString((byte[]) bytes),
          Base64.getDecoder()::decode);
    } else if (raw.isEnum()) {
      StoredEnum constants = new StoredEnum(raw);
      return new JsonForm.Text(raw, constants::nameOf, constants::valueOf);
    } else if (raw.isRecord()) {
      return records.containsKey(type) ? records.get(type) : fields(type);
    } else if (raw == Set.class
        || raw == Map.class
        || ORDERED.contains(raw)
        || SORTED.contains(raw)) {
      return container(type, place);
    } else if (raw.isInterface() && raw.isSealed()) {
      var choice = new JsonForm.Choice(raw, new HashMap<>(), new HashMap<>());
      addSubtypes(type, choice, place);
      return choice;
    } else if (raw == ZonedDateTime.class) {
      throw refusal(
          raw,
          place,
          "its value depends on the JDK's time zone rules, so use an Instant or an OffsetDateTime, and a ZoneId");
    } else if (raw.isArray() || type.isContainerType()) {
      throw refusal(raw, place, "declare a List, a Set or a Map, which the row makes unmodifiable");
    }
    throw refusal(
        raw,
        place,
        raw == Optional.class
            ? "only a component of a record can be optional"
            : "use a record (in Kotlin, with @JvmRecord), or give the table an encoder");
  }

  private JsonForm fields(JavaType type) {
    Class<?> raw = type.getRawClass();
    JsonIgnoreProperties removed = raw.getAnnotation(JsonIgnoreProperties.class);
    Set<String> ignored = removed == null ? Set.of() : Set.copyOf(List.of(removed.value()));
    var form = new JsonForm.Fields(raw, new StoredRecord(raw), new LinkedHashMap<>(), ignored);
    records.put(type, form);
    for (Component component :
        form.record().components.stream().sorted(Comparator.comparing(Component::name)).toList()) {
      JavaType own =
          TYPES.resolveMemberType(component.field().getGenericType(), type.getBindings());
      form.fields().put(component.name(), field(component, own));
    }
    return form;
  }

  private JsonForm.Field field(Component component, JavaType type) {
    if (type.hasRawClass(Optional.class)) {
      JsonForm content = form(type.containedTypeOrUnknown(0), component.place());
      return new JsonForm.Field(component, new JsonForm.Present(content), Optional.empty());
    }
    JsonForm form = form(type, component.place());
    Object absent = null;
    if (type.isPrimitive()) {
      absent = Array.get(Array.newInstance(type.getRawClass(), 1), 0);
    } else if (form instanceof JsonForm.Container container) {
      absent = container.creator().apply(new ArrayList<>());
    }
    return new JsonForm.Field(component, form, absent);
  }

  private void addSubtypes(JavaType sealed, JsonForm.Choice choice, String place) {
    for (Class<?> subtype : sealed.getRawClass().getPermittedSubclasses()) {
      JavaType type = TYPES.constructSpecializedType(sealed, subtype);
      if (subtype.isInterface() && subtype.isSealed()) {
        addSubtypes(type, choice, place);
      } else if (!choice.forms().containsKey(subtype)) {
        JsonForm form = form(type, place);
        choice.forms().put(subtype, form);
        if (choice.byName().put(subtype.getSimpleName(), form) != null) {
          throw refusal(subtype, place, "another subtype has the same simple name, so rename one");
        }
      }
    }
  }

  private JsonForm container(JavaType type, String place) {
    Class<?> raw = type.getRawClass();
    JavaType first = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
    JsonForm elements = form(first, place);
    if (SORTED.contains(raw) && !first.isTypeOrSubTypeOf(Comparable.class)) {
      throw refusal(raw, place, "no comparator is stored, so use Comparable elements, or a List");
    }
    return new JsonForm.Container(
        raw,
        type.isMapLikeType()
            ? new JsonForm.Pair(elements, form(type.getContentType(), place))
            : elements,
        ORDERED.contains(raw) ? null : order(first.getRawClass()),
        creator(type));
  }

  /** The natural order of other types, such as an enum, could change in a later release. */
  @SuppressWarnings("unchecked") // texts and numbers are comparable
  private static Comparator<@Nullable Object> order(Class<?> elements) {
    return elements == String.class || LITERALS.containsKey(elements)
        ? Comparator.nullsFirst((first, second) -> ((Comparable<Object>) first).compareTo(second))
        : (_, _) -> 0;
  }

  private static Function<List<@Nullable Object>, Object> creator(JavaType type) {
    boolean isSorted = SORTED.contains(type.getRawClass());
    if (type.hasRawClass(List.class)) {
      return Collections::unmodifiableList;
    } else if (type.isMapLikeType()) {
      return isSorted
          ? entries -> Collections.unmodifiableNavigableMap(fill(new TreeMap<>(), entries))
          : entries -> Collections.unmodifiableSequencedMap(fill(new LinkedHashMap<>(), entries));
    }
    return isSorted
        ? elements -> Collections.unmodifiableNavigableSet(new TreeSet<>(elements))
        : elements -> Collections.unmodifiableSequencedSet(new LinkedHashSet<>(elements));
  }

  private static <M extends Map<Object, Object>> M fill(M map, List<@Nullable Object> entries) {
    for (Object element : entries) {
      Map.Entry<?, ?> entry = (Map.Entry<?, ?>) InvalidValue.checkNotNull(element);
      map.put(entry.getKey(), entry.getValue());
    }
    return map;
  }

  private static IllegalArgumentException refusal(Class<?> type, String place, String remedy) {
    return new IllegalArgumentException(
        "a table cannot store %s as %s: %s".formatted(type.getTypeName(), place, remedy));
  }
}
