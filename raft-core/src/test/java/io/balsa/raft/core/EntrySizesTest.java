package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class EntrySizesTest {
  @Test
  void windowOfSizesMatchesPlainSum() {
    Random random = new Random(7);
    int[] lengths = new int[200_000];
    EntrySizes sizes = new EntrySizes(0, 1 << 16);
    for (int i = 1; i < lengths.length; i++) {
      lengths[i] = random.nextInt(50);
      sizes.add(lengths[i]);
    }
    int last = lengths.length - 1;
    assertThat(sizes.knows(1)).isFalse();
    assertThat(sizes.knows(last - 60_000)).isTrue();
    for (int i = 0; i < 2_000; i++) {
      int first = last - random.nextInt(60_000);
      long max = random.nextInt(20_000);
      long fits = sizes.lastWithin(first, max);
      assertThat(fits == first || sizes.bytes(first, fits) <= max).isTrue();
      assertThat(fits == last || sizes.bytes(first, fits + 1) > max).isTrue();
    }
    sizes.truncate(10);
    assertThat(sizes.knows(9)).isFalse();
    sizes.add(5);
    assertThat(sizes.knows(10)).isTrue();
  }
}
