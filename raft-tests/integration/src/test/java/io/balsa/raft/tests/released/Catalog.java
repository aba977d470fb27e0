package io.balsa.raft.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.EntryHash;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * An application that stores values of ordinary types with {@link JsonCodec}. Released files
 * contain its commands, results and snapshots, so its existing types must not change.
 */
final class Catalog implements TypedStateMachine<Catalog.Command, Catalog.Value> {
  sealed interface Command {}

  record Put(String key, Value value) implements Command {}

  record Remove(String key) implements Command {}

  record RemoveAt(String key, Duration logTime) implements Command {}

  record Keep(String key) implements Command {}

  sealed interface Value {}

  record Numbers(
      byte tiny, short small, int count, long large, float ratio, double rate, Long absent)
      implements Value {}

  record Price(BigDecimal amount, BigInteger units, Currency currency, boolean isNet)
      implements Value {}

  record Names(@JsonProperty("label") String text, char initial, UUID id, URI link, Size size)
      implements Value {}

  record Dates(LocalDate day, LocalTime time, LocalDateTime both, YearMonth month, Period period)
      implements Value {}

  record Moments(Instant at, Duration span, OffsetDateTime offset, ZonedDateTime zoned, ZoneId zone)
      implements Value {}

  record Containers(
      List<Value> list,
      Set<String> set,
      Map<Size, Integer> byEnum,
      Map<LocalDate, List<Long>> byDay,
      Optional<String> present,
      Optional<String> empty,
      OptionalInt number,
      Blob blob)
      implements Value {}

  record Nothing() implements Value {}

  enum Size {
    SMALL,
    @JsonProperty("xl")
    LARGE
  }

  static final class Blob {
    private final byte[] bytes;

    @JsonCreator
    Blob(byte[] bytes) {
      this.bytes = bytes;
    }

    @JsonValue
    byte[] bytes() {
      return bytes;
    }

    @Override
    public String toString() {
      return Arrays.toString(bytes);
    }
  }

  record Image(SortedMap<String, Value> values) {}

  static final RequestCodec<Command, Value> CODEC = JsonCodec.of(Command.class, Value.class);

  private final boolean hasDigest;
  private SortedMap<String, Value> values = new TreeMap<>();

  Catalog(boolean hasDigest) {
    this.hasDigest = hasDigest;
  }

  /** Returns a value of each type. */
  static List<Value> samples() {
    LocalDateTime time = LocalDateTime.of(2024, 2, 29, 23, 59, 58, 123_456_789);
    ZonedDateTime zoned = time.atZone(ZoneId.of("Europe/Paris"));
    Price price =
        new Price(
            new BigDecimal("19.90"), BigInteger.TWO.pow(70), Currency.getInstance("EUR"), true);
    return List.of(
        new Numbers((byte) -1, (short) 300, Integer.MIN_VALUE, Long.MAX_VALUE, .1f, -2.5e-7, null),
        price,
        new Names(
            "\"Grüße\"\t\\ 😀", 'é', new UUID(1, -1), URI.create("urn:isbn:1?a=%20"), Size.LARGE),
        new Dates(
            time.toLocalDate(), time.toLocalTime(), time, YearMonth.from(time), Period.of(1, 2, 3)),
        new Moments(
            zoned.toInstant(),
            Duration.ofMillis(90_500),
            zoned.toOffsetDateTime(),
            zoned,
            zoned.getZone()),
        new Containers(
            List.of(price, new Nothing()),
            Set.of("b", "c", "a"),
            Map.of(Size.LARGE, 2, Size.SMALL, 1),
            Map.of(time.toLocalDate(), List.of(2L, 1L)),
            Optional.of("x"),
            Optional.empty(),
            OptionalInt.of(7),
            new Blob(new byte[] {0, -1, 2})));
  }

  @Override
  public RequestCodec<Command, Value> codec() {
    return CODEC;
  }

  @Override
  public Value execute(CommandContext context, Command command) {
    if (command instanceof Put put) {
      values.put(put.key, put.value);
      return put.value;
    } else if (command instanceof Remove remove) {
      if (!values.containsKey(remove.key)) {
        throw CommandRejectedException.withCode("NO_SUCH_KEY", "no such key");
      }
      return values.remove(remove.key);
    } else if (command instanceof RemoveAt later) {
      context.timers().schedule(later.key, later.logTime, CODEC.encode(new Remove(later.key)));
    } else {
      context.timers().cancel(((Keep) command).key);
    }
    return null;
  }

  /** Returns the decoded values as text, which shows a value that JSON has changed. */
  @Override
  public byte[] query(byte[] query) {
    return values.toString().getBytes(UTF_8);
  }

  @Override
  public long digest() {
    return hasDigest
        ? values.keySet().stream().mapToLong(key -> new EntryHash().add(key).toLong()).sum()
        : NO_DIGEST;
  }

  @Override
  public SnapshotWriter snapshot() {
    return JsonCodec.snapshot(new Image(new TreeMap<>(values)));
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    values = JsonCodec.restore(snapshot, Image.class).values;
  }
}
