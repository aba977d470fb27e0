package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.coordination.MapChanges.Cursor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches see the map as it is, although they get large changes in parts. */
class MapWatchTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final ClusterMap map = cluster.connect().map("m");
  private final Map<String, String> copy = new TreeMap<>();
  private final List<Set<String>> calls = new ArrayList<>();

  @BeforeEach
  void watch() {
    map.watch(changes -> {
      calls.add(changes.keySet());
      changes.forEach(
          (key, entry) -> copy.compute(key, (k, old) -> entry == null ? null : entry.value()));
    });
  }

  private static MapChanges page(long index, Map<String, MapEntry> entries) {
    return new MapChanges(true, entries, Cursor.after(index));
  }

  private static String large(int number) {
    return Integer.toString(number).repeat(10_000);
  }

  @Test
  void reportsLargeUpdateInOneCall() {
    MapUpdate update = map.update();
    for (int i = 100; i < 300; i++) {
      update.put("k" + i, large(i));
    }
    update.execute().join();
    assertThat(copy).hasSize(200).containsEntry("k299", large(299));
    assertThat(map.entries().join()).hasSize(200).containsKey("k299");
    MapUpdate next = map.update().put("k0", "new");
    for (int i = 100; i < 300; i += 2) {
      next.remove("k" + i);
      next.put("k" + (i + 1), large(i));
    }
    calls.clear();
    next.execute().join();
    assertThat(copy).hasSize(101).containsEntry("k299", large(298)).containsEntry("k0", "new");
    assertThat(calls).extracting(Set::size).containsExactly(201);
  }

  @Test
  void reportsEmptyMapAndThenEachUpdate() {
    map.update().put("a", "1").put("b", "1").put("c", "1").execute().join();
    map.update().remove("a").put("b", "2", Lifetime.of(Duration.ofMinutes(1))).execute().join();
    map.remove("absent").join();
    cluster.advance(Duration.ofMinutes(1));
    map.remove("c").join();
    assertThat(calls)
        .containsExactly(
            Set.of(), Set.of("a", "b", "c"), Set.of("a", "b"), Set.of("b"), Set.of("c"));
    assertThat(copy).isEmpty();
  }

  @Test
  void closedWatchReportsNothing() {
    List<Map<String, MapEntry>> reported = new ArrayList<>();
    map.watch(reported::add).close();
    map.put("a", "1").join();
    assertThat(reported).containsExactly(Map.of());
  }

  @Test
  void watchContinuesAfterFailuresOfTheListener() {
    List<String> reported = new ArrayList<>();
    map.watch(changes -> {
      reported.addAll(changes.keySet());
      throw new IllegalStateException("on purpose");
    });
    map.put("a", "1").join();
    map.put("b", "1").join();
    assertThat(reported).containsExactly("a", "b");
  }

  /** Executes no query. */
  private static final class IdleAccess extends UnusedAccess {
    private final List<CompletableFuture<?>> queries = new CopyOnWriteArrayList<>();

    /** Waits for a query, and completes it. */
    @SuppressWarnings("unchecked")
    void answer(int query, MapChanges changes) {
      while (queries.size() <= query) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        Thread.yield();
      }
      ((CompletableFuture<MapChanges>) queries.get(query)).complete(changes);
    }

    @Override
    public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
      CompletableFuture<R> waiting = new CompletableFuture<>();
      queries.add(waiting);
      return waiting;
    }
  }

  /** Refuses the second query. The test runs the timers. */
  private static final class RefusingAccess extends UnusedAccess {
    private final Deque<CompletableFuture<MapChanges>> answers =
        new ArrayDeque<>(
            List.of(
                CompletableFuture.completedFuture(page(1, Map.of())),
                CompletableFuture.failedFuture(NotExecutedException.permanent("not permitted")),
                CompletableFuture.completedFuture(page(2, Map.of("a", new MapEntry("1", 2)))),
                new CompletableFuture<>()));
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private String problem = "";

    void passTime() {
      for (int due = timers.size(); due > 0; due--) {
        timers.remove().run();
      }
    }

    @Override
    public void report(String text) {
      problem = text;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
      return (CompletableFuture<R>) answers.remove();
    }

    @Override
    public CompletableFuture<?> schedule(Duration delay, Runnable task) {
      timers.add(task);
      return new CompletableFuture<>();
    }
  }

  /** The service that the {@code Authorizer} asks can be out of order for some time. */
  @Test
  void watchContinuesAfterARefusal() {
    RefusingAccess access = new RefusingAccess();
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    CompletableFuture<Map<String, String>> copy = process.map("m").localCopy();
    assertThat(access.problem).contains("gets no changes");
    access.passTime();
    assertThat(copy).isCompletedWithValue(Map.of("a", "1"));
  }

  /** The caller of watch has no future that could tell it about the failure. */
  @Test
  void watchContinuesAfterAFailedFirstQuery() {
    RefusingAccess access = new RefusingAccess();
    access.answers.remove();
    List<String> keys = new ArrayList<>();
    new Coordination(access, Duration.ofMinutes(1))
        .map("m")
        .watch(changes -> keys.addAll(changes.keySet()));
    access.passTime();
    assertThat(keys).containsExactly("a");
  }

  @Test
  void failedCopyLeavesNoWatch() {
    RefusingAccess access = new RefusingAccess();
    access.answers.remove();
    assertThat(new Coordination(access, Duration.ofMinutes(1)).map("m").localCopy())
        .isCompletedExceptionally();
    access.passTime();
    assertThat(access.answers).hasSize(2);
  }

  /** On an executor of the service, the node does not notice a callback that blocks. */
  @Test
  void listenerThatDoesNotReturnIsAProblem() {
    RefusingAccess access = new RefusingAccess();
    access.answers.remove();
    access.answers.remove();
    List<String> problems = new ArrayList<>();
    new Coordination(access, Duration.ofMinutes(1))
        .map("m")
        .watch(changes -> {
          for (int i = 0; i < 2; i++) {
            access.passTime();
            problems.add(access.problem);
            access.problem = "";
          }
        });
    access.passTime();
    assertThat(problems).hasSize(2).allMatch(problem -> problem.contains("has not returned"));
    assertThat(access.problem).isEmpty();
  }

  /** A node has room for a limited number of waiting queries. */
  @Test
  void closedWatchLeavesNoQuery() {
    IdleAccess access = new IdleAccess();
    ClusterMap idle = new Coordination(access, Duration.ofMinutes(1)).map("m");
    idle.watch(changes -> {}).close();
    assertThat(access.queries).hasSize(1).allMatch(CompletableFuture::isCancelled);
  }

  /** For example, the service runs its main loop in the callback. */
  @Test
  void copyChangesDuringTheCallbackOfItsFuture() {
    IdleAccess access = new IdleAccess();
    CompletableFuture<Integer> queriesInCallback =
        new Coordination(access, Duration.ofMinutes(1))
            .map("m")
            .localCopy()
            .thenApply(listed -> access.queries.size());
    access.answer(0, page(1, Map.of()));
    assertThat(queriesInCallback).isCompletedWithValue(2);
  }

  @Test
  void closedCoordinationHasNoCopy() {
    Coordination closed = cluster.connect();
    closed.close();
    assertThat(closed.map("m").localCopy()).isCompletedExceptionally();
  }

  @Test
  void immediateResponsesNeedNoStack() {
    ClusterMap busy = cluster.connect().map("busy");
    busy.put("left", "0");
    busy.watch(changes -> {
      int left = Integer.parseInt(changes.get("left").value());
      if (left > 0) {
        busy.put("left", Integer.toString(left - 1));
      }
    });
    busy.put("left", "10000");
    assertThat(busy.get("left").join().value()).isEqualTo("0");
  }
}
