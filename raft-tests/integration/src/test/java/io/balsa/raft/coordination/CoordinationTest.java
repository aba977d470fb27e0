package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Transport;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two processes use a cluster of three nodes. */
class CoordinationTest {
  private static final Duration MILLISECOND = Duration.ofMillis(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  final List<RaftNode<CoordinationState>> nodes = new ArrayList<>();
  private List<String> addresses;
  private Coordination ann;
  private Coordination bob;
  private volatile boolean holdsCallbacks;

  private final MemoryNetwork network = new MemoryNetwork();

  List<String> addresses() throws IOException {
    return List.of("memory:1", "memory:2", "memory:3");
  }

  Transport transport(String address) throws IOException {
    return network.transport();
  }

  Coordination connect(int process, List<String> addresses) throws IOException {
    return Coordination.of(nodes.get(process));
  }

  @BeforeEach
  void start() throws IOException {
    addresses = addresses();
    startNodes();
    ann = connect(0, addresses);
    bob = connect(1, addresses);
  }

  /** Starts a new cluster. */
  void startNodes() throws IOException {
    List<String> members = new ArrayList<>();
    addresses.forEach(address -> members.add("n" + members.size() + "=" + address));
    for (String address : addresses) {
      nodes.add(
          RaftNode.builder("n" + nodes.size(), new CoordinationState())
              .members(members)
              .storage(TestStorage.inMemory())
              .transport(transport(address))
              .callbackExecutor(this::runCallback)
              .start());
    }
  }

  private void runCallback(Runnable callback) {
    if (!holdsCallbacks) {
      callback.run();
    }
  }

  /** Lets further callbacks of the first process wait, until the returned check. */
  Runnable delayCallbacks() {
    holdsCallbacks = true;
    return () -> holdsCallbacks = false;
  }

  @AfterEach
  void close() {
    ann.close();
    bob.close();
    nodes.forEach(RaftNode::close);
  }

  @Test
  void largeUpdateDependsOnItsGrant() throws Exception {
    try (Grant grant = ann.lock("a").acquire()) {
      MapUpdate update = ann.map("m").update().ifHeld(grant);
      for (int i = 0; i < 20; i++) {
        update.put("k" + i, "v".repeat(65_000));
      }
      assertThat(update.execute().join()).isPositive();
      revoke(bob, "lock/a", grant.token());
      assertThatThrownBy(update.execute()::join).hasCauseInstanceOf(GrantLostException.class);
    }
  }

  /** Reads the state until a lock has the expected number of claims. */
  void awaitClaims(String lock, int count) throws Exception {
    CompletableFuture<Integer> claims;
    do {
      claims = nodes.get(0).read(state -> countClaims(state, lock));
      DependentFuture.prioritize(claims); // a test may discard all callbacks
    } while (claims.get() != count);
  }

  private static int countClaims(CoordinationState state, String lock) {
    ClaimQueue queue = state.locks().locks().get(lock);
    return queue == null ? 0 : queue.size();
  }

  @Test
  void lockPassesToTheNextCaller() throws Exception {
    Grant first = ann.lock("a").tryAcquire(Duration.ZERO);
    assertThat(first.isValid()).isTrue();
    assertThat(bob.lock("a").tryAcquire()).isNull();
    assertThat(bob.lock("a").tryAcquire(Duration.ofMillis(1))).isNull();
    CompletableFuture<Grant> second = bob.lock("a").acquireAsync();
    awaitClaims("lock/a", 2);
    assertThat(second).isNotDone();
    first.close();
    assertThat(first.isValid()).isFalse();
    assertThatThrownBy(first::check).isInstanceOf(GrantLostException.class);
    assertThat(second.join().token()).isGreaterThan(first.token());
    first.close(); // again, so without effect
    assertThat(ann.lock("a").tryAcquire()).isNull();
  }

  @Tag("slow")
  @Test
  void blockingCallsAndAbandonedClaimsPrecedeCallbacks() throws Exception {
    Runnable check = delayCallbacks();
    Grant first = bob.lock("a").tryAcquire();
    FutureTask<Grant> second = new FutureTask<>(ann.lock("a")::acquire);
    new Thread(second).start();
    awaitClaims("lock/a", 2);
    first.close();
    second.get().close();

    CompletableFuture<Grant> abandoned = ann.lock("b").acquireAsync();
    awaitClaims("lock/b", 1);
    abandoned.cancel(false);
    awaitClaims("lock/b", 0);
    ann.lock("b").asLock().lock();
    check.run();
  }

  @Test
  void tryRunSkipsTheTaskOfAnotherCaller() throws Exception {
    List<Boolean> runs = new ArrayList<>();
    assertThat(ann.lock("a").tryRun(grant -> runs.add(bob.lock("a").tryRun(other -> {})))).isTrue();
    assertThat(runs).containsExactly(false);
    assertThat(bob.lock("a").tryRun(grant -> runs.add(grant.isValid()))).isTrue();
    assertThat(runs).containsExactly(false, true);
  }

  @Test
  void callerThatGivesUpLeavesTheQueue() throws Exception {
    Grant first = ann.lock("a").acquire();
    CompletableFuture<Grant> cancelled = bob.lock("a").acquireAsync();
    awaitClaims("lock/a", 2);
    cancelled.cancel(false);
    awaitClaims("lock/a", 1);
    first.close();
    awaitClaims("lock/a", 0);
  }

  @Test
  void semaphoreHasSeveralHolders() throws Exception {
    Grant first = ann.semaphore("s", 2).acquire();
    bob.semaphore("s", 2).acquire();
    assertThat(bob.semaphore("s", 2).tryAcquire()).isNull();
    first.close();
    assertThat(bob.semaphore("s", 2).tryAcquire()).isNotNull();
  }

  @Tag("slow")
  @Test
  void endOfProcessReleasesItsLocksAndFailsItsRequests() throws Exception {
    Grant lost = ann.lock("a").acquire();
    CompletableFuture<Void> loss = new CompletableFuture<>();
    lost.onLost(() -> loss.complete(null));
    bob.lock("b").acquire();
    CompletableFuture<Grant> waiting = ann.lock("b").acquireAsync();
    awaitClaims("lock/b", 2);
    ann.close();
    assertThat(lost.isValid()).isFalse();
    loss.join();
    assertThat(bob.lock("a").acquire().token()).isGreaterThan(lost.token());
    assertThatThrownBy(waiting::join).hasCauseInstanceOf(ClosedException.class);
    assertThatThrownBy(() -> ann.lock("c").acquire()).isInstanceOf(ClosedException.class);
  }

  @Test
  void lossInterruptsTheTask() {
    CountDownLatch never = new CountDownLatch(1);
    assertThatThrownBy(() ->
            ann.lock("a")
                .run(grant -> {
                  CompletableFuture.runAsync(ann::close);
                  never.await();
                }))
        .isInstanceOf(GrantLostException.class)
        .hasMessageContaining("lock/a")
        .satisfies(e ->
            assertThat(e.getSuppressed()).hasExactlyElementsOfTypes(InterruptedException.class));
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void blockedActionDoesNotDelayTheLossOfOtherLocks() throws Exception {
    CompletableFuture<Void> end = new CompletableFuture<>();
    CompletableFuture<Void> loss = new CompletableFuture<>();
    ann.lock("a").acquire().onLost(end::join);
    ann.lock("b").acquire().onLost(() -> loss.complete(null));
    ann.sender().session().join().close();
    loss.join();
    end.complete(null);
  }

  /** The second process is elected when the first one ends, and again after its own failure. */
  @Test
  void electsAnotherProcess() throws Exception {
    BlockingQueue<String> elected = new LinkedBlockingQueue<>();
    ann.election("e")
        .whenElected(grant -> {
          elected.add("ann");
          new CountDownLatch(1).await();
        });
    assertThat(elected.poll(1, TimeUnit.MINUTES)).isEqualTo("ann");
    bob.election("e")
        .whenElected(grant -> {
          elected.add("bob");
          throw new IllegalStateException("on purpose");
        });
    awaitClaims("election/e", 2);
    assertThat(elected).isEmpty();
    ann.close();
    assertThat(elected.poll(1, TimeUnit.MINUTES)).isEqualTo("bob");
    assertThat(elected.poll(1, TimeUnit.MINUTES)).isEqualTo("bob");
  }

  @ParameterizedTest
  @ValueSource(classes = {IllegalStateException.class, InterruptedException.class})
  void statusNamesATaskThatFails(Class<? extends Exception> failure) throws Exception {
    try (Coordination local = Coordination.of(nodes.get(0))) {
      local
          .election("e")
          .whenElected(grant -> {
            if (failure == IllegalStateException.class) {
              grant.close();
            }
            throw failure.getConstructor().newInstance();
          });
      awaitProblem("election e threw");
    }
  }

  @Tag("slow")
  @Test
  void errorOfAListenerStopsTheProcessAndPassesItsLocksOn() throws Exception {
    bob.lock("b").acquire();
    CompletableFuture<Grant> waiting = ann.lock("b").acquireAsync();
    Grant held = ann.lock("a").acquire();
    CompletableFuture<Void> lost = new CompletableFuture<>();
    held.onLost(() -> lost.complete(null));
    ann.map("m")
        .watch(changes -> {
          if (!changes.isEmpty()) {
            throw new OutOfMemoryError("on purpose");
          }
        });
    bob.map("m").put("key", "value");

    assertThat(lost).succeedsWithin(MINUTE);
    assertThat(held.isValid()).isFalse();
    assertThat(waiting)
        .failsWithin(MINUTE)
        .withThrowableThat()
        .withCauseInstanceOf(ClosedException.class);
    assertThat(bob.lock("a").acquire().token()).isGreaterThan(held.token());
  }

  private void awaitProblem(String text) throws Exception {
    while (!nodes.get(0).status().health().problem().contains(text)) {
      nodes.get(0).read(state -> 0).get();
    }
  }

  @Test
  void mapKeepsVersionsAndReportsChanges() throws Exception {
    ClusterMap flags = ann.map("flags");
    long first = flags.put("dark", "on").join();
    BlockingQueue<String> changes = new LinkedBlockingQueue<>();
    bob.map("flags")
        .watch(update ->
            update.forEach(
                (key, entry) -> changes.add(key + "=" + (entry == null ? "" : entry.value()))));
    assertThat(changes.poll(1, TimeUnit.MINUTES)).isEqualTo("dark=on");
    assertThat(flags.putIfAbsent("dark", "off", Lifetime.of(MINUTE)).join()).isNull();
    long second = flags.replace("dark", "off", first).join();
    assertThat(changes.poll(1, TimeUnit.MINUTES)).isEqualTo("dark=off");
    assertThat(flags.remove("dark", first).join()).isFalse();
    assertThat(bob.map("flags").get("dark").join()).isEqualTo(new MapEntry("off", second));
    assertThat(bob.map("flags").entries().join()).containsOnlyKeys("dark");
    flags.remove("dark").join();
    assertThat(changes.poll(1, TimeUnit.MINUTES)).isEqualTo("dark=");
    assertThat(flags.get("dark").join()).isNull();
  }

  @Test
  void replacedEntryCanEnd() throws Exception {
    ClusterMap leases = ann.map("leases");
    long version = leases.put("page17", "ann").join();
    assertThat(leases.replace("page17", "bob", version + 1, Lifetime.of(MILLISECOND)).join())
        .isNull();
    assertThat(leases.replace("page17", "ann", version, Lifetime.of(MILLISECOND)).join())
        .isNotNull();
    Await.until("the entry expires", () -> leases.get("page17").join() == null);
  }

  @Test
  void removedEntryCannotBeReplacedByOneOfAProcess() {
    long version = ann.map("jobs").put("7", "open").join();
    bob.map("jobs").remove("7").join();
    assertThat(ann.map("jobs").replace("7", "ann", version, Lifetime.ofProcess()).join()).isNull();
  }

  /** An entry of a process ends with the process, not with its first session. */
  @Test
  void entryOfProcessIsWrittenAgainAfterLostSession() throws Exception {
    ClusterMap workers = ann.map("workers");
    BlockingQueue<String> changes = new LinkedBlockingQueue<>();
    bob.map("workers")
        .watch(update ->
            update.forEach((key, entry) -> changes.add(entry == null ? "removed" : "added")));
    workers.put("ann", "host1:8080", Lifetime.ofProcess()).join();
    assertThat(changes.poll(1, TimeUnit.MINUTES)).isEqualTo("added"); // else bob may miss it
    long first = workers.get("ann").join().version();
    ann.sender().session().join().close();
    MapEntry entry = workers.get("ann").join();
    while (entry == null || entry.version() == first) {
      entry = workers.get("ann").get();
    }
    ann.close();
    Await.until("the entry is removed", () -> workers.get("ann").join() == null);
    String last = "";
    while (!last.equals("removed") || !changes.isEmpty()) { // a watch can skip short changes
      last = changes.poll(1, TimeUnit.MINUTES);
    }
  }

  @Test
  void releasedLockIsFreeForEachProcess() throws Exception {
    for (int i = 0; i < 100; i++) {
      Grant grant = (i % 2 == 0 ? ann : bob).lock("a").tryAcquire();
      assertThat(grant).as("attempt %d", i).isNotNull();
      grant.close();
    }
  }

  void revoke(Coordination process, String name, long token) throws Exception {
    process.revoke(name, token).join();
  }

  @Test
  void operatorFindsAndRevokesAGrant() throws Exception {
    Grant grant = ann.lock("a").acquire();
    CompletableFuture<Void> loss = new CompletableFuture<>();
    grant.onLost(() -> loss.complete(null));
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    awaitClaims("lock/a", 2);
    LockInfo listed = bob.locks("").join().get(0);
    assertThat(listed)
        .isEqualTo(new LockInfo("lock/a", "n0", grant.token(), listed.age(), 1, false));
    revoke(bob, listed.name(), listed.token());
    next.join().close();
    loss.join();
  }

  /** Threads that compete for locks are active at each step of the shutdown. */
  @Tag("slow")
  @Test
  void busyLocksAreFreeAfterAnOrderlyStop() throws Exception {
    CountDownLatch runs = new CountDownLatch(100);
    for (int i = 0; i < 8; i++) {
      ClusterLock lock = ann.lock("busy" + i % 4);
      Callable<Void> work =
          () -> {
            while (true) {
              lock.run(grant -> runs.countDown());
            }
          };
      new Thread(new FutureTask<>(work)).start();
    }
    runs.await();
    ann.close();
    nodes.get(0).close();
    for (int i = 0; i < 4; i++) {
      assertThat(bob.lock("busy" + i).tryAcquire(Duration.ofSeconds(6))).isNotNull();
    }
  }

  @Test
  void updateMakesAllChangesOrNone() {
    ClusterMap flags = ann.map("flags");
    long version = flags.put("a", "1").join();
    assertThat(flags.update().put("b", "1").replace("a", "2", version + 1).execute().join())
        .isNull();
    assertThat(bob.map("flags").get("b").join()).isNull();
    assertThat(flags.update().put("b", "1").replace("a", "2", version).execute().join())
        .isNotNull();
    assertThat(bob.map("flags").get("a").join().value()).isEqualTo("2");
    assertThat(bob.map("flags").get("b").join().value()).isEqualTo("1");
    assertThatThrownBy(() -> flags.update().put("b", "1").remove("b").execute())
        .hasMessageContaining("b");
  }

  @Test
  void counterAddsEachNumberOnce() {
    assertThat(ann.counter("c").add(1_000).join()).isEqualTo(1_000);
    assertThat(bob.counter("c").add(-1).join()).isEqualTo(999);
    assertThat(ann.counter("c").get().join()).isEqualTo(999);
  }

  @Test
  void timeoutsOfAsynchronousWorkLeakNoLock() throws Exception {
    for (int i = 0; i < 50; i++) {
      ann.lock("a")
          .runAsync(grant -> ann.counter("pages").add(1))
          .orTimeout(200L * i, TimeUnit.MICROSECONDS)
          .exceptionally(timeout -> 0L)
          .get();
    }
    assertThat(bob.lock("a").runAsync(grant -> bob.counter("pages").add(1))).succeedsWithin(MINUTE);
  }
}
