package io.balsa.raft.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.UnknownCommandException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class KeyValueStoreTest {
  private static final int OPERATIONS = 2_000;

  private final KeyValueStore store = new KeyValueStore();
  private long index;

  /** A reference implementation with a TreeMap from keys to "version value". */
  private static final class ReferenceStore {
    private final Map<String, String> map = new TreeMap<>();

    KeyValueResult apply(long index, KeyValueCommand change) {
      String found = map.get(change.key());
      long version = found == null ? 0 : Long.parseLong(found.split(" ")[0]);
      if (change.expected() >= 0 && change.expected() != version) {
        return new KeyValueResult(KeyValueResult.Result.CONFLICT, version);
      } else if (change instanceof KeyValueCommand.Put put) {
        map.put(change.key(), index + " " + text(put.value()));
        return new KeyValueResult(KeyValueResult.Result.DONE, index);
      }
      map.remove(change.key());
      return new KeyValueResult(KeyValueResult.Result.DONE, version);
    }
  }

  @Test
  void matchesTreeMap() {
    RandomGenerator random = new SplittableRandom(1);
    ReferenceStore reference = new ReferenceStore();
    for (int i = 0; i < OPERATIONS; i++) {
      KeyValueCommand change = change(random);
      index += random.nextInt(2);
      assertThat(apply(change))
          .as("%d %s", index, change)
          .isEqualTo(reference.apply(index, change));
    }
    assertThat(content(store)).isEqualTo(reference.map);
  }

  /** Returns a random command. Many of the conditional ones expect the current version. */
  private KeyValueCommand change(RandomGenerator random) {
    String key = "k" + random.nextInt(60);
    KeyValueStore.Versioned found = store.entries.get(key);
    long version = found == null ? 0 : found.version();
    long expected =
        switch (random.nextInt(6)) {
          case 0 -> random.nextLong(0, index + 1);
          case 1, 2 -> version;
          default -> KeyValueCommand.ANY;
        };
    return random.nextInt(3) == 0
        ? new KeyValueCommand.Delete(key, expected)
        : new KeyValueCommand.Put(key, bytes("v" + random.nextInt()), expected);
  }

  @Test
  void conflictChangesNothing() {
    assertThat(put("a", "1", 5)).isEqualTo(new KeyValueResult(KeyValueResult.Result.CONFLICT, 0));
    KeyValueResult first = put("a", "1", KeyValueCommand.ABSENT);
    assertThat(first).isEqualTo(new KeyValueResult(KeyValueResult.Result.DONE, index));
    assertThat(put("a", "2", KeyValueCommand.ABSENT))
        .isEqualTo(new KeyValueResult(KeyValueResult.Result.CONFLICT, first.version()));
    assertThat(put("a", "3", first.version()).result()).isEqualTo(KeyValueResult.Result.DONE);
    assertThat(put("a", "4", first.version()).result()).isEqualTo(KeyValueResult.Result.CONFLICT);
    assertThat(content(store)).isEqualTo(Map.of("a", index - 1 + " 3"));
  }

  @Test
  void recreatedKeyGetsNewVersion() {
    long old = put("a", "1").version();
    apply(new KeyValueCommand.Delete("a", old));
    put("a", "1");
    assertThat(apply(new KeyValueCommand.Delete("a", old)).result())
        .isEqualTo(KeyValueResult.Result.CONFLICT);
  }

  @Test
  void rejectsInvalidCommands() {
    byte[] good = new KeyValueCommand.Put("key", bytes("value"), 0).encode();
    List<byte[]> invalid = new ArrayList<>();
    for (int length = 0; length < good.length - 5; length++) {
      invalid.add(Arrays.copyOf(good, length));
    }
    invalid.add(new KeyValueCommand.Put("", bytes("value"), 0).encode());
    invalid.add(
        new KeyValueCommand.Put("k".repeat(KeyValueCommand.MAX_KEY + 1), bytes("value"), 0)
            .encode());
    invalid.add(new KeyValueCommand.Put("k", new byte[KeyValueCommand.MAX_VALUE + 1], 0).encode());
    invalid.add(new KeyValueCommand.Put("k", bytes("value"), -2).encode());
    byte[] delete = new KeyValueCommand.Delete("key", KeyValueCommand.ANY).encode();
    invalid.add(Arrays.copyOf(delete, delete.length + 1));
    byte[] notUtf8 = delete.clone();
    notUtf8[notUtf8.length - 1] = (byte) 0xff;
    invalid.add(notUtf8);
    for (byte[] command : invalid) {
      assertThatThrownBy(() -> store.apply(CommandContext.of(++index), command))
          .isInstanceOf(CommandRejectedException.class);
    }
    assertThat(store.entries.size()).isZero();
  }

  @Test
  void refusesCommandsOfLaterVersions() {
    byte[] unknown = {4, 0, 1, 'k'};
    assertThatThrownBy(() -> store.apply(CommandContext.of(1), unknown))
        .isInstanceOf(UnknownCommandException.class)
        .hasMessageContaining("kind 4");
  }

  @Test
  void appendsUpToTheLargestValue() {
    KeyValueCommand.Append append =
        new KeyValueCommand.Append("a", bytes("12"), KeyValueCommand.ANY);
    apply(append);
    apply(append);
    assertThat(store.entries.get("a").value()).isEqualTo(bytes("1212"));
    byte[] most = new byte[KeyValueCommand.MAX_VALUE - 3];
    assertThat(apply(new KeyValueCommand.Append("a", most, KeyValueCommand.ANY)).result())
        .isEqualTo(KeyValueResult.Result.TOO_LARGE);
    assertThat(store.entries.get("a").value()).isEqualTo(bytes("1212"));
  }

  @Test
  void acceptsLargestKeyAndValue() {
    KeyValueCommand.Put largest =
        new KeyValueCommand.Put(
            "k".repeat(KeyValueCommand.MAX_KEY),
            new byte[KeyValueCommand.MAX_VALUE],
            KeyValueCommand.ANY);
    assertThat(largest.encode().length).isLessThan(KeyValueCommand.MAX_COMMAND);
    assertThat(apply(largest).result()).isEqualTo(KeyValueResult.Result.DONE);
    assertThat(apply(new KeyValueCommand.Put("empty", new byte[0], 0)).result())
        .isEqualTo(KeyValueResult.Result.DONE);
  }

  @Test
  void returnsValueAndVersionOfQueriedKey() {
    long version = put("a", "one").version();
    KeyValueStore.Versioned found = KeyValueStore.found(store.query(bytes("a"))).orElseThrow();
    assertThat(found.version()).isEqualTo(version);
    assertThat(found.value()).isEqualTo(bytes("one"));
    assertThat(KeyValueStore.found(store.query(bytes("b")))).isEmpty();
  }

  @Test
  void rejectsInvalidQuery() {
    for (byte[] query : new byte[][] {{}, {(byte) 0xff}, new byte[KeyValueCommand.MAX_KEY + 1]}) {
      assertThatThrownBy(() -> store.query(query)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  private KeyValueResult put(String key, String value) {
    return put(key, value, KeyValueCommand.ANY);
  }

  private KeyValueResult put(String key, String value, long expected) {
    return apply(new KeyValueCommand.Put(key, bytes(value), expected));
  }

  private KeyValueResult apply(KeyValueCommand change) {
    return KeyValueStore.CODEC.decodeResult(
        store.apply(CommandContext.of(++index), change.encode()));
  }

  private static Map<String, String> content(KeyValueStore store) {
    Map<String, String> content = new LinkedHashMap<>();
    store
        .entries
        .view()
        .forEach((key, row) -> content.put(key, row.version() + " " + text(row.value())));
    return content;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
