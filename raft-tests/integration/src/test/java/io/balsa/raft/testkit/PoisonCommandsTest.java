package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The contract finds the mistakes with which one value stops all nodes, and no others. */
class PoisonCommandsTest {
  private record Line(String item, int count) {}

  private record Order(
      String user,
      long cents,
      int parts,
      List<Line> lines,
      LocalDate day,
      Duration hold,
      BigDecimal rate) {}

  private record Image(Map<String, Long> sums) {}

  private static final RequestCodec<Order, Long> CODEC = JsonCodec.of(Order.class, Long.class);

  private interface Body {
    long run(Map<String, Long> sums, CommandContext context, Order order);
  }

  /** Divides by the sums with the names of its methods, so a zero there fails that method. */
  private static final class Shop implements TypedStateMachine<Order, Long> {
    private final Body body;
    private Map<String, Long> sums = new HashMap<>();

    Shop(Body body) {
      this.body = body;
    }

    @Override
    public RequestCodec<Order, Long> codec() {
      return CODEC;
    }

    @Override
    public Long execute(CommandContext context, Order order) {
      return "timer".equals(order.user) ? 1 / order.cents : body.run(sums, context, order);
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      divideBy("session");
    }

    @Override
    public long digest() {
      return divideBy("digest");
    }

    @Override
    public SnapshotWriter snapshot() {
      return JsonCodec.snapshot(new Image(new HashMap<>(sums)));
    }

    @Override
    public void restore(InputStream in) throws IOException {
      sums = JsonCodec.restore(in, Image.class).sums;
      divideBy("restore");
    }

    private long divideBy(String name) {
      return 1 / sums.getOrDefault(name, 1L);
    }
  }

  private static class Contract extends StateMachineContract<Shop> {
    private final Body body;

    Contract(Body body) {
      this.body = body;
    }

    @Override
    protected Shop stateMachine() {
      return new Shop(body);
    }

    @Override
    protected byte[] command(RandomGenerator random) {
      return CODEC.encode(
          new Order(
              "user" + random.nextInt(9),
              random.nextInt(1, 9999),
              random.nextInt(1, 9),
              List.of(new Line("tea", random.nextInt(1, 5))),
              LocalDate.of(2027, 1, random.nextInt(1, 29)),
              Duration.ofMinutes(random.nextInt(1, 60)),
              BigDecimal.valueOf(random.nextInt(1, 999), 2)));
    }

    @Override
    protected Object state(Shop shop) {
      return new HashMap<>(shop.sums);
    }

    void run() throws Exception {
      boundaryValuesStopNoNode();
      invalidCommandsHaveTheSameEffectEverywhere();
    }
  }

  private static <T> T given(T value) {
    return valid(value, value != null);
  }

  private static <T> T valid(T value, boolean isValid) {
    if (!isValid) {
      throw new CommandRejectedException("invalid");
    }
    return value;
  }

  private static long schedule(CommandContext context, String name, long divisor) {
    byte[] command = CODEC.encode(new Order("timer", divisor, 1, null, null, null, null));
    context.timers().schedule(name, context.logTime().plusDays(30), command);
    return 0;
  }

  private static long put(Map<String, Long> sums, String name, long value) {
    sums.put(name, value);
    return value;
  }

  private static DynamicTest finds(String input, String failure, Body body) {
    return dynamicTest(input + ": " + failure, () -> assertFinds(input, failure, body));
  }

  private static void assertFinds(String input, String failure, Body body) {
    assertThatThrownBy(new Contract(body)::boundaryValuesStopNoNode)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(input, failure);
  }

  @TestFactory
  Stream<DynamicTest> findsOrdinaryMistakes() {
    return Stream.of(
        finds("Order.user = null", "NullPointer", (s, c, o) -> o.user.length()),
        finds("Order.user = ''", "OutOfBounds", (s, c, o) -> given(o.user).charAt(0)),
        finds("Order.lines", "OutOfBounds", (s, c, o) -> given(given(o.lines).get(0)).count),
        finds(
            "Order.lines[] = null",
            "NullPointer",
            (s, c, o) -> given(o.lines).stream().mapToLong(Line::count).sum()),
        finds("Order.parts = '0'", "Arithmetic", (s, c, o) -> o.cents / o.parts),
        finds(
            "Order.parts = '-1'",
            "NegativeArraySize",
            (s, c, o) -> new int[valid(o.parts, o.parts < 100)].length),
        finds(
            "Order.cents = '" + Long.MAX_VALUE,
            "Arithmetic",
            (s, c, o) -> s.merge("all", valid(o.cents, o.cents > 0), Math::addExact)),
        finds("Order.day", "DateTime", (s, c, o) -> given(o.day).plusDays(30).toEpochDay()),
        finds("Order.hold", "Arithmetic", (s, c, o) -> given(o.hold).toMillis()),
        finds("Order.rate", "Arithmetic", (s, c, o) -> given(o.rate).setScale(4).signum()),
        finds("Order.user = 1001", "IllegalArgument", (s, c, o) -> schedule(c, given(o.user), 1)),
        finds("Order.user = null", "snapshot()", (s, c, o) -> s.merge(o.user, 1L, Long::sum)),
        finds(
            "Order.parts", "OutOfMemoryError", (s, c, o) -> new long[Math.max(0, o.parts)].length));
  }

  @TestFactory
  Stream<DynamicTest> findsLaterFailuresAlthoughTheNextCommandReplacesTheValue() {
    String zero = "Order.cents = '0'";
    return Stream.of(
        finds(zero, "Arithmetic", (s, c, o) -> 1 / s.getOrDefault("a", 1L) + put(s, "a", o.cents)),
        finds(zero, "timers", (s, c, o) -> schedule(c, "only", o.cents)),
        finds(zero, "session", (s, c, o) -> put(s, "session", o.cents)),
        finds(zero, "digest()", (s, c, o) -> put(s, "digest", o.cents)),
        finds(zero, "restore()", (s, c, o) -> put(s, "restore", o.cents)));
  }

  @TestFactory
  Stream<DynamicTest> findsARejectionAfterAChange() {
    return Stream.of(
        finds("Order.cents", "Rejected", (s, c, o) -> valid(put(s, "a", o.cents), o.cents > 0)),
        finds(
            "Order.cents",
            "Rejected",
            (s, c, o) -> valid(schedule(c, "a", o.cents | 1), o.cents > 0)),
        finds(
            "command(random)", "Rejected", (s, c, o) -> valid(put(s, "a", o.cents), o.parts > 1)));
  }

  @Test
  @Tag("slow")
  void findsACallThatDoesNotReturn() {
    Semaphore end = new Semaphore(0);
    try {
      assertFinds(
          "Order.parts = '0'",
          "TimeoutException",
          (s, c, o) -> {
            end.acquireUninterruptibly(o.parts == 0 ? 1 : 0);
            return 0;
          });
    } finally {
      end.release(Integer.MAX_VALUE);
    }
  }

  @Test
  @Tag("slow")
  void acceptsCorrectStateMachines() throws Exception {
    new Contract((s, c, o) -> s.merge(given(o.user), 1L, Long::sum)).run();
    new Contract((s, c, o) -> o.cents / valid(o.parts, o.parts > 0)).run();
    new Contract((s, c, o) -> valid(o.day, given(o.day).getYear() < 3000).plusDays(30).toEpochDay())
        .run();
  }

  @Tag("slow")
  @Test
  void permitsUnknownCommandsAndTheCancellationOfAnyTimer() throws Exception {
    new Contract(
            (s, c, o) -> {
              if (o.parts < 1) {
                throw new UnknownCommandException("parts");
              }
              c.timers().cancel(o.user);
              return 0;
            })
        .run();
  }

  @Test
  @Tag("slow")
  void acceptsACheckBehindTheNewestVersion() throws Exception {
    Body throwing = (s, c, o) -> 1 / valid(o.parts, c.version() < 2 || o.parts > 0);
    Body storing = (s, c, o) -> put(s, "digest", valid(o.parts, c.version() < 2 || o.parts > 0));
    for (Body body : List.of(throwing, storing)) {
      assertThatThrownBy(new Contract(body)::invalidCommandsHaveTheSameEffectEverywhere)
          .hasCauseInstanceOf(ArithmeticException.class);
      new Contract(body) {
        @Override
        protected int version() {
          return 2;
        }
      }.run();
    }
  }

  @Test
  void permitsExceptionsIfTheServiceValidates() throws Exception {
    new Contract((s, c, o) -> o.user.length()) {
      @Override
      protected boolean respondsToInvalidCommands() {
        return false;
      }
    }.run();
  }

  @Test
  void driverRefusesALongTimerName() {
    var driver = new StateMachineDriver<>(new Shop((s, c, o) -> schedule(c, o.user, 1)));
    Order order = new Order("x".repeat(1001), 1, 1, null, null, null, null);
    assertThatThrownBy(() -> CODEC.send(order, driver::propose).join())
        .hasMessageContaining("1001");
  }

  private record Box<T>(T value) {}

  private record Containers(
      int[] array,
      Set<String> set,
      SortedSet<Long> sorted,
      Deque<Double> queue,
      Map<String, List<Line>> map,
      EnumSet<DayOfWeek> days,
      EnumMap<DayOfWeek, Byte> hours,
      Optional<Box<Short>> box,
      Instant absent) {}

  @Test
  void variesValuesInsideContainers() throws Exception {
    Containers valid =
        new Containers(
            new int[] {1, 2},
            Set.of("a"),
            Collections.unmodifiableSortedSet(new TreeSet<>(Set.of(1L))),
            new ArrayDeque<>(List.of(1.0)),
            Map.of("a", List.of(new Line("tea", 1))),
            EnumSet.of(DayOfWeek.MONDAY),
            new EnumMap<>(Map.of(DayOfWeek.MONDAY, (byte) 1)),
            Optional.of(new Box<>((short) 1)),
            null);
    List<Containers> variants = new ArrayList<>();
    for (var variant : new CommandVariants(valid).byName().entrySet()) {
      if (!variant.getKey().endsWith("null")) { // some containers refuse it
        variants.add((Containers) variant.getValue().call());
      }
    }
    assertThat(variants)
        .anyMatch(v -> Arrays.equals(v.array, new int[] {-1, 2}))
        .anyMatch(v -> v.set.size() == 1000)
        .anyMatch(v -> v.sorted.contains(Long.MIN_VALUE))
        .anyMatch(v -> v.queue.contains(Double.NaN))
        .anyMatch(v -> v.map.isEmpty())
        .anyMatch(v -> v.map.size() == 1000)
        .anyMatch(v -> v.map.containsKey(""))
        .anyMatch(v -> v.map.containsValue(List.of(new Line("tea", 0))))
        .anyMatch(v -> v.days.isEmpty())
        .anyMatch(v -> v.hours.containsKey(DayOfWeek.SUNDAY))
        .anyMatch(v -> v.box.isEmpty())
        .anyMatch(v -> v.box.equals(Optional.of(new Box<>(Short.MAX_VALUE))))
        .anyMatch(v -> Instant.MAX.equals(v.absent));
  }

  private record Area(int left, int top, int right, int bottom, long color) {}

  @Test
  void triesEqualAndSwappedValuesInTwoFieldsOfOneType() throws Exception {
    List<Object> variants = new ArrayList<>();
    Box<Area> valid = new Box<>(new Area(11, 12, 13, 14, 15));
    for (var variant : new CommandVariants(valid).byName().values()) {
      variants.add(((Box<?>) variant.call()).value);
    }
    assertThat(variants)
        .contains(new Area(13, 12, 13, 14, 15), new Area(13, 12, 11, 14, 15))
        .contains(new Area(11, 14, 13, 14, 15), new Area(11, 14, 13, 12, 15));
  }

  @Test
  void hasBoundaryValuesForTheTypesOfJsonCodec() throws Exception {
    Map<String, String> types =
        Map.of(
            "lang",
            "String Boolean Character Byte Short Integer Long Float Double",
            "math",
            "BigInteger BigDecimal",
            "net",
            "URI",
            "util",
            "UUID Currency OptionalInt OptionalLong OptionalDouble",
            "time",
            "Duration Period Instant LocalDate LocalTime LocalDateTime OffsetTime OffsetDateTime ZonedDateTime Year YearMonth MonthDay Month ZoneId ZoneOffset");
    for (var names : types.entrySet()) {
      for (String name : names.getValue().split(" ")) {
        Class<?> type = Class.forName("java." + names.getKey() + "." + name);
        assertThat(BoundaryValues.of(type)).as(name).isNotEmpty().hasOnlyElementsOfType(type);
      }
    }
  }
}
