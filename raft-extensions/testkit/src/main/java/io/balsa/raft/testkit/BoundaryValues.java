package io.balsa.raft.testkit;

import java.math.BigDecimal;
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
import java.util.Currency;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** The values of the JDK's types that a state machine most likely does not expect. */
final class BoundaryValues {
  private static final List<Object> VALUES =
      Stream.<List<?>>of(
              List.of(
                  "",
                  " ",
                  "\0\n\uD83D\uDE00",
                  false,
                  true,
                  Character.MIN_VALUE,
                  Character.MAX_VALUE),
              List.of((byte) 0, (byte) -1, Byte.MIN_VALUE, Byte.MAX_VALUE),
              List.of((short) 0, (short) -1, Short.MIN_VALUE, Short.MAX_VALUE),
              List.of(0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE),
              List.of(0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE),
              List.of(0f, -1f, Float.MIN_VALUE, -Float.MAX_VALUE, Float.MAX_VALUE),
              List.of(Float.NaN, Float.NEGATIVE_INFINITY, Float.POSITIVE_INFINITY),
              List.of(0d, -1d, Double.MIN_VALUE, -Double.MAX_VALUE, Double.MAX_VALUE),
              List.of(Double.NaN, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY),
              parse(text -> new BigDecimal(text).toBigInteger(), "0 -1 -1e400 1e400"),
              parse(BigDecimal::new, "0 -1 1e-400 -1e400 1e400 1e-999999999 1e999999999"),
              List.of(new UUID(0, 0), new UUID(-1, -1), Currency.getInstance("XXX")),
              List.of(URI.create(""), URI.create("a:b"), URI.create("a://b/" + "c".repeat(70_000))),
              List.of(Duration.ZERO, Duration.ofNanos(1), Duration.ofSeconds(-1)),
              List.of(Duration.ofSeconds(Long.MIN_VALUE), Duration.ofSeconds(Long.MAX_VALUE)),
              parse(Period::parse, "P0D P-1D P-2147483648Y P2147483647Y P2147483647D"),
              List.of(Instant.EPOCH, Instant.MIN, Instant.MAX, LocalDate.MIN, LocalDate.MAX),
              List.of(LocalTime.MIN, LocalTime.MAX, LocalDateTime.MIN, LocalDateTime.MAX),
              List.of(OffsetTime.MIN, OffsetTime.MAX, OffsetDateTime.MIN, OffsetDateTime.MAX),
              List.of(OffsetDateTime.MIN.toZonedDateTime(), OffsetDateTime.MAX.toZonedDateTime()),
              List.of(Year.of(0), Year.of(Year.MIN_VALUE), Year.of(Year.MAX_VALUE)),
              List.of(YearMonth.from(LocalDate.MIN), YearMonth.from(LocalDate.MAX)),
              parse(MonthDay::parse, "--01-01 --02-29 --12-31"),
              List.of(ZoneOffset.MIN, ZoneOffset.MAX, Optional.empty()),
              List.of(OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty()))
          .<Object>flatMap(List::stream)
          .flatMap(BoundaryValues::withOptional)
          .toList();

  private BoundaryValues() {}

  /** Returns the values of a type, without null; none for an unknown type. */
  static List<?> of(Class<?> type) {
    if (type.isEnum()) {
      return List.of(type.getEnumConstants());
    }
    Class<?> wanted = ZoneId.class.isAssignableFrom(type) ? ZoneOffset.class : type;
    return VALUES.stream().filter(value -> value.getClass() == wanted).toList();
  }

  private static List<?> parse(Function<String, ?> parser, String words) {
    return Stream.of(words.split(" ")).map(parser).toList();
  }

  private static Stream<Object> withOptional(Object value) {
    if (value instanceof Integer number) {
      return Stream.of(value, OptionalInt.of(number));
    } else if (value instanceof Long number) {
      return Stream.of(value, OptionalLong.of(number));
    }
    return value instanceof Double d ? Stream.of(value, OptionalDouble.of(d)) : Stream.of(value);
  }
}
