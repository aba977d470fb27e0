package io.balsa.raft.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.raft.CommandRejectedException;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What a table stores, and what it refuses. */
class RowsAndKeysTest {
  private final Scripted machine = new Scripted();

  private static <V> String json(Class<V> type, V row) {
    return new String(RowFormat.json(type).encode(row), UTF_8);
  }

  private static <V> V readBack(Class<V> type, V row) {
    RowFormat<V> format = RowFormat.json(type);
    return format.decode(format.encode(row));
  }

  private static <K, V> void assertRejects(
      Class<K> keys, K key, Class<V> rows, V row, String reason) {
    Scripted machine = new Scripted();
    Table<K, V> table = machine.table("t", keys, rows);
    assertThatThrownBy(() -> machine.command(() -> table.put(key, row)))
        .isInstanceOfSatisfying(
            CommandRejectedException.class, e -> assertThat(e.code()).isEqualTo("balsa.unstorable"))
        .hasMessageContaining("\"t\"")
        .hasMessageContaining(reason);
  }

  private static <V> void assertRejects(Class<V> rows, V row, String reason) {
    assertRejects(String.class, "k", rows, row, reason);
  }

  record Defaults(
      String text,
      Integer boxed,
      long number,
      double real,
      boolean flag,
      List<String> list,
      Optional<List<String>> optional,
      byte[] bytes) {}

  @Test
  void emptyComponentsAreNotStored() {
    Defaults nothing = new Defaults(null, null, 0, 0, false, null, null, null);
    Defaults empty = new Defaults(null, null, 0, 0, false, List.of(), Optional.empty(), null);

    assertThat(json(Defaults.class, nothing)).isEqualTo("{}");
    assertThat(json(Defaults.class, empty)).isEqualTo("{}");
    assertThat(readBack(Defaults.class, nothing)).isEqualTo(empty);
  }

  @Test
  void emptyValuesAreStoredInTheOrderOfTheirNames() {
    Defaults row = new Defaults("", 0, 0, -0.0, false, null, Optional.of(List.of()), new byte[0]);

    assertThat(json(Defaults.class, row))
        .isEqualTo("{\"boxed\":0,\"bytes\":\"\",\"optional\":[],\"real\":-0.0,\"text\":\"\"}");
  }

  record Point(int x, int y) {}

  record Containers(
      List<Integer> list,
      Set<Integer> set,
      SequencedSet<Integer> sequenced,
      SortedSet<String> sorted,
      Map<Point, List<String>> map,
      SequencedMap<String, Integer> sequencedMap) {}

  private static Containers containers(Integer... numbers) {
    var map = new LinkedHashMap<Point, List<String>>();
    var sequenced = new LinkedHashMap<String, Integer>();
    for (int number : numbers) {
      map.put(new Point(number, 0), new ArrayList<>(List.of("v")));
      sequenced.put("k" + number, null);
    }
    var set = new LinkedHashSet<>(List.of(numbers));
    return new Containers(
        new ArrayList<>(set), set, set, new TreeSet<>(sequenced.keySet()), map, sequenced);
  }

  @Test
  void onlyTypesWithAnOrderKeepIt() {
    Containers read = readBack(Containers.class, containers(10, 9, 11));
    Containers other = readBack(Containers.class, containers(11, 10, 9));

    assertThat(read).isEqualTo(containers(10, 9, 11));
    assertThat(read.sequenced).containsExactly(10, 9, 11);
    assertThat(read.sequencedMap.keySet()).containsExactly("k10", "k9", "k11");
    assertThat(read.set).containsExactly(9, 10, 11);
    assertThat(read.map.keySet()).containsExactlyElementsOf(other.map.keySet());
  }

  @Test
  void collectionsOfARowAreUnmodifiable() {
    for (Containers row : List.of(containers(), containers(1))) {
      Containers read = readBack(Containers.class, row);
      List<Collection<?>> all = new ArrayList<>(read.map.values());
      all.addAll(
          List.of(
              read.list,
              read.set,
              read.sequenced,
              read.sorted,
              read.map.values(),
              read.sequencedMap.keySet()));

      assertThat(all)
          .allSatisfy(part ->
              assertThatThrownBy(part::clear).isInstanceOf(UnsupportedOperationException.class));
    }
  }

  @Test
  void arraysAreNeverSharedWithTheState() {
    Table<byte[], byte[]> table = machine.table("t", byte[].class, row -> row, bytes -> bytes);
    byte[] array = {1};
    machine.command(() -> table.put(array, array));
    byte[] before = machine.image();

    array[0] = 2;
    table.view().firstKey()[0] = 2;
    table.get(new byte[] {1})[0] = 2;

    assertThat(machine.image()).isEqualTo(before);
  }

  record Login(@JsonProperty("user") String name, @JsonIgnore String passwordHash) {
    @Override
    public String passwordHash() {
      return "****";
    }
  }

  @Test
  void neitherAnnotationNorAccessorCanHideAField() {
    assertThat(json(Login.class, new Login("ann", "x")))
        .isEqualTo("{\"passwordHash\":\"x\",\"user\":\"ann\"}");
  }

  @Test
  void textKeepsEachCharacter() {
    StringBuilder text = new StringBuilder("😀");
    for (char c = 0; c < Character.MAX_VALUE; c++) {
      text.append(Character.isSurrogate(c) ? 'x' : c);
    }

    assertThat(readBack(String.class, text.toString())).isEqualTo(text.toString());
  }

  @Test
  void nullAndHalfASurrogatePairAreRejected() {
    assertRejects(String.class, null, "null");
    assertRejects(String.class, null, String.class, "v", "null");
    assertRejects(Login.class, new Login(null, ""), String.class, "v", "Login.name is null");
    for (String half : List.of("\ud83d", "\ude00", "\ud83dx", "\ude00\ud83d")) {
      assertRejects(String.class, half, String.class, "v", "surrogate");
      assertRejects(Login.class, new Login(half, ""), "Login.name: the text has half");
    }
  }

  @Test
  void halfASurrogatePairDoesNotFindTheRowOfAQuestionMark() {
    Table<String, String> table = machine.table("t", String.class, String.class);
    machine.command(() -> table.put("?", "secret"));

    assertThatThrownBy(() -> table.get("\ud83d")).isInstanceOf(CommandRejectedException.class);
    assertThatThrownBy(() -> table.view().get("\ud83d"))
        .isInstanceOf(CommandRejectedException.class);
    assertThatThrownBy(() -> table.withPrefix("\ud83d"))
        .isInstanceOf(CommandRejectedException.class);
  }

  record Cents(long amount) {
    Cents {
      amount *= 100;
    }
  }

  record Basket(List<String> items) {
    Basket {
      if (items.size() > 1) {
        throw new IllegalArgumentException("too many items");
      }
    }
  }

  record Chain(Chain next) {}

  @Test
  void rowThatWouldNotBeReadBackIsRejected() {
    assertRejects(Cents.class, new Cents(1), "read back changed");
    assertRejects(Cents.class, new Cents(1), String.class, "v", "read back changed");

    Basket basket = new Basket(new ArrayList<>());
    basket.items.addAll(List.of("a", "b"));
    assertRejects(Basket.class, basket, "too many items");

    var reversed = new TreeSet<String>(Comparator.reverseOrder());
    reversed.add("a");
    assertRejects(
        Containers.class, new Containers(null, null, null, reversed, null, null), "comparator");
  }

  @Test
  void depthOfARowIsLimited() {
    Chain chain = null;
    for (int i = 0; i < 200; i++) {
      chain = new Chain(chain);
    }

    assertThat(readBack(Chain.class, chain)).isEqualTo(chain);
    assertRejects(Chain.class, new Chain(chain), "200 levels");
  }

  @Test
  void rowThatItsOwnDecoderRefusesIsRejected() {
    Table<String, String> table =
        machine.table(
            "t",
            String.class,
            row -> new byte[0],
            _ -> {
              throw new IOException("unreadable");
            });

    assertThatThrownBy(() -> machine.command(() -> table.put("k", "v")))
        .isInstanceOf(CommandRejectedException.class)
        .hasMessageContaining("unreadable");
  }

  record Concrete(HashMap<String, String> map) {}

  record Numbers(long[] numbers) {}

  record Mutable(List<AtomicLong> counters) {}

  record Unsorted(SortedSet<Point> points) {}

  record Twice(String a, @JsonProperty("a") String b) {}

  record Optionals(List<Optional<String>> list) {}

  @Test
  void faultOfATypeFailsAtTheDeclaration() {
    Map.of(
            Concrete.class, "Concrete.map",
            Numbers.class, "Numbers.numbers",
            Mutable.class, "AtomicLong",
            Unsorted.class, "Comparable",
            Twice.class, "two fields",
            Optionals.class, "optional",
            ZonedDateTime.class, "time zone rules",
            List.class, "wrap it",
            Object.class, "use a record")
        .forEach((type, cause) ->
            assertThatThrownBy(() -> machine.cell("c", type))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(cause));
    for (Class<?> type : List.of(Double.class, Basket.class, Chain.class)) {
      assertThatThrownBy(() -> machine.table("t", type, String.class))
          .hasMessageContaining("cannot be a key");
    }
  }
}
