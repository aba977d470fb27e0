package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AcquisitionTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final FaultyAccess access = new FaultyAccess(cluster.connect().sender().access());
  private final ClusterLock lock = new Coordination(access, Duration.ofSeconds(10)).lock("a");

  /** A service can try its locks for as long as an outage lasts. */
  @Test
  void attemptsThatAreAbandonedDuringAnOutageLeaveNothingBehind() {
    access.majority = new CompletableFuture<>();
    WeakReference<?> abandoned = abandon();
    CompletableFuture<Grant> first = lock.acquireAsync();
    CompletableFuture<Grant> second = lock.acquireAsync();
    for (int i = 0; i < 10 && abandoned.get() != null; i++) {
      System.gc();
    }
    assertThat(abandoned.get()).isNull();

    AtomicInteger commands = new AtomicInteger();
    access.duringCommand = commands::incrementAndGet;
    access.majority.complete(null);
    assertThat(commands).hasValue(2);
    assertThat(first.join().isValid()).isTrue();
    assertThat(second).isNotDone();
  }

  /** For example, the caller needs one of two locks. */
  @Test
  void callerLeavesTheQueueWithTheGrantOfAnotherLock() {
    Grant holder = lock.acquireAsync().join();
    Grant other = new LocalCoordination().connect().lock("b").acquireAsync().join();
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    lock.acquireAsync().complete(other);
    response.complete(null);
    holder.close();
    assertThat(lock.tryAcquireAsync().join()).isNotNull();
  }

  /** Otherwise, in a long queue, the lock would pass only to callers that have given up. */
  @Test
  void callerLeavesTheQueueBeforeItsLimit() {
    Grant holder = lock.acquireAsync().join();
    access.duringCommand = () -> access.now++;
    CompletableFuture<Grant> late = lock.request(Duration.ofSeconds(1));
    CompletableFuture<Grant> next = lock.acquireAsync();
    access.passTime();
    holder.close();
    assertThat(next).isCompleted();
    next.join().close();
    assertThat(late).isNotDone();

    long commands = access.now;
    late.cancel(false);
    assertThat(access.now).as("a second command for the same claim").isEqualTo(commands);
  }

  @Test
  void callerThatGetsTheLockWhileItLeavesKeepsIt() {
    ClusterLock other = cluster.connect().lock("a");
    Grant holder = other.acquireAsync().join();
    access.duringCommand = () -> access.now++;
    CompletableFuture<Grant> late = lock.request(Duration.ofSeconds(1));
    access.duringCommand = holder::close;
    access.passTime();
    assertThat(late).isCompleted();
    assertThat(other.tryAcquireAsync().join()).isNull();
  }

  private WeakReference<?> abandon() {
    CompletableFuture<Grant> request = lock.acquireAsync();
    request.cancel(false);
    return new WeakReference<>(request);
  }
}
