package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers see only states that the map had, although the map changes between its pages. */
class MapStatesTest {
  /** About 17 such values fill a page. */
  private static final String LARGE = "x".repeat(60_000);

  private final SteppedAccess access = new SteppedAccess();
  private final ClusterMap map = new Coordination(access, Duration.ofMinutes(1)).map("m");
  private final List<Map<String, String>> history = new ArrayList<>(List.of(Map.of()));
  private CoordinationState state = new CoordinationState();
  private long index;

  /** Executes the queries when the test says so, and encodes them like a client. */
  private final class SteppedAccess extends UnusedAccess {
    private final Queue<Runnable> queries = new ArrayDeque<>();
    private Object clusterId = "first";

    void step() {
      for (int left = queries.size(); left > 0; left--) {
        queries.remove().run();
      }
    }

    void finish() {
      IntStream.range(0, 20).forEach(i -> step());
    }

    @Override
    public Object clusterId() {
      return clusterId;
    }

    @Override
    public <R> CompletableFuture<R> read(CoordinationQuery<R> query) {
      CompletableFuture<R> result = new CompletableFuture<>();
      queries.add(() -> result.complete(query.decodeResult(state.query(query.encode()))));
      return result;
    }

    @Override
    public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
      CompletableFuture<R> result = new CompletableFuture<>();
      queries.add(
          new Runnable() {
            @Override
            public void run() {
              byte[] bytes = state.query(query.encode());
              if (bytes == null) {
                queries.add(this);
              } else {
                result.complete(query.decodeResult(bytes));
              }
            }
          });
      return result;
    }
  }

  /** Gives a range of keys a value in one update, or removes them. */
  private void write(int from, int to, @Nullable String value) {
    List<Change> changes =
        IntStream.range(from, to)
            .mapToObj(i -> new Change("k" + i, value, MapTable.ANY, Lifetime.UNLIMITED))
            .toList();
    state.maps().write(CommandContext.of(++index), new Write("m", changes));
    Map<String, String> next = new HashMap<>(present());
    changes.forEach(change -> next.compute(change.key(), (key, old) -> value));
    history.add(next);
  }

  private Map<String, String> present() {
    return history.get(history.size() - 1);
  }

  private void restoreSnapshot() throws IOException {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    state.snapshot().writeTo(image);
    state = new CoordinationState();
    state.restore(new ByteArrayInputStream(image.toByteArray()));
  }

  private static Map<String, String> values(Map<String, MapEntry> entries) {
    Map<String, String> values = new TreeMap<>();
    entries.forEach((key, entry) -> values.put(key, entry.value()));
    return values;
  }

  /** Compares no maps in the assertion, because its message would have megabytes. */
  private void assertPresent(Map<String, String> seen) {
    assertThat(seen.equals(present())).as("equals the map").isTrue();
  }

  private int assertInHistory(Map<String, String> seen, int first) {
    int found = history.subList(first, history.size()).indexOf(seen);
    assertThat(found).as("position among the states from %d on", first).isNotNegative();
    return first + found;
  }

  @Test
  void copyShowsALargeUpdateAtOnce() {
    write(0, 20, "old");
    CompletableFuture<Map<String, String>> copy = map.localCopy();
    access.step();
    write(0, 20, LARGE);
    for (int i = 0; i < 20; i++) {
      access.step();
      assertInHistory(copy.join(), 1);
    }
    assertPresent(copy.join());
  }

  @Test
  void entriesContainAWholeUpdateBetweenTwoPages() {
    write(0, 20, LARGE);
    CompletableFuture<NavigableMap<String, MapEntry>> entries = map.entries();
    access.step();
    write(0, 20, "new");
    access.finish();
    assertPresent(values(entries.join()));
  }

  /** The new cluster uses the same versions. */
  @Test
  void entriesComeFromOneCluster() {
    write(0, 20, LARGE);
    CompletableFuture<NavigableMap<String, MapEntry>> entries = map.entries();
    access.step();
    state = new CoordinationState();
    index = 0;
    access.clusterId = "second";
    write(0, 20, "new");
    access.finish();
    assertPresent(values(entries.join()));
  }

  @Test
  void viewsOfACopyKeepTheirState() {
    write(0, 2, "old");
    CompletableFuture<Map<String, String>> copy = map.localCopy();
    access.step();
    var entries = copy.join().entrySet().iterator();
    var keys = copy.join().keySet().stream();
    var values = copy.join().values().stream();
    write(0, 3, "new");
    access.step();
    assertThat(entries)
        .toIterable()
        .containsExactly(Map.entry("k0", "old"), Map.entry("k1", "old"));
    assertThat(keys).containsExactly("k0", "k1");
    assertThat(values).containsExactly("old", "old");
    assertPresent(copy.join());
  }

  @Test
  @Tag("slow")
  void readersSeeStatesInTheirOrderDuringRandomChanges() throws IOException {
    RandomGenerator random = new SplittableRandom(1);
    CompletableFuture<Map<String, String>> copy = map.localCopy();
    CompletableFuture<NavigableMap<String, MapEntry>> entries = map.entries();
    Map<String, String> watched = new HashMap<>();
    map.watch(changes ->
        changes.forEach((key, entry) ->
            watched.compute(key, (k, old) -> entry == null ? null : entry.value())));
    int copied = 0;
    int reported = 0;
    int called = 0;
    for (int round = 0; round < 300; round++) {
      int from = random.nextInt(50);
      int to = from + 1 + random.nextInt(30);
      switch (random.nextInt(20)) {
        case 0 -> restoreSnapshot();
        case 1 -> write(0, 80, null);
        case 2, 3 -> write(from, to, null);
        case 4, 5 -> write(from, to, "v" + round);
        case 6, 7, 8, 9 -> write(from, to, round + LARGE);
        default -> access.step();
      }
      copied = assertInHistory(copy.getNow(Map.of()), copied);
      reported = assertInHistory(watched, reported);
      if (entries.isDone()) {
        assertInHistory(values(entries.join()), called);
        called = history.size() - 1;
        entries = map.entries();
      }
    }
    access.finish();
    assertPresent(copy.join());
    assertPresent(watched);
  }
}
