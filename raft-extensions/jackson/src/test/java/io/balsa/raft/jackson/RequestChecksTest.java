package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.InvalidInputException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.UnknownCommandException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A request arrives as it was sent, or the sender or the leader refuses it. Replays do not. */
class RequestChecksTest {
  private static final String HALF_AN_EMOJI = "ok\uD83D";

  private <T> RequestCodec<T, String> codec(Class<T> type) {
    return JsonCodec.of(type, String.class);
  }

  @SuppressWarnings("unchecked")
  private <T> CompletableFuture<String> send(T request) {
    RequestCodec<T, String> codec = codec((Class<T>) request.getClass());
    return codec.send(
        request,
        bytes ->
            completedFuture(bytes)
                .thenApply(command -> {
                  codec.checkKnown(command);
                  return codec.execute(command, any -> "executed");
                }));
  }

  private void assertExecuted(Object request) {
    assertThat(send(request).join()).isEqualTo("executed");
  }

  private void assertRefused(Object request, String field) {
    assertThatThrownBy(() -> send(request))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining(field + " would arrive changed");
  }

  static final class Money {
    private long cents;
    public String currency = "EUR";
    private final Object mutex = new Object();
  }

  static final class Invoice {
    @JsonProperty Money total = new Money();
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  abstract static class Payment {}

  static final class Card extends Payment {
    private String number;
  }

  static class Address {
    @JsonProperty String city = "Oslo";
  }

  static final class Flat extends Address {}

  @Test
  void refusesFieldsThatStayBehind() {
    record Pay(Set<Payment> payments) {}
    record Move(Optional<Address> address) {}
    Invoice invoice = new Invoice();
    Card card = new Card();
    assertExecuted(invoice);
    assertExecuted(new Pay(Set.of(card)));
    assertExecuted(new Move(Optional.of(new Address())));
    invoice.total.cents = 995;
    card.number = "4111";
    assertRefused(invoice, "Money.cents");
    assertRefused(new Pay(Set.of(card)), "Card.number");
    assertRefused(new Move(Optional.of(new Flat())), "Move.address");
  }

  @Test
  void refusesValuesThatAnAnnotationOrTheRecordChanges() {
    record Tags(@JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> tags) {}
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    record Limit(Integer max) {}
    record Due(@JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime at) {}
    record Login(String password) {
      @Override
      public String password() {
        return "***";
      }
    }
    record Price(long amount) {
      Price {
        amount *= 100;
      }
    }
    assertRefused(new Tags(List.of()), "Tags.tags");
    assertRefused(new Limit(0), "Limit.max");
    assertRefused(new Due(LocalDateTime.of(2027, 1, 5, 9, 30, 45)), "Due.at");
    assertRefused(new Login("tiger"), "Login.password");
    assertRefused(new Price(5), "Price.amount");
    assertExecuted(new Tags(List.of("a")));
    assertExecuted(new Limit(null));
    assertExecuted(new Due(LocalDateTime.of(2027, 1, 5, 9, 30)));
  }

  @Test
  void refusesALostComparatorOnlyIfTheTypePromisesIt() {
    record Ranking(TreeMap<String, Integer> scores) {}
    record Unordered(Set<String> steps, Map<String, Integer> scores) {}
    LinkedHashSet<String> steps = new LinkedHashSet<>(List.of("b", "a"));
    TreeMap<String, Integer> reversed = new TreeMap<>(Comparator.reverseOrder());
    reversed.putAll(Map.of("a", 1, "b", 2));
    assertRefused(new Ranking(reversed), "Ranking.scores");
    assertExecuted(new Unordered(steps, reversed));
    assertExecuted(new Ranking(new TreeMap<>(Comparator.naturalOrder())));
  }

  @Test
  void refusesHalfAnEmoji() {
    record Counts(Map<String, Integer> byPrefix, Set<String> names) {}
    assertRefused(HALF_AN_EMOJI, "the request");
    assertRefused(new Counts(Map.of(HALF_AN_EMOJI, 1), null), "Counts.byPrefix");
    assertRefused(new Counts(Map.of(HALF_AN_EMOJI, 1, "ok?", 1), null), "Counts.byPrefix");
    assertRefused(new Counts(null, Set.of(HALF_AN_EMOJI)), "Counts.names");
    assertExecuted(HALF_AN_EMOJI + "\uDE00");
  }

  /** A state machine creates these bytes, so they must be the same in each replay. */
  @Test
  void halfAnEmojiFailsNeitherAResultNorATimer() {
    RequestCodec<String, String> codec = codec(String.class);
    byte[] timer = codec.encode(HALF_AN_EMOJI);
    assertThat(timer).asString(UTF_8).isEqualTo("String \"ok?\"");
    assertThat(codec.decodeResult(codec.execute(timer, any -> HALF_AN_EMOJI))).isEqualTo("ok?");
  }

  sealed interface Shape {}

  record Circle(double radius, byte[] icon) implements Shape {}

  enum Dot implements Shape {
    SMALL {}
  }

  static final class Nothing implements Shape {}

  record Box<T>(T content) {}

  @Test
  void acceptsOrdinaryValues() {
    record Values(
        BigDecimal amount,
        ZonedDateTime at,
        double zero,
        Float nan,
        int[][] grid,
        Box<Long> box,
        Optional<String> note,
        OptionalInt size) {}
    ZonedDateTime repeated = ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Berlin]");
    assertExecuted(
        new Values(
            new BigDecimal("1.50"),
            repeated,
            -0.0,
            Float.NaN,
            new int[][] {{1}, null},
            new Box<>(1L),
            Optional.of(""),
            OptionalInt.of(1)));
    assertExecuted(new Values(null, null, 1 / 0d, null, null, null, null, null));
  }

  @Test
  void acceptsAnyImplementationOfACollection() {
    record Shapes(Collection<Shape> any, Set<Shape> set, Collection<String> names) {}
    record Others(
        Map<DayOfWeek, Set<DayOfWeek>> days,
        Deque<Integer> deque,
        PriorityQueue<Integer> queue,
        List<Optional<String>> notes) {}
    List<Shape> shapes =
        List.of(
            new Circle(2, new byte[] {1}), Dot.SMALL, new Nothing(), new Circle(1, new byte[0]));
    Set<String> names = new LinkedHashSet<>(Arrays.asList("b", null, "a"));
    for (Collection<Shape> any :
        List.of(shapes, new ArrayList<>(shapes), Set.copyOf(shapes), new LinkedHashSet<>(shapes))) {
      assertExecuted(new Shapes(any, new HashSet<>(shapes), names));
    }
    assertExecuted(
        new Shapes(Map.of(1, shapes.get(0)).values(), Set.of(), Map.of("b", 1, "a", 2).keySet()));
    Map<DayOfWeek, Set<DayOfWeek>> days = Map.of(DayOfWeek.FRIDAY, EnumSet.allOf(DayOfWeek.class));
    List<Integer> numbers = List.of(5, 3, 4, 1);
    for (var map : List.of(days, new EnumMap<>(days), new HashMap<>(days))) {
      assertExecuted(
          new Others(
              map,
              new ArrayDeque<>(numbers),
              new PriorityQueue<>(numbers),
              Arrays.asList(null, Optional.empty())));
    }
  }

  @Test
  void acceptsAConstructorThatNormalizes() {
    record Team(String name, Set<String> members, SortedSet<String> ranks) {
      Team {
        name = name.strip();
        members = Set.copyOf(members);
        SortedSet<String> reversed = new TreeSet<>(Comparator.reverseOrder());
        reversed.addAll(ranks);
        ranks = reversed;
      }
    }
    assertExecuted(new Team(" a ", Set.of("x", "y"), new TreeSet<>(Set.of("1", "2"))));
  }

  @JsonIgnoreProperties("listed")
  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Local {
    @JsonProperty Local next;
    @JsonProperty AtomicLong count = new AtomicLong(1);
    @JsonProperty Code code = new Code("a");
    @JsonIgnore int ignored;
    transient int cached;
    public int listed;
    private int hidden;

    @JsonIgnore
    public int getHidden() {
      return hidden;
    }

    public int getComputed() {
      return 7;
    }
  }

  static final class Code {
    private final String text;
    private int hash;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Code(String text) {
      this.text = text;
    }

    @JsonValue
    String text() {
      return text;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Code code && text.equals(code.text);
    }

    @Override
    public int hashCode() {
      if (hash == 0) {
        hash = text.hashCode();
      }
      return hash;
    }
  }

  @Test
  void acceptsFieldsThatStayBehindOnPurpose() {
    record Traced(int id, @JsonIgnore String trace) {}
    record Traces(Set<Traced> all, @JsonIgnoreProperties("city") Address address) {}
    Address address = new Address();
    address.city = "Bergen";
    assertExecuted(new Traces(Set.of(new Traced(2, "a"), new Traced(1, "b")), address));
    Local local = new Local();
    local.next = local;
    local.ignored = local.cached = local.listed = local.hidden = local.code.hashCode();
    assertExecuted(local);
  }

  @Test
  void nodesStillRejectWhatCannotBeDecoded() {
    assertThat(send(new BigDecimal("1e5000")))
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(CommandRejectedException.class);
  }

  @JsonIgnoreProperties(value = "removed", ignoreUnknown = true)
  record Withdraw(@JsonAlias("sum") long amount, List<Withdraw> more, Shape shape) {}

  @Test
  void leaderRefusesAnUnknownFieldWithAValueButAReplayDoesNot() {
    RequestCodec<Withdraw, String> codec = codec(Withdraw.class);
    for (String fields :
        List.of(
            "'dryRun':true,'amount':9",
            "'amount':9,'more':[],'shape':null,'dryRun':1",
            "'amount':9,'more':[{'dryRun':[0]}]",
            "'amount':9,'shape':{'Circle':{'dryRun':'yes'}}",
            "'amount':9," + " ".repeat(600_000) + "'dryRun':true")) {
      byte[] command = withdraw(fields);
      assertThatThrownBy(() -> codec.checkKnown(command))
          .isInstanceOf(UnknownCommandException.class)
          .hasMessageEndingWith(" has no field \"dryRun\"");
      assertThat(codec.decodeResult(codec.execute(command, w -> "" + w.amount))).isEqualTo("9");
    }
  }

  @Test
  void leaderAcceptsEmptyAndIgnoredFieldsAndAliases() {
    record Unwrapped(int id, @JsonUnwrapped Circle circle) {}
    RequestCodec<Withdraw, String> codec = codec(Withdraw.class);
    byte[] command =
        withdraw("'a':null,'b':false,'c':0.0,'d':'','e':[],'f':{},'removed':5,'sum':9");
    codec.checkKnown(command);
    assertThat(codec.decodeResult(codec.execute(command, w -> "" + w.amount))).isEqualTo("9");
    assertExecuted(new Unwrapped(1, new Circle(2, new byte[] {3})));
  }

  @Test
  void leaderRefusesUnknownTypes() {
    for (String shape : List.of("{'Square':{}}", "{'Dot':'LARGE'}")) {
      assertThatThrownBy(() -> codec(Withdraw.class).checkKnown(withdraw("'shape':" + shape)))
          .isInstanceOf(UnknownCommandException.class);
    }
  }

  /** The length of a command must not change how its bytes are read. */
  @Test
  void longCommandReadsMalformedTextLikeAString() {
    byte[] text = new byte[300_000];
    new Random(1).nextBytes(text);
    for (int i = 0; i < text.length; i++) {
      text[i] |= (byte) 0x80;
    }
    byte[] command = ("String \"" + " ".repeat(text.length) + "\"").getBytes(UTF_8);
    System.arraycopy(text, 0, command, 8, text.length);
    RequestCodec<String, String> codec = codec(String.class);
    assertThat(codec.decodeResult(codec.execute(command, same -> same)))
        .isEqualTo(new String(text, UTF_8));
  }

  private static byte[] withdraw(String fields) {
    return ("Withdraw {" + fields.replace('\'', '"') + "}").getBytes(UTF_8);
  }

  @tools.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
  static final class Built {
    @JsonProperty private final int size;

    Built(int size) {
      this.size = size;
    }

    public boolean isBig() {
      return size > 1;
    }

    static final class Builder {
      private int size;

      public Builder withSize(int value) {
        size = value;
        return this;
      }

      public Built build() {
        return new Built(size);
      }
    }
  }

  @Test
  void leaderKnowsTheComputedFieldsOfAClassWithABuilder() {
    assertExecuted(new Built(5));
  }

  @tools.jackson.databind.annotation.JsonDeserialize(builder = HalfBuilt.Builder.class)
  static final class HalfBuilt {
    private final String note;

    HalfBuilt(String note) {
      this.note = note;
    }

    public String getNote() {
      return note;
    }

    static final class Builder {
      public HalfBuilt build() {
        return new HalfBuilt(null);
      }
    }
  }

  /** The same rule keeps {@code restore} from dropping the field. */
  @Test
  void storedFieldThatTheBuilderLacksIsNotTakenForAComputedOne() {
    RequestCodec<HalfBuilt, String> codec = codec(HalfBuilt.class);
    assertThatThrownBy(() -> codec.checkKnown(codec.encode(new HalfBuilt("kept"))))
        .hasMessageContaining("has no field \"note\"");
  }
}
