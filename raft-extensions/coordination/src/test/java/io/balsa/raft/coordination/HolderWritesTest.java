package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A lock protects the maps and counters that its holder writes. */
class HolderWritesTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination ann = cluster.connect();
  private final Coordination bob = cluster.connect();

  private String value(String key) {
    MapEntry entry = bob.map("m").get(key).join();
    return entry == null ? null : entry.value();
  }

  private static void assertLost(CompletableFuture<?> write) {
    assertThatThrownBy(write::join).hasCauseInstanceOf(GrantLostException.class);
  }

  @Test
  void taskCannotWriteAfterItsLoss() {
    List<CompletableFuture<?>> late = new ArrayList<>();
    Grant.Task task =
        grant -> {
          ann.map("m").put("k", "in time").join();
          cluster.loseSession(ann);
          late.add(ann.map("m").put("k", "late"));
          late.add(ann.counter("c").add(1));
        };
    assertThatThrownBy(() -> ann.lock("a").run(task)).isInstanceOf(GrantLostException.class);
    assertThat(late).hasSize(2).allSatisfy(HolderWritesTest::assertLost);
    assertThat(value("k")).isEqualTo("in time");
    assertThat(ann.counter("c").add(1).join()).as("after the task").isEqualTo(1);
  }

  @Test
  void taskThatHasClosedItsGrantCanWrite() throws Exception {
    ann.lock("a")
        .run(grant -> {
          grant.close();
          ann.map("m").put("k", "afterwards").join();
        });
    assertThat(value("k")).isEqualTo("afterwards");
  }

  @Test
  void ownerCannotWriteAfterItsTimeLimit() {
    Lock lock = ann.lock("a").asLock();
    lock.lock();
    ann.lock("a").grantOfCurrentThread().setTimeLimit(Duration.ofSeconds(1));
    cluster.advance(Duration.ofSeconds(1));
    assertLost(ann.map("m").put("k", "late"));
    assertThatThrownBy(lock::unlock).isInstanceOf(GrantLostException.class);
    assertThat(value("k")).isNull();
    assertThat(ann.map("m").put("k", "without the lock")).isCompleted();
  }

  /** The holder has not learned of the revocation, so only the cluster can refuse the update. */
  @Test
  void updateDependsOnEachOfItsGrants() throws InterruptedException {
    Grant first = ann.lock("a").acquire();
    Grant second = ann.semaphore("b", 2).acquire();
    assertThat(update("both", first, second).join()).isPositive();
    bob.revoke("lock/a", first.token()).join();
    assertThat(first.isValid()).isTrue();
    assertLost(update("revoked", first, second));
    assertLost(update("revoked", second, first));
    assertThat(value("k")).isEqualTo("both");
    assertThat(update("second", second).join()).isPositive();
    assertThat(ann.map("m").update().ifHeld(second).remove("k", 1).execute().join()).isNull();
    second.closeAfter(Duration.ofMinutes(1));
    assertLost(update("closed", second));
    assertThat(value("k")).isEqualTo("second");
  }

  private CompletableFuture<Long> update(String value, Grant... grants) {
    MapUpdate update = ann.map("m").update().put("k", value);
    List.of(grants).forEach(update::ifHeld);
    return update.execute();
  }

  @Test
  void updateRefusesAForeignGrant() throws InterruptedException {
    Grant grant = ann.lock("a").acquire();
    assertThatIllegalArgumentException().isThrownBy(() -> bob.map("m").update().ifHeld(grant));
  }

  @Test
  void entryOfALostTaskDoesNotReturn() throws Exception {
    ann.lock("a").run(grant -> ann.map("m").put("member", "ann", Lifetime.ofProcess()).join());
    Grant.Task lead =
        grant -> {
          ann.map("m").put("leader", "ann", Lifetime.ofProcess()).join();
          cluster.loseSession(ann);
        };
    assertThatThrownBy(() -> ann.lock("a").run(lead)).isInstanceOf(GrantLostException.class);
    assertThat(value("leader")).isNull();
    assertThat(value("member")).isEqualTo("ann");
  }

  @Test
  void entriesThatBelongToALockDoNotReturn() throws InterruptedException {
    ClusterMap map = ann.map("m");
    try (Grant grant = ann.lock("a").acquire()) {
      map.update().ifHeld(grant).put("ifHeld", "ann", Lifetime.ofProcess()).execute().join();
    }
    map.put("member", "ann", Lifetime.ofProcess()).join();
    ann.lock("b")
        .runAsync(grant ->
            map.put("async", "ann", Lifetime.ofProcess())
                .thenCompose(v -> new CompletableFuture<Void>()));
    try (Grant outer = ann.lock("c").acquire()) {
      ann.lock("d").acquire().close();
      map.put("owner", "ann", Lifetime.ofProcess()).join();
      CompletableFuture.runAsync(
              () -> map.put("other thread", "ann", Lifetime.ofProcess()).join(),
              task -> new Thread(task).start())
          .join();
      cluster.loseSession(ann);
      assertThat(outer.isValid()).isFalse();
    }
    assertThat(bob.map("m").entries().join()).containsOnlyKeys("member", "other thread");
  }

  /** After a pause, the holder can notice the loss and close its grant before it is told. */
  @Test
  void entryDoesNotReturnIfItsLostGrantIsClosedAtOnce() throws InterruptedException {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    Grant earlier = process.lock("a").acquire();
    Grant grant = process.lock("b").acquire();
    earlier.close();
    process.map("m").put("k", "ann", Lifetime.ofProcess()).join();
    grant.setTimeLimit(Duration.ofSeconds(1));
    access.now += Duration.ofSeconds(1).toNanos();
    grant.close();
    process.sender().latestSession().close();
    access.ended.forEach(Session::close);
    assertThat(value("k")).isNull();
  }

  @Test
  void listenerCanWriteAndReleaseWhileItsProcessWrites() throws InterruptedException {
    Grant grant = ann.lock("a").acquire();
    ann.map("trigger")
        .watch(changes -> {
          if (!changes.isEmpty()) {
            ann.map("m").put("k", "from the listener").join();
            grant.close();
          }
        });
    ann.map("trigger").put("k", "").join();
    assertThat(value("k")).isEqualTo("from the listener");
    assertThat(bob.lock("a").tryAcquire()).isNotNull();
  }

  @Test
  void releaseWaitsBehindAWriteThatWaitsForTheOtherSession() throws InterruptedException {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    access.response = new CompletableFuture<>();
    process.map("m").put("k", "before the lock");
    Grant grant = process.lock("a").acquire();
    CompletableFuture<Void> barrier = new CompletableFuture<>();
    access.response = barrier;
    process.map("m").put("k", "under the lock");
    CompletableFuture<String> next =
        bob.lock("a").runAsync(g -> CompletableFuture.completedFuture(value("k")));
    grant.closeInBackground();
    assertThat(next).isNotDone();
    barrier.complete(null);
    assertThat(next).isCompletedWithValue("under the lock");
  }

  @Test
  void writeThatTimesOutWhileItWaitsIsNeverSent() throws InterruptedException {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    access.response = new CompletableFuture<>();
    process.map("m").put("k", "before the lock");
    process.lock("a").acquire();
    CompletableFuture<Void> barrier = new CompletableFuture<>();
    access.response = barrier;
    CompletableFuture<Long> first = process.map("m").put("k", "first");
    access.now += access.requestTimeout().toNanos();
    CompletableFuture<Long> second = process.map("m").put("other", "second");
    access.passTime();
    assertThatThrownBy(() -> first.getNow(0L)).hasCauseInstanceOf(NotExecutedException.class);
    barrier.complete(null);
    assertThat(second.join()).isPositive();
    assertThat(value("k")).isEqualTo("before the lock");
  }

  @Test
  void entryOfTheProcessStaysKnownAfterItsCallerHasTimedOut() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    CompletableFuture<Long> put = process.map("m").put("k", "v", Lifetime.ofProcess());
    access.now += access.requestTimeout().toNanos();
    access.passTime();
    assertThatThrownBy(() -> put.getNow(0L)).hasCauseInstanceOf(OutcomeUnknownException.class);
    response.complete(null);
    assertThat(access.ended).isEmpty();
    cluster.loseSession(ann);
    process.sender().latestSession().close();
    assertThat(value("k")).as("written again").isEqualTo("v");
  }

  @Test
  void writesThatWaitForASessionAreLimited() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    access.majority = new CompletableFuture<>();
    ClusterMap map = new Coordination(access, Duration.ofMinutes(1)).map("m");
    String value = "v".repeat(60_000);
    List<CompletableFuture<Long>> writes = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      writes.add(map.put("k", value, Lifetime.ofProcess()));
    }
    assertThatThrownBy(() -> writes.get(599).getNow(0L))
        .hasCauseInstanceOf(NotExecutedException.class);
    access.majority.complete(null);
    assertThat(writes.get(0).join()).isLessThan(writes.get(1).join());
  }

  @Test
  void threadCannotWaitForItself() throws Exception {
    ClusterLock lock = ann.lock("a");
    Lock view = lock.asLock();
    lock.run(outer -> {
      assertWaitsForItself(() -> ann.lock("a").run(inner -> {}));
      assertWaitsForItself(view::lock);
      assertThat(lock.tryRun(inner -> {})).isFalse();
      assertThat(ann.lock("b").tryRun(other -> {})).isTrue();
    });
    view.lock();
    assertWaitsForItself(lock::acquire);
    view.unlock();
    ClusterLock two = ann.semaphore("a", 2);
    two.run(first -> two.run(second -> assertWaitsForItself(two::acquire)));
    assertThat(bob.lock("a").tryAcquire()).isNotNull();
  }

  private static void assertWaitsForItself(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("wait for itself");
  }
}
