package io.balsa.raft.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.Arrays;
import java.util.Currency;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Each release must read the recorded snapshot, and write the same bytes and digest for its state.
 * A new type of key or row gets a sample and a file of its own.
 */
class ReleasedTablesTest {
  private static final Path RECORDED = Path.of("src/test/resources/releases/tables-1.snapshot");
  private static final long DIGEST = -6401680415846014286L;

  enum Color {
    RED,
    @JsonProperty("GREY")
    GRAY
  }

  record Name(String first, @JsonProperty("last") String family) {}

  record Key(Name name, int small, long large, UUID id, Instant at, Duration after, Color color) {}

  sealed interface Row {}

  enum Marker implements Row {
    DELETED {}
  }

  record Pair<T>(T first, T second) {}

  record Numbers(
      Pair<Boolean> flags,
      byte tiny,
      short small,
      Pair<Integer> ints,
      long large,
      List<Float> floats,
      List<Double> doubles,
      BigInteger huge,
      List<BigDecimal> decimals,
      int zero)
      implements Row {}

  record Texts(String text, char letter, UUID id, URI link, Currency currency, Color color)
      implements Row {}

  record Times(
      List<Duration> durations,
      List<Instant> instants,
      LocalDate date,
      LocalDateTime dateTime,
      LocalTime time,
      MonthDay day,
      OffsetDateTime offsetDateTime,
      OffsetTime offsetTime,
      Period period,
      Year year,
      YearMonth month,
      ZoneId zone,
      ZoneOffset offset)
      implements Row {}

  record Containers(
      List<String> list,
      Set<String> texts,
      Set<Long> numbers,
      Set<Color> colors,
      SequencedSet<Integer> sequenced,
      Map<Name, List<Row>> map,
      SortedMap<Integer, String> sorted,
      Optional<String> present,
      Optional<String> absent,
      List<String> empty)
      implements Row {}

  private static final UUID ID = UUID.fromString("f81d4fae-7dec-11d0-a765-00a0c91e6bf6");
  private static final ZonedDateTime NOON =
      ZonedDateTime.of(2020, 2, 29, 12, 0, 0, 0, ZoneId.of("Europe/Berlin"));
  private static final List<Row> ROWS =
      List.of(
          Marker.DELETED,
          new Numbers(
              new Pair<>(true, false),
              (byte) -1,
              Short.MAX_VALUE,
              new Pair<>(0, null),
              Long.MIN_VALUE,
              List.of(0.1f, Float.MAX_VALUE, Float.NaN),
              List.of(-0.0, 2e23, Double.MIN_VALUE, Double.NEGATIVE_INFINITY, 1 / 0.0),
              BigInteger.TEN.pow(30),
              List.of(new BigDecimal("1.50"), new BigDecimal("1e9"), new BigDecimal("1e-9")),
              0),
          new Texts(
              "\0\n\u001f\"\\/\u007fé\u2028😀",
              '"',
              ID,
              URI.create("https://example.com/a?b#c"),
              Currency.getInstance("EUR"),
              Color.GRAY),
          new Times(
              List.of(Duration.ZERO, Duration.ofMillis(-1500), Duration.ofDays(400)),
              List.of(Instant.MIN, Instant.EPOCH, Instant.ofEpochMilli(1), Instant.MAX),
              NOON.toLocalDate(),
              NOON.toLocalDateTime(),
              LocalTime.MAX,
              MonthDay.from(NOON),
              NOON.toOffsetDateTime(),
              NOON.toOffsetDateTime().toOffsetTime(),
              Period.of(1, -2, 3),
              Year.of(-5),
              YearMonth.of(10_000, 2),
              NOON.getZone(),
              NOON.getOffset()),
          new Containers(
              Arrays.asList("b", null, "a"),
              Set.of("a b", "a", "\uffff", "😀"),
              Set.of(10L, 9L, -1L),
              Set.of(Color.RED, Color.GRAY),
              new LinkedHashSet<>(List.of(2, 1)),
              Map.of(new Name("b", ""), List.of(), new Name("a", null), List.of(Marker.DELETED)),
              new TreeMap<>(Map.of(10, "x", 9, "y")),
              Optional.of(""),
              Optional.empty(),
              List.of()));
  private static final Key KEY =
      new Key(new Name("a\0", "é"), -1, 1, ID, Instant.MIN, Duration.ofNanos(-1), Color.GRAY);

  static class Sample extends Scripted {
    final Table<Integer, Row> rows = table("rows", Integer.class, Row.class);
    final Table<Key, byte[]> records = table("records", Key.class, byte[].class);
    final Table<byte[], String> own =
        table("own", byte[].class, row -> row.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
    final Table<String, String> texts = table("täxts", String.class, String.class);
    final Cell<Long> cell = cell("cell", Long.class);
    final Cell<Long> empty = cell("empty", Long.class);

    void fill() {
      ROWS.forEach(row -> rows.put(rows.size(), row));
      records.put(KEY, new byte[] {-1, -2});
      own.put(new byte[] {0, -1}, "raw");
      texts.put("", "");
      texts.put("😀", "\t");
      cell.set(0L);
    }
  }

  @Test
  void equalStateHasTheRecordedBytesAndDigest() throws IOException {
    Sample sample = new Sample();
    sample.command(sample::fill);

    assertThat(sample.image()).isEqualTo(Files.readAllBytes(RECORDED));
    assertThat(sample.digest()).isEqualTo(DIGEST);
  }

  @Test
  void recordedSnapshotOpensWhole() throws IOException {
    Sample sample = new Sample();
    sample.restore(new ByteArrayInputStream(Files.readAllBytes(RECORDED)));

    assertThat(sample.rows.view().values()).containsExactlyElementsOf(ROWS);
    assertThat(sample.records.view().keySet()).containsExactly(KEY);
    assertThat(sample.records.get(KEY)).containsExactly(-1, -2);
    assertThat(sample.own.get(new byte[] {0, -1})).isEqualTo("raw");
    assertThat(sample.texts.view()).isEqualTo(Map.of("", "", "😀", "\t"));
    assertThat(sample.cell.get()).isZero();
    assertThat(sample.empty.get()).isNull();
    assertThat(sample.digest()).isEqualTo(DIGEST);
  }
}
