package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** No future, executor or thread swallows an error. */
class FailStopTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Error error = new Error("on purpose");
  private final LocalCoordination cluster = new LocalCoordination();
  private final FaultyAccess access = new FaultyAccess(cluster.connect().sender().access());
  private final Coordination process = new Coordination(access, LIMIT);

  private void throwError() {
    throw error;
  }

  private void assertStopped() {
    assertThat(access.failure).isCompletedWithValue(error);
    assertThat(cluster.connect().lock("a").tryAcquireAsync().join()).isNotNull();
  }

  @Test
  void errorInPlaceOfAResponseEndsTheRequestAndItsClaim() {
    access.response = CompletableFuture.failedFuture(error);
    assertThat(process.lock("a").acquireAsync()).isCompletedExceptionally();
    assertStopped();
  }

  @Test
  void errorOfAReleaseFreesTheLock() throws Exception {
    Grant grant = process.lock("a").acquire();
    access.duringCommand = this::throwError;
    grant.close();
    assertStopped();
  }

  @Test
  void errorOfALossActionPreventsNoOtherAction() throws Exception {
    Grant grant = process.lock("a").acquire();
    CompletableFuture<Void> other = new CompletableFuture<>();
    grant.onLost(this::throwError);
    grant.onLost(() -> other.complete(null));
    process.sender().session().join().close();
    assertThat(other).isDone();
    assertStopped();
  }

  @Test
  void errorOfAnElectedTaskFailsTheNode() {
    process.election("e").whenElected(grant -> throwError());
    assertThat(access.failure).succeedsWithin(LIMIT).isSameAs(error);
  }

  @Test
  void errorOfADelayedTaskFailsTheNode() {
    UnusedAccess withTimers = new UnusedAccess();
    withTimers.schedule(Duration.ZERO, this::throwError);
    assertThat(withTimers.failure).succeedsWithin(LIMIT).isSameAs(error);
  }

  @Test
  void nodeFailsAlthoughTheHeapIsFullAtFirst() {
    AtomicBoolean isFull = new AtomicBoolean(true);
    UnusedAccess node =
        new UnusedAccess() {
          @Override
          public void fail(Throwable cause) {
            if (isFull.getAndSet(false)) {
              throw new OutOfMemoryError("on purpose");
            }
            super.fail(cause);
          }
        };
    node.schedule(Duration.ZERO, this::throwError);
    assertThat(node.failure).succeedsWithin(LIMIT).isSameAs(error);
  }

  @Test
  void refusedArgumentFailsOnlyItsRequest() {
    access.duringCommand =
        () -> {
          throw new IllegalArgumentException("on purpose");
        };
    assertThat(process.map("m").put("k", "v", Lifetime.ofProcess())).isCompletedExceptionally();
    assertThat(access.failure).isNotDone();
  }
}
