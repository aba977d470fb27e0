package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The values whose bytes are in the directory {@code jackson2} of the test resources. Commit
 * e27cdf3e0 wrote those files with Jackson 2.23.1, so neither the files nor these values can
 * change.
 */
final class Jackson2Samples {
  sealed interface Sample {}

  record Image(Sample sample) {}

  /** A value as a field and as a key. The annotations permit a type variable as the key. */
  record Uses<T>(
      T field,
      @com.fasterxml.jackson.databind.annotation.JsonDeserialize
          @tools.jackson.databind.annotation.JsonDeserialize
          Map<T, Integer> keys) {}

  record Texts(List<Uses<String>> strings, Uses<Character> letter, Uses<URI> uri, Uses<UUID> id)
      implements Sample {}

  record Numbers(
      long count,
      byte small,
      boolean isOn,
      List<Uses<Float>> floats,
      List<Uses<Double>> doubles,
      Uses<BigInteger> integer,
      List<Uses<BigDecimal>> decimals,
      Uses<Currency> currency)
      implements Sample {}

  record Times(
      Uses<DayOfWeek> day,
      Uses<Duration> duration,
      Uses<Instant> instant,
      Uses<LocalDate> date,
      Uses<LocalDateTime> dateTime,
      Uses<LocalTime> time,
      Uses<Month> month,
      Uses<MonthDay> monthDay,
      Uses<OffsetDateTime> offsetDateTime,
      Uses<OffsetTime> offsetTime,
      Uses<Period> period,
      Uses<Year> year,
      Uses<YearMonth> yearMonth,
      Uses<ZoneOffset> offset,
      Uses<ZoneId> zone,
      Uses<ZonedDateTime> zoned)
      implements Sample {
    static Times at(ZonedDateTime time) {
      return new Times(
          uses(time.getDayOfWeek()),
          uses(Duration.between(time.toInstant(), Instant.EPOCH)),
          uses(time.toInstant()),
          uses(time.toLocalDate()),
          uses(time.toLocalDateTime()),
          uses(time.toLocalTime()),
          uses(time.getMonth()),
          uses(MonthDay.from(time)),
          uses(time.toOffsetDateTime()),
          uses(time.toOffsetDateTime().toOffsetTime()),
          uses(Period.between(LocalDate.EPOCH, time.toLocalDate())),
          uses(Year.from(time)),
          uses(YearMonth.from(time)),
          uses(time.getOffset()),
          uses(time.getZone()),
          uses(time));
    }
  }

  record Containers(
      byte[] data,
      int[][] grid,
      List<Optional<String>> notes,
      OptionalInt size,
      OptionalLong limit,
      OptionalDouble mean,
      Set<DayOfWeek> days,
      SortedSet<String> names,
      Map<Long, Set<Integer>> groups,
      String missing)
      implements Sample {}

  record Ordered(
      LinkedHashSet<String> linkedSet,
      SequencedSet<String> sequencedSet,
      LinkedHashMap<String, Integer> linkedMap,
      SequencedMap<String, Integer> sequencedMap)
      implements Sample {}

  record Batch(Sample first, List<Sample> rest) implements Sample {}

  enum Switch implements Sample {
    ON,
    @JsonProperty("off")
    OFF {}
  }

  record Clear() implements Sample {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  record Point(int x, int y) {}

  record Code(@JsonValue String text) {}

  record Annotated(
      @JsonProperty("title") String name,
      @JsonUnwrapped Point point,
      Shape shape,
      Code code,
      @JsonFormat(pattern = "dd.MM.yyyy") LocalDate due,
      @JsonFormat(shape = JsonFormat.Shape.ARRAY) Route route)
      implements Sample {}

  /**
   * Was recorded without {@code @JsonPropertyOrder}. In an array, Jackson 2 wrote the fields of a
   * class as they are declared, and Jackson 3 would read them by name. The annotation is the
   * upgrade step.
   */
  @JsonPropertyOrder({"source", "destination"})
  static final class Route {
    @JsonProperty String source;
    @JsonProperty String destination;
  }

  static final class Fields implements Sample {
    @JsonProperty int zone;
    @JsonProperty String area;
    @JsonAnyGetter @JsonAnySetter Map<String, Integer> more = new TreeMap<>();
  }

  static final class Created implements Sample {
    @JsonProperty final int side;
    @JsonProperty String color;

    @JsonCreator
    Created(@JsonProperty("side") int side) {
      this.side = side;
    }

    public int getArea() {
      return side * side;
    }
  }

  private Jackson2Samples() {}

  /** Returns the values in the order of the lines of each file. */
  static List<Sample> values() {
    Route route = new Route();
    route.source = "Oslo";
    route.destination = "Bergen";
    Fields fields = new Fields();
    fields.zone = 1;
    fields.area = "north";
    fields.more.put("extra", 3);
    Created created = new Created(2);
    created.color = "red";
    return List.of(
        new Texts(
            List.of(uses(""), uses("\0\n\"\\/\u007f"), uses("\u00e4\u20ac\uD83D\uDE00")),
            uses('"'),
            uses(URI.create("//[::1]/%20/../a?b#c")),
            uses(new UUID(1, -1))),
        new Numbers(
            Long.MIN_VALUE,
            Byte.MIN_VALUE,
            true,
            all(-0f, Float.MIN_VALUE, Float.MAX_VALUE, Float.NaN, 123_456_789f, 7.038531e-26f),
            all(-0d, Double.MIN_VALUE, Double.MAX_VALUE, Double.NEGATIVE_INFINITY, 2e23, 0.1),
            uses(BigInteger.TEN.pow(30)),
            all(new BigDecimal("1.10"), new BigDecimal("1e1000"), new BigDecimal("-1e-9")),
            uses(Currency.getInstance("EUR"))),
        Times.at(ZonedDateTime.parse("2030-10-27T02:30:00.000000001+01:00[Europe/Berlin]")),
        Times.at(ZonedDateTime.parse("+10000-01-01T00:00Z")),
        Times.at(ZonedDateTime.parse("-0001-02-28T12:00:30-03:30")),
        new Containers(
            new byte[] {-1, 0, 1, 2},
            new int[][] {{1}, null, {}},
            List.of(Optional.of("a"), Optional.empty()),
            OptionalInt.of(1),
            OptionalLong.empty(),
            OptionalDouble.of(0.5),
            EnumSet.of(DayOfWeek.SUNDAY, DayOfWeek.MONDAY),
            new TreeSet<>(List.of("b", "a")),
            Map.of(10L, Set.of(7), 9L, Set.of()),
            null),
        new Batch(new Clear(), List.of(Switch.ON, Switch.OFF, created)),
        Switch.OFF,
        new Clear(),
        new Annotated(
            "tea", new Point(1, 2), new Circle(2), new Code("x"), LocalDate.of(2030, 6, 1), route),
        fields,
        created,
        ordered("reserve", "charge", "ship"));
  }

  static Ordered ordered(String... steps) {
    LinkedHashSet<String> set = new LinkedHashSet<>(List.of(steps));
    LinkedHashMap<String, Integer> map = new LinkedHashMap<>();
    set.forEach(step -> map.put(step, step.length()));
    return new Ordered(set, set, map, map);
  }

  private static <T> Uses<T> uses(T value) {
    return new Uses<>(value, Map.of(value, 1));
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  private static <T> List<Uses<T>> all(T... values) {
    return Arrays.stream(values).map(Jackson2Samples::uses).toList();
  }
}
