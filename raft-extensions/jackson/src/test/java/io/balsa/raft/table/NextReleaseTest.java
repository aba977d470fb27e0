package io.balsa.raft.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Pairs of releases, of which one restores a snapshot of the other. */
class NextReleaseTest {
  private static final class Release<K, V> extends Scripted {
    final Table<K, V> rows;

    Release(Class<K> keys, Class<V> type) {
      rows = table("accounts", keys, type);
    }

    Release<K, V> with(K key, V row) {
      command(() -> rows.put(key, row));
      return this;
    }
  }

  @SuppressWarnings("unchecked")
  private static <V> Release<String, V> storing(V row) {
    return new Release<>(String.class, (Class<V>) row.getClass()).with("k", row);
  }

  private static <V> V restored(Scripted old, Class<V> type) throws IOException {
    Release<String, V> next = new Release<>(String.class, type);
    next.restoreFrom(old);
    assertThat(next.digest()).isEqualTo(old.digest());
    return next.rows.get("k");
  }

  private static void assertFails(Object row, Class<?> type, String... names) {
    assertThatThrownBy(() -> restored(storing(row), type))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("\"accounts\"")
        .hasMessageContainingAll(names);
  }

  record Account(String owner, long cents) {}

  record Larger(
      Set<String> tags, long cents, String owner, int limit, String note, Optional<Long> bonus) {}

  @Test
  void newFieldChangesNothingUntilItHasAValue() throws IOException {
    Larger unused = new Larger(Set.of(), 5, "ann", 0, null, Optional.empty());
    Account account = new Account("ann", 5);

    assertThat(storing(unused).digest()).isEqualTo(storing(account).digest());
    assertThat(restored(storing(account), Larger.class)).isEqualTo(unused);
    assertThat(restored(storing(unused), Account.class)).isEqualTo(account);
    assertFails(new Larger(null, 5, "ann", 0, "", null), Account.class, "\"note\"", "Account");
  }

  @Test
  void newTableChangesNothingUntilItHasARow() throws IOException {
    Release<String, Account> next = new Release<>(String.class, Account.class);
    Cell<Long> added = next.cell("added", Long.class);
    next.with("k", new Account("ann", 5));
    assertThat(restored(next, Account.class)).isEqualTo(new Account("ann", 5));

    next.command(() -> added.set(0L));
    assertThatThrownBy(() -> restored(next, Account.class))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("\"added\", which this release does not declare");

    next.command(added::clear);
    assertThat(next.image()).isEqualTo(storing(new Account("ann", 5)).image());
  }

  record Renamed(String holder, long cents) {}

  record RenamedWell(@JsonProperty("owner") String holder, long cents) {}

  @Test
  void renamedFieldNeedsItsStoredName() throws IOException {
    assertFails(new Account("ann", 5), Renamed.class, "\"owner\"", "Renamed");
    assertThat(restored(storing(new Account("ann", 5)), RenamedWell.class).holder).isEqualTo("ann");
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Careless(long cents) {}

  @JsonIgnoreProperties({"owner", "tags"})
  record Smaller(long cents) {}

  @Test
  void removedFieldMustBeNamed() throws IOException {
    assertFails(new Account("ann", 5), Careless.class, "\"owner\"");
    Larger old = new Larger(Set.of("x"), 5, "ann", 0, null, null);
    assertThat(restored(storing(old), Smaller.class)).isEqualTo(new Smaller(5));
  }

  record OfText(String value) {}

  record OfInt(int value) {}

  record OfLong(long value) {}

  record OfBox(Long value) {}

  record OfFloat(float value) {}

  record OfDouble(double value) {}

  record OfDecimal(BigDecimal value) {}

  record OfFlag(boolean value) {}

  record OfBytes(byte[] value) {}

  record OfList(List<String> value) {}

  record OfSet(Set<String> value) {}

  record OfMap(Map<String, String> value) {}

  record OfRecord(OfText value) {}

  @Test
  void retypedFieldFails() {
    List<Record> rows =
        List.of(
            new OfText("AAAA"),
            new OfLong(0),
            new OfBox(0L),
            new OfFloat(1.5f),
            new OfDecimal(BigDecimal.ONE),
            new OfSet(Set.of("a")),
            new OfDouble(1.5),
            new OfFlag(true),
            new OfBytes(new byte[3]),
            new OfList(List.of("a", "b")),
            new OfMap(Map.of("a", "b")),
            new OfRecord(new OfText("a")));
    for (Record row : rows) {
      for (Record other : rows) {
        if (row != other) {
          assertFails(row, other.getClass(), "row.value was stored as");
        }
      }
    }
  }

  @Test
  void widthOfAnIntegerMayChangeIfTheValuesFit() throws IOException {
    assertFails(new OfLong(1L << 40), OfInt.class, "OfInt.value");
    assertThat(restored(storing(new OfInt(7)), OfLong.class)).isEqualTo(new OfLong(7));
  }

  record Texts(Map<String, List<OfText>> parts, Texts next) {}

  record Flags(Map<String, List<OfFlag>> parts, Flags next) {}

  @Test
  void retypedFieldFailsAtAnyDepthAndWithoutAValue() {
    assertFails(new Texts(null, null), Flags.class, "row.parts[].value[].value", "String");
  }

  record Chain(long value, Chain next) {}

  record Head(long value, OfBox next) {}

  @Test
  void retypedFieldFailsBelowARecursion() {
    assertFails(new Chain(1, new Chain(0, null)), Head.class, "row.next.value");
  }

  record Owners(Set<Account> all) {}

  record Amounts(Set<Smaller> all) {}

  @Test
  void removedFieldCannotMergeElements() {
    Owners old = new Owners(Set.of(new Account("ann", 5), new Account("bob", 5)));
    assertFails(old, Amounts.class, "Amounts.all", "would lose");
  }

  @Test
  void tableKeepsItsKindOfRows() {
    Scripted own = new Scripted();
    own.table("accounts", String.class, row -> row, (byte[] bytes) -> bytes);

    assertThatThrownBy(() -> own.restoreFrom(storing(new byte[3])))
        .hasMessageContaining("row was stored as byte[], but is now own format");
  }

  record Stricter(String owner, long cents) {
    Stricter {
      if (cents < 0) {
        throw new IllegalArgumentException("overdrawn");
      }
    }
  }

  @Test
  void stricterConstructorFails() {
    assertFails(new Account("ann", -5), Stricter.class, "constructor of Stricter", "overdrawn");
  }

  enum Color {
    RED,
    GREY
  }

  enum Respelled {
    GRAY,
    RED
  }

  enum RespelledWell {
    @JsonProperty("GREY")
    GRAY
  }

  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  sealed interface Figure {}

  record Disc(int radius) implements Figure {}

  @Test
  void renamedConstantOrSubtypeFails() throws IOException {
    assertFails(Color.GREY, Respelled.class, "GREY");
    assertThat(restored(storing(Color.GREY), RespelledWell.class)).isEqualTo(RespelledWell.GRAY);

    Scripted keys = new Release<>(Color.class, String.class).with(Color.GREY, "");
    assertThatThrownBy(() -> new Release<>(Respelled.class, String.class).restoreFrom(keys))
        .hasMessageContainingAll("a key of the table \"accounts\"", "GREY");

    Scripted shapes = new Release<>(String.class, Shape.class).with("k", new Circle(1));
    assertThatThrownBy(() -> restored(shapes, Figure.class)).hasMessageContaining("Circle");
  }

  record ByOwner(String owner, String id) {}

  record ById(String id, String owner) {}

  record ByHolder(@JsonProperty("owner") String holder, String id) {}

  @Test
  void keysKeepTheirShape() throws IOException {
    Scripted old = new Release<>(ByOwner.class, String.class).with(new ByOwner("ann", "1"), "v");
    for (Class<?> keys : List.of(ById.class, String.class, byte[].class)) {
      assertThatThrownBy(() -> new Release<>(keys, String.class).restoreFrom(old))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll("\"accounts\"", "(owner: text, id: text)");
    }

    Release<ByHolder, String> renamed = new Release<>(ByHolder.class, String.class);
    renamed.restoreFrom(old);
    assertThat(renamed.rows.get(new ByHolder("ann", "1"))).isEqualTo("v");
  }

  @Test
  void rowWithAnotherSpellingStillOpens() throws IOException {
    String image = new String(storing(new OfText("a\nb")).image(), StandardCharsets.ISO_8859_1);
    String respelled = image.replace(":\"a\\u000ab\"", ":    \"a\\nb\"");
    assertThat(respelled).isNotEqualTo(image).hasSameSizeAs(image);

    Release<String, OfText> next = new Release<>(String.class, OfText.class);
    next.restore(new ByteArrayInputStream(respelled.getBytes(StandardCharsets.ISO_8859_1)));
    assertThat(next.rows.get("k")).isEqualTo(new OfText("a\nb"));
  }
}
