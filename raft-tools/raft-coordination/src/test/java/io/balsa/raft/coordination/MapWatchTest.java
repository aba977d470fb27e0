package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.coordination.CoordinationQuery.AwaitChanges;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches see the map as it is, although they get large changes in parts. */
class MapWatchTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final ClusterMap map = cluster.connect().map("m");
  private final Map<String, String> copy = new TreeMap<>();
  private final List<String> calls = new ArrayList<>();

  @BeforeEach
  void watch() {
    map.watch(
        (key, entry) -> {
          calls.add(key);
          String before = entry == null ? copy.remove(key) : copy.put(key, entry.value());
          assertThat(entry == null ? before : entry).as(key).isNotNull();
        });
  }

  private static String large(int number) {
    return Integer.toString(number).repeat(10_000);
  }

  @Test
  void reportsLargeUpdate() {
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
    assertThat(calls).as("each change once").hasSize(201).doesNotHaveDuplicates();
  }

  /** The listener closes the watch while it gets a change. */
  @Test
  void closedWatchReportsNothing() {
    List<String> reported = new ArrayList<>();
    List<MapWatch> watches = new ArrayList<>();
    watches.add(
        map.watch(
            (key, entry) -> {
              reported.add(key);
              watches.forEach(MapWatch::close);
            }));
    map.update().put("a", "1").put("b", "1").execute().join();
    map.put("c", "1").join();
    assertThat(reported).containsExactly("a");
    assertThat(calls).containsExactly("a", "b", "c");
  }

  /** A map without changes is not listed again, even if the changes are forgotten. */
  @Test
  void reportsChangesAfterManyInOtherMaps() {
    map.put("a", "1").join();
    map.put("b", "1", Lifetime.of(Duration.ofMinutes(1))).join();
    ClusterMap other = cluster.connect().map("other");
    for (int i = 0; i <= ChangeLog.SIZE; i++) {
      other.put("k" + i % 10, "v").join();
    }
    calls.clear();
    cluster.advance(Duration.ofMinutes(1));
    assertThat(calls).containsExactly("b");
    map.remove("a").join();
    assertThat(copy).isEmpty();
  }

  /** A queue of jobs has a further key after each round trip. */
  @Test
  void listingEndsAlthoughAscendingKeysAreAdded() {
    map.put("job", "v").join();
    for (int i = 0; i <= ChangeLog.SIZE; i++) {
      map.put("flag", "old").join();
    }
    List<String> reported = new ArrayList<>();
    map.watch(
        (key, entry) -> {
          reported.add(key);
          if (key.equals("job")) {
            map.put("flag", "new");
          }
          if (key.startsWith("job") && key.length() < 20) {
            map.put(key + "1", "v");
          }
        });
    assertThat(reported).hasSize(20).startsWith("flag", "job", "flag");
  }

  @Test
  void copyIsEqualAfterRandomChanges() {
    map.put("k0", "v").join();
    Map<String, String> local = map.localCopy().join();
    assertThat(local).containsOnlyKeys("k0");
    RandomGenerator random = new SplittableRandom(1);
    for (int i = 0; i < 1_000; i++) {
      String key = "k" + random.nextInt(20);
      if (random.nextBoolean()) {
        map.put(key, "v" + i).join();
      } else {
        map.remove(key).join();
      }
      MapEntry entry = map.get(key).join();
      assertThat(copy.get(key)).isEqualTo(entry == null ? null : entry.value());
    }
    assertThat(local).isEqualTo(copy);
  }

  @Test
  void watchContinuesAfterFailuresOfTheListener() {
    List<String> reported = new ArrayList<>();
    map.watch(
        (key, entry) -> {
          reported.add(key);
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
                CompletableFuture.completedFuture(new MapChanges(1, true, false, new TreeMap<>())),
                CompletableFuture.failedFuture(NotExecutedException.permanent("not permitted")),
                CompletableFuture.completedFuture(
                    new MapChanges(
                        2,
                        false,
                        false,
                        new TreeMap<>(Map.of("a", new MapTable.Entry("1", 2, 0, 0))))),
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
    new Coordination(access, Duration.ofMinutes(1)).map("m").watch((key, entry) -> keys.add(key));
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
        .watch(
            (key, entry) -> {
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
    idle.watch((key, entry) -> {}).close();
    assertThat(access.queries).hasSize(1).allMatch(CompletableFuture::isCancelled);
  }

  /** A backup was restored, or a group of hosts was deleted and created again. */
  @Test
  void watchOfAReplacedClusterGetsItsEntries() {
    map.put("a", "1").join();
    RequestSender sender = cluster.connect().sender();
    long ofEarlierCluster = 1_000;
    for (String name : List.of("m", "map without entries")) {
      MapChanges changes = sender.read(new AwaitChanges(name, ofEarlierCluster, "")).join();
      assertThat(changes).as(name).isNotNull();
      assertThat(changes.isListing()).isTrue();
      assertThat(changes.index()).isLessThan(ofEarlierCluster);
    }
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
    access.answer(0, new MapChanges(1, true, false, new TreeMap<>()));
    assertThat(queriesInCallback).isCompletedWithValue(2);
  }

  /** A second query could see a part of a later update. */
  @Test
  void readsASmallMapInOneQuery() {
    Deque<MapChanges> answers = new ArrayDeque<>();
    answers.add(
        new MapChanges(
            1, true, false, new TreeMap<>(Map.of("a", new MapTable.Entry("1", 1, 0, 0)))));
    ClusterAccess access =
        new UnusedAccess() {
          @Override
          @SuppressWarnings("unchecked")
          public <R> CompletableFuture<R> read(CoordinationQuery<R> query) {
            return CompletableFuture.completedFuture((R) answers.remove());
          }
        };
    assertThat(new Coordination(access, Duration.ofMinutes(1)).map("m").entries().join())
        .containsOnlyKeys("a");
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
    busy.watch(
        (key, entry) -> {
          int left = Integer.parseInt(entry.value());
          if (left > 0) {
            busy.put(key, Integer.toString(left - 1));
          }
        });
    busy.put("left", "10000");
    assertThat(busy.get("left").join().value()).isEqualTo("0");
  }
}
