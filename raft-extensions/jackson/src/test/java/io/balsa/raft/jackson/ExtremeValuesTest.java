package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandRejectedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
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
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that a command can bring into the state must come back from a snapshot. */
@Tag("slow")
class ExtremeValuesTest {
  record Uses<T>(T field, Map<T, Integer> keys) {}

  record Values(
      Uses<String> string,
      Uses<Boolean> flag,
      Uses<Character> character,
      Uses<Byte> int8,
      Uses<Short> int16,
      Uses<Integer> int32,
      Uses<Long> int64,
      Uses<Float> float32,
      Uses<Double> float64,
      Uses<BigInteger> bigInteger,
      Uses<BigDecimal> bigDecimal,
      Uses<UUID> uuid,
      Uses<URI> uri,
      Uses<Currency> currency,
      Uses<DayOfWeek> dayOfWeek,
      Uses<Duration> duration,
      Uses<Instant> instant,
      Uses<LocalDate> localDate,
      Uses<LocalDateTime> localDateTime,
      Uses<LocalTime> localTime,
      Uses<Month> month,
      Uses<MonthDay> monthDay,
      Uses<OffsetDateTime> offsetDateTime,
      Uses<OffsetTime> offsetTime,
      Uses<Period> period,
      Uses<Year> year,
      Uses<YearMonth> yearMonth,
      Uses<ZoneOffset> zoneOffset,
      Uses<ZoneId> zoneId,
      Uses<ZonedDateTime> zonedDateTime) {
    /** Sets the components that fit the value. */
    static Values of(Object value) throws ReflectiveOperationException {
      RecordComponent[] components = Values.class.getRecordComponents();
      Object[] arguments = new Object[components.length];
      for (int i = 0; i < components.length; i++) {
        ParameterizedType uses = (ParameterizedType) components[i].getGenericType();
        if (((Class<?>) uses.getActualTypeArguments()[0]).isInstance(value)) {
          arguments[i] = new Uses<>(value, Map.of(value, 1));
        }
      }
      assertThat(arguments).hasAtLeastOneElementOfType(Uses.class);
      return (Values) Values.class.getDeclaredConstructors()[0].newInstance(arguments);
    }
  }

  record Primitives(
      char letter,
      long count,
      float ratio,
      double amount,
      OptionalInt size,
      OptionalLong limit,
      OptionalDouble mean) {}

  static Stream<Object> extremes() {
    BigInteger nines = new BigInteger("9".repeat(1000));
    Stream<List<?>> values =
        Stream.of(
            List.of("", " ", "null", "\0\"\\\uFFFF", "x".repeat(100_000)),
            List.of(true, false, '\0', ' ', '"', '1', Character.MAX_VALUE),
            List.of(Byte.MIN_VALUE, Byte.MAX_VALUE, Short.MIN_VALUE, Short.MAX_VALUE),
            List.of(Integer.MIN_VALUE, Integer.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE),
            List.of(-0f, Float.MIN_VALUE, Float.MAX_VALUE, Float.NaN, 1 / 0f, -1 / 0f),
            List.of(7.038531e-26f), // rounds differently by way of a double
            List.of(-0d, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN, 1 / 0d, -1 / 0d),
            List.of(
                BigInteger.ZERO,
                nines,
                nines.negate(),
                new BigDecimal(nines),
                new BigDecimal(nines.negate(), 500)),
            Stream.of("0.00", "0e1000", "1e1000", "-1e-1000", "1.10").map(BigDecimal::new).toList(),
            List.of(new UUID(0, 0), new UUID(-1, -1), Currency.getInstance("XXX")),
            Stream.of("", "#", "null", "a:b", "//[::1]/%20/../\u00e4").map(URI::create).toList(),
            List.of(DayOfWeek.MONDAY, DayOfWeek.SUNDAY, Month.JANUARY, Month.DECEMBER),
            List.of(Duration.ZERO, Duration.ofNanos(-1), Duration.ofMillis(-60_500)),
            List.of(
                Duration.ofSeconds(Long.MIN_VALUE),
                Duration.ofSeconds(Long.MAX_VALUE, 999_999_999)),
            List.of(
                Period.ZERO, Period.of(Integer.MIN_VALUE, Integer.MAX_VALUE, Integer.MIN_VALUE)),
            List.of(Instant.MIN, Instant.MAX, OffsetDateTime.MIN, OffsetDateTime.MAX),
            List.of(LocalDate.MIN, LocalDate.MAX, LocalDateTime.MIN, LocalDateTime.MAX),
            List.of(
                LocalTime.MIN, LocalTime.MAX, OffsetTime.MIN, OffsetTime.MAX, MonthDay.of(2, 29)),
            List.of(ZoneOffset.MIN, ZoneOffset.MAX, ZoneOffset.UTC, ZoneOffset.ofTotalSeconds(-1)),
            List.of(OffsetDateTime.MIN.toZonedDateTime(), OffsetDateTime.MAX.toZonedDateTime()),
            List.of(ZonedDateTime.parse("2030-10-27T02:30+01:00[Europe/Berlin]"))); // occurs twice
    return Stream.<Object>concat(values.flatMap(List::stream), times().stream()).distinct();
  }

  private static List<Object> times() {
    List<Object> times = new ArrayList<>();
    for (int year : new int[] {Year.MIN_VALUE, -10_000, -1, 0, 1, 9999, 10_000, Year.MAX_VALUE}) {
      LocalDateTime local = LocalDateTime.of(year, 6, 1, 0, 0);
      times.addAll(List.of(Year.of(year), YearMonth.from(local), local.toLocalDate(), local));
      for (String zone : List.of("Z", "UTC", "GMT0", "UT+01:02:03", "Europe/Berlin")) {
        ZonedDateTime time = local.atZone(ZoneId.of(zone));
        times.addAll(List.of(time, time.getZone(), time.toOffsetDateTime(), time.toInstant()));
      }
    }
    return times;
  }

  @ParameterizedTest
  @MethodSource("extremes")
  void arrivesAndIsRestoredAsFieldAndKey(Object value) throws Exception {
    Values values = Values.of(value);
    assertRestored(values);
    Values copy =
        Json.read(new Json.Text(Json.write(values).getBytes(UTF_8), 0), Values.class, false);
    assertThat(copy).isEqualTo(values);
    ChangedValues.check(values, copy);
  }

  @ParameterizedTest
  @ValueSource(doubles = {-0d, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN, 1 / 0d, -1 / 0d})
  void restoresPrimitives(double value) throws IOException {
    assertRestored(
        new Primitives(
            (char) value,
            (long) value,
            (float) value,
            value,
            OptionalInt.of((int) value),
            OptionalLong.of((long) value),
            OptionalDouble.of(value)));
  }

  static Stream<Object> computed() {
    BigInteger large = BigInteger.TEN.pow(5000);
    return Stream.of(
        large,
        new BigDecimal(large, 2),
        new BigDecimal("1e-999999999"),
        new BigDecimal("1e999999999"),
        Character.MIN_SURROGATE);
  }

  @ParameterizedTest
  @MethodSource("computed")
  void restoresValuesBeyondTheLimitsOfRequests(Object value) throws Exception {
    assertRestored(Values.of(value));
  }

  static Stream<String> hugeNumbers() {
    return Stream.of(
        "1e1001", "1e-1001", "1e-999999999", "0e-99999999", "1e99999", "9".repeat(1001));
  }

  @ParameterizedTest
  @MethodSource("hugeNumbers")
  void rejectsHugeNumbers(String number) {
    record Sum(
        BigDecimal decimal,
        BigInteger integer,
        Map<BigDecimal, Integer> decimals,
        Map<BigInteger, Integer> integers) {}
    var codec = JsonCodec.of(Sum.class, Boolean.class);
    for (String type : List.of("decimal", "integer")) {
      for (String form : List.of("{'%s':%s}", "{'%s':'%s'}", "{'%ss':{'%s':1}}")) {
        String command = "Sum " + form.replace('\'', '"').formatted(type, number);
        assertThatThrownBy(() -> codec.execute(command.getBytes(UTF_8), sum -> true), command)
            .isInstanceOf(CommandRejectedException.class);
      }
    }
  }

  private static void assertRestored(Record state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Json.writeSnapshot(state, out);
    Record restored =
        Json.readSnapshot(new ByteArrayInputStream(out.toByteArray()), state.getClass());
    assertThat(restored).isEqualTo(state);
  }
}
