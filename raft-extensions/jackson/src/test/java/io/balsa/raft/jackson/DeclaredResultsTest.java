package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.balsa.raft.InvalidInputException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.Returns;
import io.balsa.raft.UnknownCommandException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests that declare their results with {@link Returns}. */
class DeclaredResultsTest {
  record Account(String owner, long cents) {}

  sealed interface Outcome {}

  record Paid(long cents) implements Outcome {}

  record Declined(String reason) implements Outcome {}

  sealed interface Command<R> extends Returns<R> {}

  sealed interface Listing<E> extends Command<List<E>> {}

  record Open(String owner) implements Command<Account> {}

  record Deposit(long cents) implements Command<Long> {}

  record Close() implements Command<Void> {}

  record Pay() implements Command<Outcome> {}

  record Refund() implements Command<Paid> {}

  record Find() implements Command<Optional<Outcome>> {}

  record Accounts() implements Listing<Account> {}

  record History() implements Listing<Outcome> {}

  record Rates() implements Listing<BigDecimal> {}

  record Owners() implements Command<Map<Long, Set<String>>> {}

  record Queue() implements Command<SequencedSet<String>> {}

  record Echo(String text) implements Listing<Echo> {}

  record Bounded() implements Command<List<? extends Outcome>> {}

  enum Count implements Command<Integer> {
    ALL {}
  }

  private static final RequestCodec<Command<?>, Object> CODEC = JsonCodec.of(Command.class);
  private static final Account ANN = new Account("Ann", 5);

  private static byte[] response(Command<?> command, Object result) {
    return CODEC.execute(CODEC.encode(command), _ -> result);
  }

  private static <R> CompletableFuture<R> call(Command<R> command, Object result) {
    return CODEC.call(command, bytes -> completedFuture(CODEC.execute(bytes, _ -> result)));
  }

  static Stream<Arguments> results() {
    return Stream.of(
        arguments(new Open("Ann"), ANN),
        arguments(new Open("Ann"), null),
        arguments(new Deposit(5), 5L),
        arguments(new Close(), null),
        arguments(new Pay(), new Declined("empty")),
        arguments(new Find(), Optional.of(new Paid(1))),
        arguments(new Find(), Optional.empty()),
        arguments(new Find(), null),
        arguments(new Accounts(), Arrays.asList(ANN, null)),
        arguments(new Accounts(), List.of()),
        arguments(new History(), List.of(new Paid(1), new Declined("empty"))),
        arguments(new Owners(), Map.of(1L, Set.of("Ann", "Bob"))),
        arguments(new Echo("a"), List.of(new Echo("b"))),
        arguments(new Bounded(), List.of(new Paid(1))),
        arguments(Count.ALL, 3));
  }

  @ParameterizedTest
  @MethodSource("results")
  void resultArrivesWithItsType(Command<?> command, Object result) {
    assertThat((Object) call(command, result).join()).isEqualTo(result);
    assertThat(CODEC.decodeResult(command, response(command, result))).isEqualTo(result);
  }

  static Stream<Arguments> wrongResults() {
    return Stream.of(
        arguments(new Deposit(5), "5"),
        arguments(new Deposit(5), 5),
        arguments(new Deposit(5), new Object()),
        arguments(new Close(), true),
        arguments(new Pay(), ANN),
        arguments(new Refund(), new Declined("empty")),
        arguments(new Find(), new Paid(1)),
        arguments(new Find(), Optional.of(ANN)),
        arguments(new Accounts(), Set.of(ANN)),
        arguments(new Accounts(), List.of(Map.of("owner", "Ann"))),
        arguments(new Rates(), List.of(BigDecimal.ONE, 2)),
        arguments(new Owners(), Map.of("1", Set.of("Ann"))),
        arguments(new Owners(), Map.of(1L, Set.of(7))),
        arguments(Count.ALL, 3L));
  }

  @ParameterizedTest
  @MethodSource("wrongResults")
  void resultOfAnotherTypeIsLost(Command<?> command, Object result) {
    String name = (command instanceof Count ? Count.class : command.getClass()).getName();
    assertThat(call(command, result).exceptionNow())
        .isInstanceOf(ResponseLostException.class)
        .hasMessageEndingWith(name + ": its type is not the one that Returns declares");
  }

  /** After a restore, a node may hold another class of list than its peers. */
  @Test
  void responseToAWrongResultDoesNotDependOnItsClass() {
    assertThat(response(new Deposit(5), List.of(1)))
        .isEqualTo(response(new Deposit(5), new ArrayList<>(List.of(1))))
        .asString(UTF_8)
        .isEqualTo("\1its type is not the one that Returns declares");
  }

  @Test
  void setIsSortedUnlessItsDeclaredTypePromisesAnOrder() {
    SequencedSet<String> names = new LinkedHashSet<>(List.of("b", "a"));
    assertThat(response(new Owners(), Map.of(1L, names)))
        .asString(UTF_8)
        .isEqualTo("\0{\"value\":{\"1\":[\"a\",\"b\"]}}");
    assertThat(call(new Queue(), names).join()).containsExactly("b", "a");
  }

  @Test
  void bytesAreThoseOfACodecWithOneTypeOfResult() {
    byte[] deposit = CODEC.encode(new Deposit(5));
    var longs = JsonCodec.of(Command.class, Long.class);
    assertThat(deposit).isEqualTo(longs.encode(new Deposit(5)));
    assertThat(response(new Deposit(5), 7L)).isEqualTo(longs.execute(deposit, _ -> 7L));
    assertThat(JsonCodec.of(Command.class, Outcome.class).execute(deposit, _ -> new Paid(1)))
        .isEqualTo(response(new Pay(), new Paid(1)))
        .isEqualTo(response(new Refund(), new Paid(1)));
  }

  @Test
  void senderAndLeaderCheckTheRequest() {
    assertThatThrownBy(() -> call(new Open("\ud83d"), ANN))
        .isInstanceOf(InvalidInputException.class);
    assertThatThrownBy(() -> CODEC.checkKnown("Deposit {\"fee\":1}".getBytes(UTF_8)))
        .isInstanceOf(UnknownCommandException.class);
  }

  @Test
  void codecWithOneTypeOfResultRefusesACall() {
    var strings = JsonCodec.of(Command.class, String.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> strings.call(new Deposit(5), _ -> new CompletableFuture<>()))
        .withMessageContaining("no result for " + Deposit.class.getName());
  }

  sealed interface Tree {}

  sealed interface Branch<T> extends Tree {}

  record Leaf<T>(T value) implements Branch<T> {}

  record Plant(Tree tree) implements Returns<Void> {}

  /** Unlike that of {@link Listing}, this type parameter would reach a component unchecked. */
  @Test
  void interfaceOfAGenericRecordMustPassItsTypeParametersOn() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.of(Plant.class))
        .withMessageEndingWith("pass its type parameters on to Tree");
  }

  sealed interface Partial {}

  record Marked() implements Partial, Returns<Long> {}

  record Unmarked() implements Partial {}

  @SuppressWarnings("rawtypes")
  record Raw() implements Returns {}

  @SuppressWarnings("rawtypes")
  record RawList() implements Returns<List> {}

  record Page<T>(List<T> items) {}

  record Dated(Date date) {}

  record Anything() implements Returns<Object> {}

  record Bytes() implements Returns<byte[]> {}

  record Paged() implements Returns<Page<Account>> {}

  record Dates() implements Returns<List<Dated>> {}

  record Keys() implements Returns<Map<Account, Long>> {}

  record Sorted() implements Returns<SortedSet<Account>> {}

  static Stream<Arguments> refusals() {
    return Stream.of(
        arguments(Partial.class, Unmarked.class, "implement Returns<Type>, or Returns<Void>"),
        arguments(Raw.class, Raw.class, "declares no type of result"),
        arguments(Anything.class, Anything.class, "declares no type of result"),
        arguments(RawList.class, RawList.class, "does not support java.lang.Object"),
        arguments(Bytes.class, Bytes.class, "wrap it in a record"),
        arguments(Paged.class, Paged.class, "wrap it in a record"),
        arguments(Dates.class, Dates.class, "does not support java.util.Date"),
        arguments(Keys.class, Keys.class, "JSON keys are text"),
        arguments(Sorted.class, Sorted.class, "JSON has no comparator"));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void creationNamesTheRequestWithoutASupportedResult(
      Class<?> requests, Class<?> culprit, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.of(requests))
        .withMessageContainingAll(culprit.getName(), reason);
  }
}
