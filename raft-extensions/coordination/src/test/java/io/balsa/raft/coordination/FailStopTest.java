package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No future, executor or thread swallows a fatal error, and a bug in a job stops nothing else. */
class FailStopTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private Error error = new OutOfMemoryError("on purpose");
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
    error = new AssertionError("in the library, every error is fatal");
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
    error = new AssertionError("in the library, every error is fatal");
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

  static Stream<Error> bugs() {
    return Stream.of(
        new ExceptionInInitializerError(),
        new StackOverflowError(),
        new InternalError(),
        new Error());
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void bugInAListenerOrActionIsOnlyReported(Error bug) throws Exception {
    error = bug;
    process.map("m").watch(changes -> throwError());
    cluster.connect().map("m").put("key", "value");
    assertThat(access.reports).hasSize(2);
    process.lock("a").acquire().onLost(this::throwError);
    process.sender().session().join().close();
    assertThat(access.failure).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(classes = {ExceptionInInitializerError.class, InternalError.class})
  void electedTaskWithABugRunsAgain(Class<? extends Error> type) throws Exception {
    Error bug = type.getConstructor().newInstance();
    CompletableFuture<Void> first = new CompletableFuture<>();
    CompletableFuture<Void> second = new CompletableFuture<>();
    try (Coordination candidate = cluster.connect()) {
      candidate
          .election("e")
          .whenElected(grant -> {
            if (first.complete(null)) {
              throw bug;
            }
            second.complete(null);
          });
      assertThat(second).succeedsWithin(LIMIT);
    }
  }
}
