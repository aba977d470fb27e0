package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.UnknownCommandException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JsonCodecTest {
  sealed interface Command {}

  record Reserve(String seat, int price) implements Command {
    Reserve {
      Objects.requireNonNull(seat, "seat");
    }
  }

  record Plan(Set<DayOfWeek> days, Map<String, Integer> prices, Instant start, Duration length)
      implements Command {}

  record Clear() implements Command {}

  record Open(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object any) implements Command {}

  record Batch(Command first, List<Command> rest) implements Command {}

  static final class Ping implements Command {}

  enum Switch implements Command {
    ON,
    OFF {}
  }

  private final RequestCodec<Command, Command> codec = JsonCodec.of(Command.class, Command.class);
  private final List<Command> executed = new ArrayList<>();

  private Command echo(String command) {
    return codec.decodeResult(
        codec.execute(
            command.getBytes(UTF_8),
            decoded -> {
              executed.add(decoded);
              return decoded;
            }));
  }

  private String text(Command command) {
    return new String(codec.encode(command), UTF_8);
  }

  @Test
  void bytesDependOnlyOnTheValue() {
    Map<String, Integer> prices = new LinkedHashMap<>();
    prices.put("tax", 2);
    prices.put("net", 10);
    Plan plan = new Plan(Set.of(DayOfWeek.MONDAY), prices, Instant.EPOCH, Duration.ofHours(1));
    assertThat(text(plan))
        .isEqualTo(
            """
            Plan {"days":["MONDAY"],"prices":{"net":10,"tax":2},\
            "start":"1970-01-01T00:00:00Z","length":"PT1H"}\
            """);
    assertThat(echo(text(plan))).isEqualTo(plan);
    assertThat(echo(text(new Clear()))).isEqualTo(new Clear());
  }

  /** An algorithm that does not find the shortest digits prints 1.9999999999999998E23. */
  @Test
  void writesTheShortestDigits() throws IOException {
    record Usage(
        float bytes,
        double[] totals,
        OptionalDouble mean,
        Map<Float, Double> byFloat,
        Map<Double, Float> byDouble) {}
    float bytes = 123_456_789f;
    double total = 2e23;
    Usage usage =
        new Usage(
            bytes,
            new double[] {total},
            OptionalDouble.of(total),
            Map.of(bytes, total),
            Map.of(total, bytes));
    assertThat(Json.write(usage))
        .isEqualTo(
            """
            {"bytes":1.2345679E8,"totals":[2.0E23],"mean":2.0E23,\
            "byFloat":{"1.2345679E8":2.0E23},"byDouble":{"2.0E23":1.2345679E8}}\
            """);
  }

  /** The fast writer of Jackson 3.3 prints 5.0E-324 and 1.0E-45. */
  @Test
  void digitsDoNotDependOnJackson() throws IOException {
    record Peak(
        double highest, float lowest, Map<Float, Double> byFloat, Map<Double, Float> byDouble) {}
    double tiny = Double.MIN_VALUE;
    float small = Float.MIN_VALUE;
    Peak peak = new Peak(tiny, small, Map.of(small, tiny), Map.of(tiny, small));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    JsonCodec.snapshot(peak).writeTo(snapshot);
    assertThat(Json.write(peak))
        .isEqualTo(snapshot.toString(UTF_8))
        .isEqualTo(
            """
            {"highest":4.9E-324,"lowest":1.4E-45,\
            "byFloat":{"1.4E-45":4.9E-324},"byDouble":{"4.9E-324":1.4E-45}}\
            """);
  }

  @Test
  void decodedSetKeepsTheOrderOfTheLog() {
    echo("Plan {\"days\":[\"SUNDAY\",\"FRIDAY\",\"MONDAY\",\"TUESDAY\"]}");
    Plan plan = (Plan) executed.get(0);
    assertThat(plan.days()).extracting(DayOfWeek::getValue).containsExactly(7, 5, 1, 2);
  }

  @Test
  void readsFieldsOfOtherReleases() {
    assertThat(echo("Reserve {\"seat\":\"A1\",\"user\":\"ann\"}")).isEqualTo(new Reserve("A1", 0));
  }

  @Test
  void neverRejectsTypesOfLaterReleases() {
    for (String command :
        List.of(
            "Cancel {}", "Batch {\"first\":{\"Cancel\":{}}}", "Plan {\"days\":[\"HOLIDAY\"]}")) {
      assertThatThrownBy(() -> echo(command)).isInstanceOf(UnknownCommandException.class);
    }
  }

  @Test
  void rejectsInvalidCommands() {
    for (String command :
        List.of("", "{}", "Reserve {}", "Reserve null", "Clear {} x", "java.io.File \"x\"")) {
      assertThatThrownBy(() -> echo(command), command).isInstanceOf(CommandRejectedException.class);
    }
  }

  @Test
  void createsNoClassThatTheBytesName() {
    assertThatThrownBy(() -> echo("Open {\"any\":[\"java.io.File\",\"x\"]}"));
    assertThat(executed).isEmpty();
  }

  @Test
  void resultMayBeNull() {
    assertThat(codec.decodeResult(codec.execute(codec.encode(new Clear()), clear -> null)))
        .isNull();
  }

  @Test
  void refusesOpenTypes() {
    assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.of(Object.class, Void.class));
    assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.of(String.class, Map.class));
  }

  /** The class that Kotlin compiles a data class to. Jackson would call its property "active". */
  static final class Flag {
    private final boolean isActive;

    public Flag(boolean isActive) {
      this.isActive = isActive;
    }

    public boolean isActive() {
      return isActive;
    }
  }

  record Box<T>(T content) {}

  @Test
  void refusesOrdinaryClassesAtAnyDepth() {
    record Direct(Flag flag) {}
    record Renamed(@JsonProperty("f") Flag flag) {}
    record Deep(Map<String, List<? extends Direct[]>> flags) {}
    record Generic(Box<Flag>[] boxes) {}
    record Untyped(List<?> values) {}
    for (Class<?> type :
        List.of(
            Flag.class, Direct.class, Renamed.class, Deep.class, Generic.class, Untyped.class)) {
      assertThatIllegalArgumentException()
          .as(type.getName())
          .isThrownBy(() -> JsonCodec.of(type, Void.class))
          .withMessageContaining("@JvmRecord");
      assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.of(String.class, type));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.snapshot(new Direct(null)))
        .withMessageContaining("Direct.flag");
  }

  @Test
  @SuppressWarnings("rawtypes")
  void refusesTypesThatCannotBeReadAgain() {
    record RecordKeys(Map<Reserve, String> users) {}
    record Raw(Box box) {}
    for (Class<?> type : List.of(RecordKeys.class, Raw.class, Box.class, int.class, Flag[].class)) {
      assertThatIllegalArgumentException()
          .as(type.getName())
          .isThrownBy(() -> JsonCodec.of(type, Void.class));
    }
  }

  @Test
  void refusalOfAJdkTypeNamesARemedyThatWorks() {
    record Plain(Locale locale) {}
    record Annotated(
        @com.fasterxml.jackson.databind.annotation.JsonDeserialize
            @tools.jackson.databind.annotation.JsonDeserialize
            Locale locale) {}
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.of(String.class, long.class))
        .withMessageContainingAll("Long.class", "Long::class.javaObjectType");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.of(String.class, int.class))
        .withMessageContainingAll("Integer.class", "Int::class.javaObjectType");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.of(Plain.class, Void.class))
        .withMessageContaining("@JsonDeserialize");
    var locales = JsonCodec.of(Annotated.class, Annotated.class);
    Annotated sent = new Annotated(Locale.GERMANY);
    assertThat(locales.decodeResult(locales.execute(locales.encode(sent), same -> same)))
        .isEqualTo(sent);
  }

  private <T> void assertArrives(Class<T> type, T value) {
    UnreadableClasses.check(type);
    RequestCodec<T, T> own = JsonCodec.of(type, type);
    assertThat(own.send(value, sent -> completedFuture(own.execute(sent, same -> same))).join())
        .usingRecursiveComparison()
        .withStrictTypeChecking()
        .isEqualTo(value);
  }

  static final class MappedFlag {
    @JsonProperty final boolean isActive;

    MappedFlag(@JsonProperty("isActive") boolean isActive) {
      this.isActive = isActive;
    }
  }

  @Test
  void componentsArriveUnchanged() {
    record Parts(
        boolean isActive,
        byte[] data,
        Box<Long> box,
        Optional<UUID> id,
        Map<Long, MappedFlag> flags) {}
    assertArrives(
        Parts.class,
        new Parts(
            true,
            new byte[] {-1},
            new Box<>(1L),
            Optional.of(new UUID(1, 2)),
            new LinkedHashMap<>(Map.of(7L, new MappedFlag(true)))));
    assertArrives(MappedFlag.class, new MappedFlag(true));
  }

  @Test
  void valuesArriveUnchanged() {
    ZonedDateTime time = ZonedDateTime.parse("2030-06-01T12:00:00.000000001+02:00[Europe/Berlin]");
    assertArrives(ZonedDateTime.class, time);
    assertArrives(OffsetDateTime.class, time.toOffsetDateTime());
    assertArrives(LocalDateTime.class, time.toLocalDateTime());
    assertArrives(ZoneId.class, time.getZone());
    assertArrives(BigDecimal.class, new BigDecimal("1.10"));
    assertArrives(Double.class, 0.1);
    assertArrives(Year.class, Year.of(2030));
    assertArrives(YearMonth.class, YearMonth.from(time));
    assertArrives(LocalTime.class, LocalTime.NOON);
    assertArrives(Month.class, Month.JUNE);
  }

  @Test
  void componentMayBeASealedInterface() {
    assertThat(text(new Batch(new Clear(), List.of(Switch.ON))))
        .isEqualTo("Batch {\"first\":{\"Clear\":{}},\"rest\":[{\"Switch\":\"ON\"}]}");
    List<Command> all = new ArrayList<>(List.of(new Reserve("A1", 2), new Ping(), Switch.OFF));
    all.forEach(command -> assertArrives(Command.class, command));
    assertArrives(Command.class, new Batch(new Clear(), all));
  }

  /** The order of {@code Set.copyOf} differs between processes, and nodes compare their results. */
  @Test
  void equalSetsHaveEqualBytes() throws IOException {
    record Sets(Set<Integer> numbers, List<Set<Command>> commands, Set<Switch> switches) {}
    List<Integer> numbers = Arrays.asList(10, null, 9);
    List<Command> commands =
        Arrays.asList(Switch.OFF, new Reserve("B", 1), Switch.ON, new Reserve("A", 1));
    for (Set<Switch> switches : List.of(EnumSet.allOf(Switch.class), Set.of(Switch.values()))) {
      Collections.reverse(numbers);
      Collections.reverse(commands);
      Sets sets =
          new Sets(new LinkedHashSet<>(numbers), List.of(new LinkedHashSet<>(commands)), switches);
      assertThat(Json.write(sets))
          .isEqualTo(
              """
              {"numbers":[null,9,10],"commands":[[{"Reserve":{"seat":"A","price":1}},\
              {"Reserve":{"seat":"B","price":1}},{"Switch":"ON"},{"Switch":"OFF"}]],\
              "switches":["ON","OFF"]}\
              """);
    }
  }

  @Test
  void sortsKeysWithoutANaturalOrder() throws IOException {
    record Prices(Map<Currency, Integer> prices) {}
    Map<Currency, Integer> prices = new LinkedHashMap<>();
    prices.put(Currency.getInstance("USD"), 2);
    prices.put(Currency.getInstance("EUR"), 1);
    assertThat(Json.write(new Prices(prices))).isEqualTo("{\"prices\":{\"EUR\":1,\"USD\":2}}");
  }

  @Test
  void writesOnlyTheComponentsOfARecord() throws IOException {
    record Cart(String user, @JsonProperty("goods") List<String> items) {
      public String getUser() {
        return "user " + user;
      }

      public List<String> getAll() {
        return items;
      }

      public boolean isEmpty() {
        return items.isEmpty();
      }
    }
    Cart cart = new Cart("ann", List.of("tea"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Json.writeSnapshot(cart, out);
    assertThat(Json.readSnapshot(new ByteArrayInputStream(out.toByteArray()), Cart.class))
        .isEqualTo(cart);
    assertThat(Json.write(cart)).isEqualTo("{\"user\":\"ann\",\"goods\":[\"tea\"]}");
  }

  @Test
  void componentMayBeAPrimitiveOptional() {
    record Range(OptionalLong from, OptionalLong to) {}
    assertArrives(Range.class, new Range(OptionalLong.of(1), OptionalLong.empty()));
  }

  record Image(Map<String, String> entries) {}

  @Test
  void snapshotKeepsAnyKeyAndTheOrder() throws IOException {
    Map<String, String> entries = new LinkedHashMap<>();
    for (String key :
        List.of(
            "z",
            "k".repeat(100_000),
            "",
            "\uD83D\uDE00",
            "\uD83Dx".repeat(20_000),
            "\\uD83D\\\uD83D",
            "\uDE00",
            "\uD83D")) {
      entries.put(key, key);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Json.writeSnapshot(new Image(entries), out);
    Image image = Json.readSnapshot(new ByteArrayInputStream(out.toByteArray()), Image.class);
    assertThat(image.entries).containsExactlyEntriesOf(entries);
  }

  @Test
  void truncatedSnapshotIsAnIoException() {
    assertThatThrownBy(
            () -> Json.readSnapshot(new ByteArrayInputStream(new byte[] {'{'}), Image.class))
        .isInstanceOf(IOException.class);
  }

  private <T> T restore(Record state, Class<T> type) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    UnreadableClasses.check(state.getClass());
    Json.writeSnapshot(state, out);
    return Json.readSnapshot(new ByteArrayInputStream(out.toByteArray()), type);
  }

  @Test
  void restoreFailsAtAnUnknownFieldWithAValue() {
    record Before(Object limit, String id) {}
    record After(String id, Object limit) {}
    record Renamed(String id, long credit) {}
    record Removed(String id) {}
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Lenient(String id, long credit) {}
    for (Object value : List.of(5000, 0.1, true, "0", List.of(0), Map.of("a", 0))) {
      for (Record state : List.of(new Before(value, "a"), new After("a", value))) {
        for (Class<?> type : List.of(Renamed.class, Removed.class, Lenient.class, Clear.class)) {
          assertThatThrownBy(() -> restore(state, type), "%s as %s", state, type)
              .isInstanceOf(IOException.class)
              .hasMessageContainingAll("@JsonProperty", type.getName());
        }
      }
    }
  }

  @Test
  void restoreIgnoresEmptyFieldsOfALaterRelease() throws IOException {
    record Later(Object first, String seat, int price, Object last) {}
    for (Object empty :
        Arrays.asList(null, 0, 0.0, new BigDecimal("0.00"), false, "", List.of(), Map.of())) {
      assertThat(restore(new Later(empty, "A1", 2, empty), Reserve.class))
          .isEqualTo(new Reserve("A1", 2));
    }
  }

  @Test
  void fieldCanBeRenamedOrDroppedOnPurpose() throws IOException {
    record Renamed(String seat, @JsonProperty("price") int cents) {}
    @JsonIgnoreProperties("price")
    record Dropped(String seat) {}
    Reserve first = new Reserve("A1", 2);
    assertThat(restore(first, Renamed.class)).isEqualTo(new Renamed("A1", 2));
    assertThat(restore(new Renamed("A1", 2), Reserve.class)).isEqualTo(first);
    assertThat(restore(first, Dropped.class)).isEqualTo(new Dropped("A1"));
  }

  static final class Square {
    @JsonProperty final int side;

    Square(@JsonProperty("side") int side) {
      this.side = side;
    }

    public int getArea() {
      return side * side;
    }
  }

  @Test
  void restoreAcceptsComputedFields() throws IOException {
    record Cube(Square face) {
      @JsonProperty
      int volume() {
        return face.getArea() * face.side;
      }
    }
    assertThat(restore(new Cube(new Square(2)), Cube.class).volume()).isEqualTo(8);
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  @Test
  void restoreKnowsTheFieldsThatAnnotationsWrite() throws IOException {
    record Flat(String id, @JsonUnwrapped Reserve reserve) {}
    record Shapes(Shape any, Circle circle, Command sealed) {}
    record Extensible(String id, @JsonAnyGetter @JsonAnySetter Map<String, String> others) {}
    for (Record state :
        List.of(
            new Shapes(new Circle(1), new Circle(2), new Reserve("A1", 2)),
            new Flat("a", new Reserve("A1", 2)),
            new Extensible("a", Map.of("b", "c")))) {
      assertThat(restore(state, state.getClass())).isEqualTo(state);
    }
  }

  sealed interface Status {}

  /** The class that Kotlin compiles an object without {@code data} to. */
  static final class Closed implements Status {
    static final Closed INSTANCE = new Closed();
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  static final class Unmapped {
    boolean isActive;
  }

  sealed interface Setting {}

  sealed interface Labeled<L> {}

  sealed interface Maybe<T> {}

  record Value<T>(T value) implements Setting, Labeled<String>, Maybe<T> {}

  @Test
  void refusesTypesThatDoNotComeBack() {
    record Erased(Setting setting) {}
    record Unbound(Labeled<String> labeled) {}
    record Sorted(SortedSet<Reserve> offers) {}
    record Queued(PriorityQueue<Box<Long>> offers) {}
    record SortedKeys(TreeMap<Currency, Long> prices) {}
    assertThat(
            List.of(
                Status.class,
                Unmapped.class,
                Erased.class,
                Unbound.class,
                Sorted.class,
                Queued.class,
                SortedKeys.class))
        .allSatisfy(type ->
            assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.of(type, Void.class)));
    record Fine(Maybe<BigDecimal> price, SortedSet<String> names) {}
    assertArrives(
        Fine.class, new Fine(new Value<>(new BigDecimal("10.50")), new TreeSet<>(Set.of("a"))));
  }

  @com.fasterxml.jackson.databind.annotation.JsonNaming
  interface Named2 {}

  @tools.jackson.databind.annotation.JsonNaming
  interface Named3 {}

  @Test
  void refusesAnnotationsOfJackson2() {
    record Pay2(@com.fasterxml.jackson.databind.annotation.JsonDeserialize Flag flag) {}
    record Pay3(@tools.jackson.databind.annotation.JsonDeserialize Flag flag) {}
    record Order2(long totalCents) implements Named2 {}
    record Order3(long totalCents) implements Named3 {}
    @com.fasterxml.jackson.databind.annotation.JsonSerialize
    enum Size2 {}
    @tools.jackson.databind.annotation.JsonSerialize
    enum Size3 {}
    final class Deep2 {
      @JsonProperty List<? extends Pay2[]> payments;
    }
    final class Deep3 {
      @JsonProperty List<? extends Pay3[]> payments;
    }
    List<Class<?>> two = List.of(Pay2.class, Order2.class, Size2.class, Deep2.class);
    List<Class<?>> three = List.of(Pay3.class, Order3.class, Size3.class, Deep3.class);
    three.forEach(type -> JsonCodec.of(type, type));
    for (Class<?> type : two) {
      assertThatIllegalArgumentException()
          .as(type.getName())
          .isThrownBy(() -> JsonCodec.of(type, type))
          .withMessageContainingAll("@com.fasterxml.jackson", "@tools.jackson");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.snapshot(new Order2(1250)));
  }

  @Test
  void worksBesideTheJackson2OfTheApplication() throws IOException {
    @com.fasterxml.jackson.databind.annotation.JsonNaming(
        com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
    @tools.jackson.databind.annotation.JsonNaming(
        tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
    record Order(long totalCents) {}
    assertArrives(Order.class, new Order(1250));
    var own = new com.fasterxml.jackson.databind.ObjectMapper();
    assertThat(own.writeValueAsString(new Order(1250)))
        .isEqualTo(Json.write(new Order(1250)))
        .isEqualTo("{\"total_cents\":1250}");
    assertThat(own.readValue(Json.write(new Order(1250)), Order.class)).isEqualTo(new Order(1250));
  }

  @Test
  void refusesAPortedAnnotationWithoutItsArguments() {
    @com.fasterxml.jackson.databind.annotation.JsonNaming(
        com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
    @tools.jackson.databind.annotation.JsonNaming
    record Order(long totalCents) {}
    assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.of(Order.class, Void.class));
  }

  record Chain(Chain next) {
    static Chain of(int length) {
      return length == 0 ? null : new Chain(of(length - 1));
    }
  }

  private <T> T read(String text, Class<T> type) throws IOException {
    return Json.read(new Json.Text(text.getBytes(UTF_8), 0), type, false);
  }

  @Test
  void limitsAreNotThoseOfJackson() throws IOException {
    assertThat(read('"' + "x".repeat(21_000_000) + '"', String.class).length())
        .isEqualTo(21_000_000);
    assertThat(read("9".repeat(1000), BigDecimal.class)).isPositive();
    assertThatThrownBy(() -> read("9".repeat(1001), BigDecimal.class));
    String deepest = Json.write(Chain.of(250));
    assertThat(read(deepest, Chain.class)).isNotNull();
    assertThatThrownBy(() -> read("{\"next\":" + deepest + "}", Chain.class));
    assertThatThrownBy(() -> Json.write(Chain.of(260)));
    assertThat(restore(Chain.of(500), Chain.class)).isNotNull();
    assertThatThrownBy(() -> Json.writeSnapshot(Chain.of(510), new ByteArrayOutputStream()))
        .isInstanceOf(IOException.class);
  }
}
