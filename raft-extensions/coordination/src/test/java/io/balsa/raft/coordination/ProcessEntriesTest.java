package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.Session;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries with the lifetime of a process survive its sessions. */
class ProcessEntriesTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination ann = cluster.connect();
  private final Coordination bob = cluster.connect();

  private String value() {
    MapEntry entry = bob.map("m").get("k").join();
    return entry == null ? null : entry.value();
  }

  @Test
  void returnAfterEachLostSession() {
    ann.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    for (int i = 0; i < 3; i++) {
      cluster.loseSession(ann);
      assertThat(value()).isEqualTo("ann");
    }
    ann.close();
    assertThat(value()).isNull();
  }

  @Test
  void doNotReplaceEntryOfAnotherProcess() {
    ann.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    bob.map("m").put("k", "bob").join();
    cluster.loseSession(ann);
    assertThat(value()).isEqualTo("bob");
    bob.map("m").remove("k").join();
    cluster.loseSession(ann);
    assertThat(value()).as("forgotten").isNull();
  }

  @Test
  void endWhenTheProcessRemovesThem() {
    ann.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    ann.map("m").remove("k").join();
    cluster.loseSession(ann);
    assertThat(value()).isNull();
  }

  @Test
  void returnAfterLostResponse() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    access.losesNextResponse = true;
    process.sender().session().join().close();
    assertThat(access.ended).hasSize(2);
    access.ended.forEach(Session::close);
    assertThat(value()).isEqualTo("ann");
  }

  @Test
  void returnAfterAnUpdateWithUnknownOutcome() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    ClusterMap map = new Coordination(access, Duration.ofMinutes(1)).map("m");
    map.put("k", "old", Lifetime.ofProcess()).join();
    access.losesNextResponse = true;
    assertThat(map.put("k", "new", Lifetime.ofProcess())).isCompletedExceptionally();
    access.passTime();
    access.ended.forEach(Session::close);
    assertThat(value()).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neverReplaceAnUpdateWhoseResponseIsLate(boolean clusterEndsSessionFirst) {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("k", "old", Lifetime.ofProcess()).join();
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    CompletableFuture<?> update = process.map("m").put("k", "new", Lifetime.ofProcess());
    Queue<Runnable> tasks = new ArrayDeque<>();
    access.elsewhere = tasks::add;
    process.sender().session().join().close();
    if (clusterEndsSessionFirst) {
      access.ended.forEach(Session::close);
    }
    runAll(tasks);
    assertThat(value()).isNotEqualTo("old");
    response.complete(null);
    runAll(tasks);
    access.passTime();
    runAll(tasks);
    access.ended.forEach(Session::close);
    assertThat(update).isCompleted();
    assertThat(value()).isEqualTo("new");
  }

  @Test
  void stayRemovedIfTheResponseToTheRemovalIsLate() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    process.map("m").remove("k");
    process.sender().session().join().close();
    response.complete(null);
    assertThat(value()).isNull();
  }

  /** The network has delayed the write, and lost the request to close its session. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void returnAfterAFailedWriteIsExecutedLate(boolean isFirstWrite) {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    ClusterMap map = new Coordination(access, Duration.ofMinutes(1)).map("m");
    map.put(isFirstWrite ? "other" : "k", "old", Lifetime.ofProcess()).join();
    access.losesNextResponse = true;
    map.put("k", "new", Lifetime.ofProcess());
    map.put("k", "repeated", Lifetime.ofProcess()).join();
    access.passTime();
    Change late = new Change("k", "new", MapTable.ANY, Lifetime.ofProcess());
    new Write("m", List.of(late)).send(access.ended.get(0)::propose).join();
    access.ended.forEach(Session::close);
    for (int i = 0; i < 5; i++) {
      access.passTime();
    }
    assertThat(value()).isEqualTo("repeated");
    assertThat(access.timers).as("the checks end").isEmpty();
  }

  @Test
  void waitOnlyOnceForTheirRestoration() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    Queue<Runnable> tasks = new ArrayDeque<>();
    access.elsewhere = tasks::add;
    for (int i = 0; i < 10; i++) {
      process.sender().session().join().close();
    }
    access.ended.forEach(Session::close);
    AtomicInteger commands = new AtomicInteger();
    access.duringCommand = commands::incrementAndGet;
    runAll(tasks);
    assertThat(commands).hasValue(1);
  }

  @Test
  void followTheLowerVersionsOfAnotherCluster() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    for (int i = 0; i < 10; i++) {
      process.map("m").put("k", "old", Lifetime.ofProcess()).join();
    }
    access.cluster = new LocalCoordination().connect().sender().access();
    access.clusterId = "second";
    process.sender().session().join().close();
    process.map("m").put("k", "new", Lifetime.ofProcess()).join();
    process.sender().session().join().close();
    access.ended.forEach(Session::close);
    assertThat(process.map("m").get("k").join().value()).isEqualTo("new");
  }

  @Test
  void entryOfAnotherProcessIsAProblem() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    bob.map("m").put("k", "bob", Lifetime.ofProcess()).join();
    process.sender().session().join().close();
    assertThat(access.reports).singleElement().asString().contains("has given up an entry");
  }

  @Test
  void returnSideBySide() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("a", "", Lifetime.ofProcess()).join();
    process.map("m").put("b", "", Lifetime.ofProcess()).join();
    AtomicInteger commands = new AtomicInteger();
    access.duringCommand =
        () -> {
          commands.incrementAndGet();
          access.response = new CompletableFuture<>();
        };
    process.sender().session().join().close();
    assertThat(commands).hasValue(2);
  }

  @Test
  void outcomeStaysUnknownWhenTheProcessCloses() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    access.losesNextResponse = true;
    access.beforeLoss = process.sender()::close;
    assertThatThrownBy(process.map("m").put("k", "ann", Lifetime.ofProcess())::join)
        .hasCauseInstanceOf(OutcomeUnknownException.class);
  }

  /** A {@code ClosedException} would tell the caller that no later write can succeed. */
  @Test
  void writeInAnEndedSessionIsNotExecuted() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    ClusterMap map = new Coordination(access, Duration.ofMinutes(1)).map("m");
    access.duringCommand = () -> cluster.loseSession(ann);
    assertThatThrownBy(map.put("k", "ann", Lifetime.ofProcess())::join)
        .hasCauseInstanceOf(NotExecutedException.class);
  }

  @Test
  void writeWithoutASessionEndsInTimeAndIsNotSentLater() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    access.majority = new CompletableFuture<>();
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    CompletableFuture<?> put = process.map("m").put("k", "ann", Lifetime.ofProcess());
    List.copyOf(access.timers).forEach(Runnable::run);
    assertThatThrownBy(() -> put.getNow(null)).hasCauseInstanceOf(NotExecutedException.class);
    access.majority.complete(null);
    assertThat(value()).isNull();
  }

  @Test
  void writeThatGetsItsSessionLeavesNoTimer() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    access.majority = new CompletableFuture<>();
    new Coordination(access, Duration.ofMinutes(1)).map("m").put("k", "ann", Lifetime.ofProcess());
    assertThat(access.timers).as("for the write and the session").hasSize(2);
    access.majority.complete(null);
    assertThat(access.timers).isEmpty();
  }

  @Test
  void returnAfterAFailedAttempt() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    access.isBroken = true;
    process.sender().session().join().close();
    access.ended.forEach(Session::close);
    assertThat(value()).isNull();
    access.isBroken = false;
    List.copyOf(access.timers).forEach(Runnable::run);
    assertThat(value()).isEqualTo("ann");
  }

  private static void runAll(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void returnAfterManyOthersWereRemovedMeanwhile() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    ClusterMap map = process.map("m");
    List<String> keys = IntStream.range(0, 5000).mapToObj(Integer::toString).toList();
    keys.forEach(key -> map.put(key, "", Lifetime.ofProcess()).join());
    Queue<Runnable> tasks = new ArrayDeque<>();
    access.elsewhere = tasks::add;
    access.majority = new CompletableFuture<>();
    process.sender().session().join().close();
    access.ended.forEach(Session::close);
    runAll(tasks);
    keys.forEach(key -> map.remove(key).join());
    access.majority.complete(null);
    map.put("k", "ann", Lifetime.ofProcess());
    runAll(tasks);

    process.sender().session().join().close();
    access.ended.forEach(Session::close);
    runAll(tasks);
    assertThat(value()).isEqualTo("ann");
  }

  /** Otherwise, each write in flight would restore all entries once more. */
  @Test
  void lateResponseRestoresOnlyItsOwnEntries() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    process.map("m").put("other", "", Lifetime.ofProcess()).join();
    GrantSession first = process.sender().session().join();
    AtomicInteger commands = new AtomicInteger();
    access.duringCommand =
        () -> {
          if (commands.incrementAndGet() == 1) {
            first.close();
          }
        };
    process.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    access.passTime();
    access.ended.forEach(Session::close);
    assertThat(value()).isEqualTo("ann");
    assertThat(commands).as("the write, and two attempts for each entry").hasValue(5);
  }

  /** The response can arrive while one thread sends the commands of all. */
  @Test
  void callbackCanWaitForAnotherCommand() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    ClusterMap map = new Coordination(access, Duration.ofMinutes(1)).map("m");
    Queue<Runnable> tasks = new ArrayDeque<>();
    access.elsewhere = tasks::add;
    List<String> seen = new ArrayList<>();
    Runnable callback =
        () -> {
          map.put("k", "ann", Lifetime.ofProcess());
          seen.add(value());
        };
    access.duringCommand =
        () -> {
          access.duringCommand = () -> {};
          map.put("second", "", Lifetime.ofProcess()).thenRun(callback);
        };
    map.put("first", "", Lifetime.ofProcess());
    runAll(tasks);
    assertThat(seen).containsExactly("ann");
  }

  /** All requests wait for that thread, even if their responses arrive at once. */
  @Test
  void threadThatOpensTheSessionRunsNoCallback() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    access.majority = new CompletableFuture<>();
    access.elsewhere =
        task -> CompletableFuture.runAsync(task, other -> new Thread(other).start()).join();
    List<Thread> threads = new CopyOnWriteArrayList<>();
    Runnable callback = () -> threads.add(Thread.currentThread());
    process.map("m").put("k", "ann", Lifetime.ofProcess()).thenRun(callback);
    process.lock("l").acquireAsync().thenRun(callback);
    access.majority.complete(null);
    assertThat(threads).hasSize(2).doesNotContain(Thread.currentThread());
  }
}
