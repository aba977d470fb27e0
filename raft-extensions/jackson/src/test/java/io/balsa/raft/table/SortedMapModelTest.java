package io.balsa.raft.table;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandRejectedException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares tables with a {@link TreeMap} that has the documented order, for each type of key. */
class SortedMapModelTest {
  private static final int SEEDS = 10;
  private static final Comparator<String> TEXT =
      comparing(text -> text.codePoints().toArray(), Arrays::compare);

  enum Size {
    SMALL,
    LARGE,
    L
  }

  record Name(String first, String last) {}

  record Entry(Name name, int number, Size size, String note) {}

  record Kind<K>(Class<K> type, Comparator<K> order, Function<RandomGenerator, K> keys) {
    @Override
    public String toString() {
      return type.getSimpleName();
    }
  }

  static Stream<Kind<?>> kinds() {
    return Stream.of(
        new Kind<>(String.class, TEXT, SortedMapModelTest::text),
        new Kind<>(byte[].class, Arrays::compareUnsigned, SortedMapModelTest::bytes),
        new Kind<>(Long.class, naturalOrder(), SortedMapModelTest::number),
        new Kind<>(int.class, naturalOrder(), random -> Long.hashCode(number(random))),
        new Kind<>(UUID.class, comparing(UUID::toString), r -> new UUID(number(r), number(r))),
        new Kind<>(
            Instant.class,
            naturalOrder(),
            r -> Instant.ofEpochSecond(number(r) >> 9, r.nextInt(3) * 499_999_999L)),
        new Kind<>(
            Duration.class, naturalOrder(), r -> Duration.ofSeconds(number(r), r.nextInt(300))),
        new Kind<>(Size.class, comparing(Size::name), r -> Size.values()[r.nextInt(3)]),
        new Kind<>(
            Entry.class,
            comparing(Entry::name, comparing(Name::first, TEXT).thenComparing(Name::last, TEXT))
                .thenComparing(Entry::number)
                .thenComparing(entry -> entry.size.name())
                .thenComparing(Entry::note, TEXT),
            SortedMapModelTest::entry));
  }

  private static String text(RandomGenerator random) {
    List<String> letters = List.of("\0", "\1", "a", "é", "\uffff", "😀");
    StringBuilder text = new StringBuilder();
    random.ints(random.nextInt(3), 0, letters.size()).forEach(i -> text.append(letters.get(i)));
    return text.toString();
  }

  private static byte[] bytes(RandomGenerator random) {
    byte[] values = {0, 1, 127, -128, -1};
    byte[] bytes = new byte[random.nextInt(4)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = values[random.nextInt(values.length)];
    }
    return bytes;
  }

  private static long number(RandomGenerator random) {
    long[] edges = {0, 255, Integer.MAX_VALUE, Long.MAX_VALUE};
    return edges[random.nextInt(edges.length)] + random.nextInt(-2, 3);
  }

  private static Entry entry(RandomGenerator random) {
    Name name = new Name(text(random), random.nextBoolean() ? "" : "\0");
    return new Entry(name, random.nextInt(-1, 2), Size.values()[random.nextInt(3)], text(random));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  <K> void tableBehavesLikeATreeMap(Kind<K> kind) throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      Scripted machine = new Scripted();
      Table<K, Long> table = machine.table("t", kind.type, Long.class);
      NavigableMap<K, Long> committed = new TreeMap<>(kind.order);
      for (int step = 0; step < 60; step++) {
        NavigableMap<K, Long> before = table.view();
        NavigableMap<K, Long> model = new TreeMap<>(committed);
        Runnable changes =
            () ->
                random.ints(5).forEach(_ -> change(table, model, kind.keys.apply(random), random));
        if (random.nextInt(4) == 0) {
          assertThatThrownBy(() -> machine.command(() -> rejectAfter(changes)))
              .isInstanceOf(CommandRejectedException.class);
        } else {
          machine.command(changes);
          assertSameRows(before, committed, seed);
          committed = model;
        }
        assertSameRows(table.view(), committed, seed);
        compareRanges(table.view(), committed, kind.keys.apply(random), kind.keys.apply(random));
      }

      Scripted restored = new Scripted();
      Table<K, Long> copy = restored.table("t", kind.type, Long.class);
      restored.command(() -> copy.put(kind.keys.apply(random), -1L));
      restored.restoreFrom(machine);
      assertSameRows(copy.view(), committed, seed);
      assertThat(restored.digest()).isEqualTo(machine.digest());
    }
  }

  private static void rejectAfter(Runnable changes) {
    changes.run();
    throw new CommandRejectedException("no");
  }

  private static <K> void change(
      Table<K, Long> table, Map<K, Long> model, K key, RandomGenerator random) {
    long row = random.nextInt(3);
    int choice = random.nextInt(100);
    if (choice == 0) {
      table.clear();
      model.clear();
    } else if (choice < 50) {
      assertThat(table.put(key, row)).isEqualTo(model.put(key, row));
    } else if (choice < 75) {
      assertThat(table.remove(key)).isEqualTo(model.remove(key));
    } else {
      assertThat(table.merge(key, row, (a, b) -> a.equals(b) ? null : a + b))
          .isEqualTo(model.merge(key, row, (a, b) -> a.equals(b) ? null : a + b));
    }
    assertThat(table.get(key)).isEqualTo(model.get(key));
    assertThat(table.getOrDefault(key, 9L)).isEqualTo(model.getOrDefault(key, 9L));
    assertThat(table.containsKey(key)).isEqualTo(model.containsKey(key));
    assertThat(table.size()).isEqualTo(model.size());
  }

  private static <K> void compareRanges(
      NavigableMap<K, Long> view, NavigableMap<K, Long> model, K first, K second) {
    int order = Integer.signum(model.comparator().compare(first, second));
    assertThat(Integer.signum(view.comparator().compare(first, second))).isEqualTo(order);
    K from = order < 0 ? first : second;
    K to = order < 0 ? second : first;
    assertSameRows(view.subMap(from, false, to, true), model.subMap(from, false, to, true), from);
    assertSameRows(view.reversed().tailMap(to, true), model.reversed().tailMap(to, true), to);
    assertThat(view.floorKey(first)).isEqualTo(model.floorKey(first));
  }

  private static void assertSameRows(Map<?, Long> actual, Map<?, Long> expected, Object context) {
    assertThat(actual.keySet().toArray()).as("%s", context).isEqualTo(expected.keySet().toArray());
    assertThat(new ArrayList<>(actual.values())).isEqualTo(new ArrayList<>(expected.values()));
  }

  private static <K> Table<K, Long> filled(Class<K> type, Function<RandomGenerator, K> keys) {
    RandomGenerator random = new SplittableRandom(0);
    Scripted machine = new Scripted();
    Table<K, Long> table = machine.table("t", type, Long.class);
    machine.command(() -> random.longs(300).forEach(row -> table.put(keys.apply(random), row)));
    return table;
  }

  private static <K> void assertPrefix(Table<K, Long> table, Predicate<K> has, Object... prefix) {
    assertThat(table.withPrefix(prefix).keySet().toArray())
        .isEqualTo(table.view().keySet().stream().filter(has).toArray());
  }

  @Test
  void prefixFindsExactlyItsKeys() {
    Table<String, Long> texts = filled(String.class, SortedMapModelTest::text);
    Table<byte[], Long> arrays = filled(byte[].class, SortedMapModelTest::bytes);
    Table<Entry, Long> entries = filled(Entry.class, SortedMapModelTest::entry);
    RandomGenerator random = new SplittableRandom(1);
    for (int i = 0; i < 200; i++) {
      String text = text(random);
      assertPrefix(texts, key -> key.startsWith(text), text);
      byte[] bytes = bytes(random);
      assertPrefix(
          arrays,
          key ->
              key.length >= bytes.length && Arrays.equals(bytes, Arrays.copyOf(key, bytes.length)),
          (Object) bytes);
      Entry entry = entry(random);
      assertPrefix(entries, key -> key.name.equals(entry.name), entry.name);
      assertPrefix(
          entries,
          key -> key.name.equals(entry.name) && key.number == entry.number,
          entry.name,
          entry.number);
    }
  }

  @Test
  void prefixOfAnotherTypeIsRefused() {
    assertThatThrownBy(() -> filled(Entry.class, SortedMapModelTest::entry).withPrefix("ann"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("[String]");
    assertThatThrownBy(() -> filled(Long.class, SortedMapModelTest::number).withPrefix(1L))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void digestNoticesSwappedRowsButNotTheOrderOfWrites() {
    assertThat(digestOf("a", 1, "b", 2)).isEqualTo(digestOf("b", 2, "a", 1));
    assertThat(digestOf("a", 1, "b", 2)).isNotEqualTo(digestOf("a", 2, "b", 1));
  }

  private static long digestOf(String first, long row, String second, long other) {
    Scripted machine = new Scripted();
    Table<String, Long> table = machine.table("t", String.class, Long.class);
    machine.command(() -> table.put(first, row));
    machine.command(() -> table.put(second, other));
    return machine.digest();
  }
}
