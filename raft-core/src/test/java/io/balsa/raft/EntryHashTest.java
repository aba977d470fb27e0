package io.balsa.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EntryHashTest {

  /** Deployed digests depend on these values, so never update them. */
  @Test
  void valuesAreThoseOfEveryRelease() {
    assertThat(new EntryHash().add(-42).toLong()).isEqualTo(0xd3c2d786c75b744cL);
    assertThat(new EntryHash().add("").add(new byte[0]).toLong()).isEqualTo(0xb2c11cd808160b4dL);
    assertThat(new EntryHash().add("shard-17").add("Zoë 🙂!").toLong())
        .isEqualTo(0x1ab8092c177caa61L);
    assertThat(new EntryHash().add("Grüße, Zoë".getBytes(UTF_8)).toLong())
        .isEqualTo(0x9a197f7ea2436996L);
    assertThat(new EntryHash().add((String) null).add((byte[]) null).toLong())
        .isEqualTo(0xa706dd2f4d197e6fL);
  }

  /** Null is the single word 0. */
  @Test
  void stepIsThatOfSplitMix64() {
    assertThat(new EntryHash().add((String) null).toLong())
        .isEqualTo(new SplittableRandom(0).nextLong());
  }

  @Test
  void orderBoundariesAndTypesMatter() {
    Stream<EntryHash> entries =
        Stream.of(
            new EntryHash(),
            new EntryHash().add(0),
            new EntryHash().add(0).add(0),
            new EntryHash().add(""),
            new EntryHash().add(new byte[0]),
            new EntryHash().add((String) null),
            new EntryHash().add("abc"),
            new EntryHash().add("abc").add(""),
            new EntryHash().add("abc").add((String) null),
            new EntryHash().add("ab").add("c"),
            new EntryHash().add("a").add("bc"),
            new EntryHash().add("bc").add("a"),
            new EntryHash().add("Aa"),
            new EntryHash().add("BB"), // has the same hashCode
            new EntryHash().add(new byte[1]).add(new byte[2]),
            new EntryHash().add(new byte[2]).add(new byte[1]));
    assertThat(entries.map(EntryHash::toLong)).doesNotHaveDuplicates();
  }

  @Test
  void everyElementMatters() {
    List<Long> hashes = new ArrayList<>();
    for (int length = 1; length <= 25; length++) {
      for (int i = 0; i < length; i++) {
        for (int value : new int[] {1, -1}) {
          byte[] bytes = new byte[length];
          char[] chars = new char[length];
          bytes[i] = (byte) value;
          chars[i] = (char) value;
          hashes.add(new EntryHash().add(bytes).toLong());
          hashes.add(new EntryHash().add(new String(chars)).toLong());
        }
      }
    }
    assertThat(hashes).doesNotHaveDuplicates();
  }

  static Stream<ToLongBiFunction<String, Integer>> formulas() {
    return Stream.of(
        (key, n) -> new EntryHash().add(key).add(n).toLong(),
        (key, n) -> new EntryHash().add(key).add("worker-" + n).toLong(),
        (key, n) -> new EntryHash().add(key).add(("worker-" + n).getBytes(UTF_8)).toLong());
  }

  @ParameterizedTest
  @MethodSource("formulas")
  void sumNoticesSwapsAndTransfers(ToLongBiFunction<String, Integer> hash) {
    Random random = new Random(1);
    for (int i = 0; i < 100_000; i++) {
      int key = random.nextInt(10_000);
      String a = "job-" + key;
      String b = "job-" + (key + random.nextInt(1, 100));
      int x = random.nextInt(1, 5);
      int y = random.nextInt(5, 9);
      assertThat(hash.applyAsLong(a, x) + hash.applyAsLong(b, y))
          .isNotEqualTo(hash.applyAsLong(a, y) + hash.applyAsLong(b, x))
          .isNotEqualTo(hash.applyAsLong(a, x - 1) + hash.applyAsLong(b, y + 1));
    }
  }
}
