package io.balsa.raft.jackson;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.YearMonth;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Parses the keys that Jackson gets wrong. It refuses its own {@code YearMonth} after the year
 * 9999, and rounds a {@code Float} twice. Its limits on numbers differ between its versions.
 */
final class MapKeys {
  private static final DateTimeFormatter YEAR_MONTH =
      DateTimeFormatter.ofPattern("[+]u-MM", Locale.ROOT);

  private MapKeys() {}

  static Map<Class<?>, Function<String, Object>> parsers(Json.Limits limits) {
    return Map.of(
        YearMonth.class, key -> YearMonth.parse(key, YEAR_MONTH),
        Float.class, Float::valueOf,
        BigInteger.class, key -> new BigInteger(limits.checkDigits(key)),
        BigDecimal.class, key -> limits.checkScale(new BigDecimal(limits.checkDigits(key))));
  }
}
