package io.balsa.raft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryCacheTest {
  private static final long LARGE = 1 << 20;

  private static List<Entry> entries(int count, int dataLength) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      entries.add(new Entry(1, i, EntryType.COMMAND, new byte[dataLength]));
    }
    return entries;
  }

  private static long size(List<Entry> entries) {
    return entries.stream().mapToLong(Entry::size).sum();
  }

  @Test
  void rp21_limitsBatchOfTinyEntriesBySizeWithOverhead() {
    EntryCache cache = new EntryCache(LARGE, 0);
    cache.add(entries(10_000, 1));
    List<Entry> batch = cache.get(1, 10_000, 6_500);
    assertThat(batch).isEqualTo(entries(100, 1));
    assertThat(size(batch)).isEqualTo(6_500);
    assertThat(cache.get(101, 150, 6_500)).hasSize(50);
  }

  @Test
  void returnsOneEntryAboveLimit() {
    EntryCache cache = new EntryCache(LARGE, 0);
    cache.add(entries(3, 1_000));
    assertThat(cache.get(2, 3, 1)).hasSize(1);
  }

  @Test
  void st11_returnsLatestEntryOfEachIndex() {
    EntryCache cache = new EntryCache(2 * 65, 0);
    cache.add(entries(5, 1));
    Entry other = new Entry(2, 3, EntryType.COMMAND, new byte[1]);
    cache.add(List.of(other));
    assertThat(cache.has(4)).isFalse();
    assertThat(cache.get(3, 3, LARGE)).containsExactly(other);
    cache.trim(3);
    assertThat(cache.has(2)).as("the replaced entries use no memory").isTrue();
    assertThat(cache.has(1)).isFalse();
    Entry first = new Entry(3, 1, EntryType.COMMAND, new byte[1]);
    cache.add(List.of(first));
    assertThat(cache.has(1)).isTrue();
    assertThat(cache.has(2)).isFalse();
    assertThat(cache.get(1, 1, LARGE)).containsExactly(first);
  }

  @Test
  void trimsOldestDurableEntriesOnly() {
    EntryCache cache = new EntryCache(10 * 65, 0);
    cache.add(entries(30, 1));
    assertThat(cache.trim(5)).as("the entries that are not durable exceed the limit").isTrue();
    assertThat(cache.has(5)).isFalse();
    assertThat(cache.has(6)).isTrue();
    assertThat(cache.trim(30)).isFalse();
    assertThat(cache.has(20)).isFalse();
    assertThat(cache.has(21)).isTrue();
  }

  @Test
  void removedEntriesUseNoMemory() {
    EntryCache cache = new EntryCache(10 * 65, 0);
    cache.add(entries(30, 1));
    cache.removeUpTo(19);
    assertThat(cache.has(19)).isFalse();
    assertThat(cache.trim(0)).as("11 entries exceed the limit").isTrue();
    cache.removeUpTo(20);
    assertThat(cache.trim(0)).isFalse();
    assertThat(cache.get(21, 30, LARGE)).hasSize(10);
  }
}
