package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.GrantLostException;
import io.balsa.raft.coordination.LocalCoordination;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.util.TrackingLockProviderWrapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for scheduled tasks, without a cluster. */
class ClusterLockProviderTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final LocalCoordination cluster = new LocalCoordination();

  /** Both replicas have waited for a leader. */
  @Test
  void secondReplicaDoesNotRepeatATaskThatBeganLate() {
    Instant due = Instant.now().minus(MINUTE);
    LockConfiguration task = new LockConfiguration(due, "invoices", MINUTE, MINUTE);
    new ClusterLockProvider(cluster.connect()).lock(task).orElseThrow().unlock();
    ClusterLockProvider second = new ClusterLockProvider(cluster.connect());
    assertThat(second.lock(task)).isEmpty();
    cluster.advance(MINUTE);
    assertThat(second.lock(task)).isPresent();
  }

  /** For example, a machine synchronizes its clock soon after its start. */
  @Test
  void nextRunIsOnTimeAlthoughTheClockWentBack() {
    LockConfiguration task = new LockConfiguration(Instant.now(), "invoices", MINUTE, MINUTE);
    SimpleLock lock = new ClusterLockProvider(cluster.connect()).lock(task).orElseThrow();
    ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofHours(-1)));
    try {
      lock.unlock();
    } finally {
      ClockProvider.setClock(Clock.systemUTC());
    }
    cluster.advance(MINUTE);
    assertThat(new ClusterLockProvider(cluster.connect()).lock(task)).isPresent();
  }

  /** With virtual threads, the scheduler of Spring does not wait for its tasks. */
  @Test
  void shutdownWaitsForRunningTasksAndBeginsNoOthers() {
    ClusterLockProvider provider = new ClusterLockProvider(cluster.connect());
    SimpleLock lock = provider.lock(task("invoices")).orElseThrow();
    assertThat(provider.lock(task("invoices"))).isEmpty();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    provider.stop(() -> stopped.complete(null));
    assertThat(provider.lock(task("reports"))).isEmpty();
    lock = lock.extend(MINUTE, Duration.ZERO).orElseThrow();
    assertThat(stopped).isNotDone();
    lock.unlock();
    assertThat(stopped).isDone();
    provider.start();
    assertThat(provider.lock(task("reports"))).isPresent();
  }

  @Test
  void shutdownWaitsForNoLockThatHasExpired() {
    ClusterLockProvider provider = new ClusterLockProvider(cluster.connect());
    provider.lock(task("invoices")).orElseThrow();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    provider.stop(() -> stopped.complete(null));
    cluster.advance(MINUTE.multipliedBy(2));
    assertThat(Thread.interrupted()).as("as with other providers").isFalse();
    assertThat(stopped).isDone();
  }

  @Test
  void lossOfTheSessionInterruptsTheTask() {
    Coordination process = cluster.connect();
    SimpleLock lock = new ClusterLockProvider(process).lock(task("invoices")).orElseThrow();
    cluster.loseSession(process);
    assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
    lock.unlock();
  }

  /** The log time of this cluster stands still, as during a downtime. */
  @Test
  void lockAtLeastForEndsByTheWallClock() {
    ClusterLockProvider provider = new ClusterLockProvider(cluster.connect());
    Duration atLeast = Duration.ofMillis(200);
    provider.lock(new LockConfiguration(Instant.now(), "a", MINUTE, atLeast)).get().unlock();
    Instant end = Instant.now().plus(atLeast);
    while (Instant.now().isBefore(end)) {
      Thread.yield();
    }
    assertThat(provider.lock(task("a"))).isPresent();
  }

  private static void assertCannotWrite(Coordination process) {
    assertThatThrownBy(process.counter("c").add(1)::join)
        .hasCauseInstanceOf(GrantLostException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void taskCannotWriteFromItsLossUntilItsEnd(boolean losesSession) {
    Coordination process = cluster.connect();
    Runnable job =
        () -> {
          assertThat(process.counter("c").add(1)).isCompletedWithValue(1L);
          if (losesSession) {
            cluster.loseSession(process);
          } else {
            cluster.advance(MINUTE); // lockAtMostFor
          }
          assertCannotWrite(process);
          assertThatThrownBy(() -> LockExtender.extendActiveLock(MINUTE, Duration.ZERO))
              .isInstanceOf(LockExtender.LockCanNotBeExtendedException.class);
          cluster.advance(Duration.ofHours(1));
          assertCannotWrite(process);
        };
    LockProvider provider = new TrackingLockProviderWrapper(new ClusterLockProvider(process));
    new DefaultLockingTaskExecutor(provider).executeWithLock(job, task("invoices"));
    assertThat(process.counter("c").add(1)).isCompletedWithValue(2L);
  }

  @Test
  void lockThatIsLeftOpenDoesNotBlockItsThreadForGood() {
    Coordination process = cluster.connect();
    ClusterLockProvider provider = new ClusterLockProvider(process);
    Runnable job = () -> provider.lock(task("reminder")).orElseThrow();
    new DefaultLockingTaskExecutor(provider).executeWithLock(job, task("invoices"));
    cluster.advance(MINUTE);
    assertCannotWrite(process);
    cluster.advance(Duration.ofSeconds(10));
    assertThat(process.counter("c").add(1)).isCompletedWithValue(1L);
  }

  private static LockConfiguration task(String name) {
    return new LockConfiguration(Instant.now(), name, MINUTE, Duration.ZERO);
  }
}
