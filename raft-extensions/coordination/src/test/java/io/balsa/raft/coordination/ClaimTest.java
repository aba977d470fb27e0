package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClaimTest {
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
  void callerLeavesTheQueueAtItsLimit() {
    Grant holder = lock.acquireAsync().join();
    Claim late = lock.claim(true);
    CompletableFuture<Grant> next = lock.acquireAsync();
    access.duringCommand = () -> access.now++;
    late.leave();
    assertThat(late.result).isCompletedWithValue(null);
    assertThat(access.now).as("commands").isOne();
    holder.close();
    assertThat(next).isCompleted();
  }

  @Test
  void callerThatGetsTheLockWhileItLeavesKeepsIt() {
    ClusterLock other = cluster.connect().lock("a");
    Grant holder = other.acquireAsync().join();
    Claim late = lock.claim(true);
    access.duringCommand = holder::close;
    late.leave();
    assertThat(late.result.join().isValid()).isTrue();
    assertThat(other.tryAcquireAsync().join()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void limitThatEndsBeforeTheResponseRefusesOnlyALockThatIsTaken(boolean isFree) {
    if (!isFree) {
      cluster.connect().lock("a").acquireAsync();
    }
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    Claim claim = lock.claim(true);
    claim.leave();
    response.complete(null);
    assertThat(claim.result).isCompletedWithValueMatching(grant -> isFree == (grant != null));
  }

  /** The thread that reports a turn stalls, while the claim leaves the queue and returns. */
  @Test
  void lateTurnDoesNotGrantALaterPlaceInTheQueue() {
    Grant holder = cluster.connect().lock("a").acquireAsync().join();
    Claim late = lock.claim(true);
    CompletableFuture<Grant> next = cluster.connect().lock("a").acquireAsync();
    access.duringSessionCheck =
        () -> {
          access.duringSessionCheck = () -> {};
          CompletableFuture.runAsync(late::park).thenRunAsync(late::resume).join();
        };

    holder.close();

    assertThat(next).isCompletedWithValueMatching(Grant::isValid);
    assertThat(late.result).isNotDone();
    next.join().close();
    assertThat(late.result).isCompletedWithValueMatching(Grant::isValid);
  }

  private WeakReference<?> abandon() {
    CompletableFuture<Grant> request = lock.acquireAsync();
    request.cancel(false);
    return new WeakReference<>(request);
  }
}
