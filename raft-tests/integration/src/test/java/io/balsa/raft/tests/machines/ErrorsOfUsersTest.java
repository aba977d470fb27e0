package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.LeaderTask;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Storage;
import io.balsa.raft.core.Decision;
import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * User code throws any exception at any place: waiting callers get a result, and the node reports
 * the error.
 */
class ErrorsOfUsersTest {
  private final Path dir = TestStorage.newDisk();

  private static RaftNode.Builder<?> builder(Counter counter, Storage storage) {
    return RaftNode.builder("n1", counter)
        .members("n1=memory:1")
        .storage(storage)
        .transport(new MemoryNetwork().transport())
        .electionTimeout(TestCluster.ELECTION_TIMEOUT)
        .environment(FastEnvironment.INSTANCE);
  }

  private RaftNode<?> alone(Counter counter) throws IOException {
    return alone(counter, FastEnvironment.INSTANCE);
  }

  private RaftNode<?> alone(RaftObserver observer) throws IOException {
    return alone(new Counter(), ForwardingEnvironment.withObserver(observer));
  }

  private RaftNode<?> alone(Counter counter, Environment environment) throws IOException {
    RaftNode<?> node =
        builder(counter, FileStorage.open(dir.resolve("n1"))).environment(environment).start();
    Await.until("it leads", () -> leads(node.status()));
    return node;
  }

  private static boolean leads(NodeStatus status) {
    return status.role() == Role.LEADER && status.commitIndex() == status.lastIndex();
  }

  private static void awaitFailure(RaftNode<?> node, String problem) {
    Await.until("it fails", () -> node.status().health().state() == NodeStatus.State.FAILED);
    assertThat(node.status().health().problem()).contains(problem);
    assertThatThrownBy(() -> Await.result(node.proposeAtMostOnce(TestCluster.bytes(1))))
        .hasCauseInstanceOf(ClosedException.class);
  }

  /** A service may do this to keep its commands in order. */
  @Test
  void serviceCanHoldTheMonitorOfItsSession() throws Exception {
    try (RaftNode<?> node = alone(new Counter());
        Session session = Await.result(node.openSession(Duration.ofMinutes(1)))) {
      synchronized (session) {
        assertThat(session.propose(TestCluster.bytes(1))).succeedsWithin(Duration.ofMinutes(1));
      }
    }
  }

  /** Lets requests queue up during the first decision, and throws at a later one. */
  private static final class Breaking {
    private final Class<? extends Decision> where;
    private final Runnable error;
    final CountDownLatch held = new CountDownLatch(1);
    final CountDownLatch go = new CountDownLatch(1);
    private final AtomicBoolean armed = new AtomicBoolean();

    Breaking(Class<? extends Decision> where, Runnable error) {
      this.where = where;
      this.error = error;
    }

    void onDecision(Decision decision) {
      if (!armed.get()) {
        return;
      }
      if (held.getCount() == 0 && where.isInstance(decision)) {
        armed.set(false);
        error.run();
      }
      held.countDown();
      await(go);
    }
  }

  private static boolean await(CountDownLatch latch) {
    try {
      assertThat(latch.await(2, TimeUnit.MINUTES)).isTrue();
      return true;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void outOfMemory() {
    throw new OutOfMemoryError("test");
  }

  private static void brokenInvariant() {
    throw new AssertionError("broken");
  }

  @Test
  void cl05_errorEndsQueuedRequests() throws Exception {
    Breaking breaking =
        new Breaking(Decision.Reconfigured.class, ErrorsOfUsersTest::brokenInvariant);
    try (RaftNode<?> node = alone((d, view) -> breaking.onDecision(d))) {
      List<CompletableFuture<?>> all = new ArrayList<>();
      hold(node, breaking, all);
      all.add(node.proposeAtMostOnce(TestCluster.bytes(1)));
      all.add(node.changeConfiguration(c -> c.withPriority("n1", 3)));
      for (int i = 0; i < 10; i++) {
        all.add(node.proposeAtMostOnce(TestCluster.bytes(1)));
        all.add(node.read(machine -> 1));
        all.add(node.snapshot());
        all.add(node.transferLeadership());
      }
      goOn(node, breaking, all);
      awaitFailure(node, "broken");
    }
  }

  @Test
  void cl05_closeEndsRequestThatAnErrorHasLost() throws Exception {
    AtomicBoolean isMemoryExhausted = new AtomicBoolean();
    Environment environment =
        new ForwardingEnvironment(FastEnvironment.INSTANCE) {
          @Override
          public long nanoTime() {
            if (Thread.currentThread().getName().endsWith("-apply")
                && isMemoryExhausted.getAndSet(false)) {
              outOfMemory();
            }
            return super.nanoTime();
          }
        };
    CompletableFuture<?> lost;
    try (RaftNode<?> node =
        builder(new Counter(), FileStorage.open(dir.resolve("n1")))
            .requestTimeout(Duration.ofDays(1))
            .environment(environment)
            .start()) {
      lost =
          node.read(machine -> {
            isMemoryExhausted.set(true); // after the query, before its result
            return 1;
          });
      awaitFailure(node, "test");
      assertThat(lost).isNotDone();
    }
    assertThatThrownBy(() -> Await.result(lost)).hasCauseInstanceOf(ClosedException.class);
  }

  /** The other nodes elect a new leader meanwhile. */
  @Test
  void silentEventLoopEndsLeadershipForListeners() throws Exception {
    Breaking breaking = new Breaking(Decision.Appended.class, () -> {});
    try (RaftNode<?> node = alone((d, view) -> breaking.onDecision(d))) {
      endLeadershipBySilence(node, node, breaking);
    }
  }

  /** One thread runs the event loops of all groups. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"busy", "quiescent"})
  void silentHostEndsLeadershipForListeners(String group) throws Exception {
    Breaking breaking = new Breaking(Decision.Appended.class, () -> {});
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    try (RaftHost<Counter> host =
        RaftHost.builder("n1", name -> new Counter())
            .storage(FileHostStorage.open(dir.resolve("n1")))
            .transport(transport)
            .electionTimeout(TestCluster.ELECTION_TIMEOUT)
            .environment(ForwardingEnvironment.withObserver((d, view) -> breaking.onDecision(d)))
            .start()) {
      String member = "n1=" + transport.address();
      RaftNode<?> quiescent = host.createGroup("quiescent", member);
      RaftNode<?> busy = host.createGroup("busy", member);
      Await.until("the groups quiesce", () -> quiescent.isQuiescent() && busy.isQuiescent());
      endLeadershipBySilence(host.groups().get(group), busy, breaking);
    }
  }

  private static void endLeadershipBySilence(RaftNode<?> node, RaftNode<?> held, Breaking breaking)
      throws Exception {
    BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    node.addListener(
        new RaftListener() {
          @Override
          public void leadershipGained(long term) {
            calls.add("gained " + term);
          }

          @Override
          public void leadershipLost(long term) {
            calls.add("lost " + term);
          }
        });
    String gained = calls.poll(2, TimeUnit.MINUTES);
    List<CompletableFuture<?>> all = new ArrayList<>();
    hold(held, breaking, all);
    assertThat(calls.poll(2, TimeUnit.MINUTES)).isEqualTo(gained.replace("gained", "lost"));
    assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.BLOCKED);
    Await.until(
        "the log names the silence",
        () -> node.events().stream().anyMatch(e -> e.text().contains("does not run")));
    goOn(held, breaking, all);
    assertThat(calls.poll(2, TimeUnit.MINUTES)).isEqualTo(gained);
  }

  /** For example, its thread has ended without memory. */
  @Test
  void nodeFailsWithItsTransport() throws Exception {
    ForwardingTransport transport = new ForwardingTransport(new MemoryNetwork().transport());
    try (RaftNode<?> node =
        builder(new Counter(), FileStorage.open(dir.resolve("n1"))).transport(transport).start()) {
      transport.receiver().stopped("no memory");
      awaitFailure(node, "no memory");
    }
  }

  private static void hold(RaftNode<?> node, Breaking breaking, List<CompletableFuture<?>> all)
      throws InterruptedException {
    breaking.armed.set(true);
    all.add(node.proposeAtMostOnce(TestCluster.bytes(1)));
    assertThat(breaking.held.await(2, TimeUnit.MINUTES)).isTrue();
  }

  private static void goOn(RaftNode<?> node, Breaking breaking, List<CompletableFuture<?>> all)
      throws Exception {
    breaking.go.countDown();
    for (CompletableFuture<?> future : all) {
      Await.result(future.handle((value, failure) -> 0));
    }
    Await.until("all bytes are released", () -> node.status().pendingRequestBytes() == 0);
  }

  /** Kotlin and Scala code can throw checked exceptions anywhere. */
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> RuntimeException unchecked(String message) throws E {
    throw (E) new IOException(message);
  }

  private static RuntimeException checked() {
    throw ErrorsOfUsersTest.<RuntimeException>unchecked("checked");
  }

  @Test
  void rt01_checkedExceptionOfStateMachineFailsNode() throws Exception {
    Counter counter =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            throw checked();
          }
        };
    try (RaftNode<?> node = alone(counter)) {
      CompletableFuture<byte[]> proposal = node.proposeAtMostOnce(TestCluster.bytes(1));
      CompletableFuture<Integer> read = node.read(machine -> 1);
      awaitFailure(node, "threw an exception at index");
      assertThatThrownBy(() -> Await.result(proposal))
          .hasCauseInstanceOf(OutcomeUnknownException.class);
      Await.result(read.handle((value, failure) -> 0)); // the command may have been applied in time
    }
  }

  @Test
  void rt01_checkedExceptionOfQueryFailsQuery() throws Exception {
    try (RaftNode<?> node = alone(new Counter())) {
      CompletableFuture<Integer> read =
          node.read(machine -> {
            throw checked();
          });
      assertThatThrownBy(() -> Await.result(read)).hasCauseInstanceOf(IOException.class);
      assertThat(Await.result(node.proposeAtMostOnce(TestCluster.bytes(1)))).isNotNull();
      Await.until("all bytes are released", () -> node.status().pendingRequestBytes() == 0);
    }
  }

  @Test
  void rt01_checkedExceptionOfSnapshotFailsSnapshot() throws Exception {
    AtomicBoolean late = new AtomicBoolean();
    Counter counter =
        new Counter() {
          @Override
          public SnapshotWriter snapshot() {
            if (!late.get()) {
              throw checked();
            }
            return out -> {
              throw checked();
            };
          }
        };
    try (RaftNode<?> node = alone(counter)) {
      for (int i = 0; i < 2; i++) {
        Await.result(node.proposeAtMostOnce(TestCluster.bytes(1)));
        assertThatThrownBy(() -> Await.result(node.snapshot())).hasStackTraceContaining("checked");
        late.set(true);
      }
      assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.OK);
    }
  }

  @Test
  void rt01_checkedExceptionOfRestoreFailsNode() throws Exception {
    try (RaftNode<?> node = alone(new Counter())) {
      Await.result(node.proposeAtMostOnce(TestCluster.bytes(1)));
      Await.result(node.snapshot());
    }
    Counter counter =
        new Counter() {
          @Override
          public void restore(InputStream snapshot) {
            throw checked();
          }
        };
    try (RaftNode<?> node = builder(counter, FileStorage.open(dir.resolve("n1"))).start()) {
      awaitFailure(node, "could not restore");
    }
  }

  /** Like {@code Scanner} and {@code PrintStream}, this state machine ignores I/O errors. */
  private static class Careless extends Counter {
    private static final byte[] BLOCK = new byte[1 << 16];

    volatile CountDownLatch writing = new CountDownLatch(2);
    volatile long blocks = 3;

    @Override
    public SnapshotWriter snapshot() {
      return out -> {
        PrintStream print = new PrintStream(out);
        for (long i = 0; i < blocks && !print.checkError() && !Thread.interrupted(); i++) {
          print.writeBytes(BLOCK);
          writing.countDown();
          LockSupport.parkNanos(10_000_000); // the disk of the test is in memory
        }
      };
    }

    @Override
    public void restore(InputStream snapshot) {
      new Scanner(snapshot, StandardCharsets.UTF_8).tokens().forEach(token -> {});
    }
  }

  private void writeSnapshot() throws Exception {
    try (RaftNode<?> node = alone(new Careless())) {
      Await.result(node.proposeAtMostOnce(TestCluster.bytes(1)));
      Await.result(node.snapshot());
    }
  }

  private void writeCorruptSnapshot() throws Exception {
    writeSnapshot();
    try (Stream<Path> files = Files.walk(dir)) {
      Path file = files.filter(path -> path.toString().endsWith(".snap")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - 1] ^= 1;
      Files.write(file, bytes);
    }
  }

  @Test
  void ignoredReadErrorOfRestoreFailsNode() throws Exception {
    writeCorruptSnapshot();
    try (RaftNode<?> node = builder(new Careless(), FileStorage.open(dir.resolve("n1"))).start()) {
      Await.until("it is ready or has failed", node.ready()::isDone);
      assertThat(node.ready()).isCompletedExceptionally();
      awaitFailure(node, "checksum mismatch");
    }
  }

  /** After a restart, the incomplete state would count as complete. */
  @Test
  void ignoredReadErrorKeepsStateOnDiskOutOfService() throws Exception {
    writeCorruptSnapshot();
    for (long appliedIndex : List.of(0L, 3L)) {
      Counter onDisk =
          new Careless() {
            @Override
            public long appliedIndex() {
              return appliedIndex;
            }
          };
      try (RaftNode<?> node = builder(onDisk, FileStorage.open(dir.resolve("n1"))).start()) {
        Await.until("it is ready or has failed", node.ready()::isDone);
        assertThat(node.ready()).isCompletedExceptionally();
        Await.until("diverged", () -> node.status().health().state() == NodeStatus.State.DIVERGED);
        assertThat(node.status().health().problem()).contains("checksum mismatch", "runbooks.md");
      }
    }
  }

  /** Such code works with a file, and with each small state. */
  @Test
  void imageHasNoShortReads() throws Exception {
    writeSnapshot();
    CompletableFuture<List<Integer>> counts = new CompletableFuture<>();
    Counter counter =
        new Counter() {
          @Override
          public void restore(InputStream snapshot) throws IOException {
            byte[] all = new byte[1 << 20];
            counts.complete(
                List.of(
                    snapshot.available(),
                    snapshot.read(all),
                    snapshot.available(),
                    snapshot.read(all)));
          }
        };
    try (RaftNode<?> node = alone(counter)) {
      Await.result(node.ready());
    }
    assertThat(counts).isCompletedWithValue(List.of(3 << 16, 3 << 16, 0, -1));
  }

  @Test
  void snapshotThatIgnoresTheShutdownIsNotPublished() throws Exception {
    Careless endless = new Careless();
    try (RaftNode<?> node = alone(endless)) {
      Await.result(node.proposeAtMostOnce(TestCluster.bytes(1)));
      endless.blocks = Long.MAX_VALUE;
      endless.writing = new CountDownLatch(2);
      node.snapshot();
      endless.writing.await();
    }
    try (RaftNode<?> node = alone(new Careless())) {
      assertThat(node.status().snapshotIndex()).as("the first snapshot").isOne();
    }
  }

  @Test
  void rt01_checkedExceptionOfObserverFailsNode() throws Exception {
    AtomicBoolean armed = new AtomicBoolean();
    RaftObserver observer =
        (decision, view) -> {
          if (armed.get()) {
            throw checked();
          }
        };
    try (RaftNode<?> node = alone(observer)) {
      Await.result(
          node.proposeAtMostOnce(TestCluster.bytes(1))); // the first one follows other entries
      armed.set(true);
      CompletableFuture<byte[]> proposal = node.proposeAtMostOnce(TestCluster.bytes(1));
      awaitFailure(node, "checked");
      assertThatThrownBy(() -> Await.result(proposal))
          .hasCauseInstanceOf(OutcomeUnknownException.class);
    }
  }

  /** Unlike a failure of the disk, after which the node opens its storage again. */
  @Test
  void rt01_errorOfTheStorageFailsNode() throws Exception {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    try (RaftNode<?> node =
        builder(new Counter(), FileStorage.open(disk.root().resolve("n1"))).start()) {
      Await.until("it leads", () -> leads(node.status()));
      disk.intercept(operation -> outOfMemory());
      CompletableFuture<byte[]> proposal = node.proposeAtMostOnce(TestCluster.bytes(1));
      awaitFailure(node, "OutOfMemoryError");
      assertThatThrownBy(proposal::join).hasCauseInstanceOf(RaftException.class);
      assertThat(node.metrics().storageFailures()).isZero();
      disk.intercept(operation -> {});
    }
  }

  @Test
  void errorOfALeaderTaskFailsNode() throws Exception {
    try (RaftNode<?> node = alone(new Counter())) {
      node.addListener(new LeaderTask(term -> outOfMemory()));
      awaitFailure(node, "OutOfMemoryError");
    }
  }

  /** Otherwise, the next leader would fail, too. */
  @Test
  void bugInALeaderTaskOrListenerIsOnlyReported() throws Exception {
    try (RaftNode<?> node = alone(new Counter())) {
      node.addListener(
          new RaftListener() {
            @Override
            public void leadershipGained(long term) {
              throw new StackOverflowError();
            }
          });
      Await.until(
          "it is reported", () -> node.status().health().has(NodeStatus.Condition.TASK_FAILED));
      CountDownLatch runs = new CountDownLatch(2);
      node.addListener(
          new LeaderTask(term -> {
            runs.countDown();
            throw new ExceptionInInitializerError();
          }));
      await(runs);
      assertThat(node.propose(TestCluster.bytes(1))).succeedsWithin(Duration.ofMinutes(2));
    }
  }
}
