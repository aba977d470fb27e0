package io.balsa.raft.internal.support;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.fakes.Spin;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pool has one thread, so a second task runs only if the pool knows that the first waits. */
class IsolatedFutureTest {
  @AutoClose private final ForkJoinPool pool = new ForkJoinPool(1);
  private final CompletableFuture<Thread> future = new IsolatedFuture<>();

  /** Unlike a task of the pool, a plain future does not run on the test's thread. */
  private void inPool(Callable<?> test) throws Exception {
    CompletableFuture<Object> end = new CompletableFuture<>();
    pool.execute(() -> {
      try {
        end.complete(test.call());
      } catch (Throwable e) {
        end.completeExceptionally(e);
      }
    });
    end.get();
  }

  @ParameterizedTest
  @ValueSource(strings = {"join", "get", "timed get", "dependent stage"})
  void leavesOtherTasksToOtherThreads(String wait) throws Exception {
    inPool(() -> {
      future.completeAsync(Thread::currentThread, pool);
      Thread completer =
          switch (wait) {
            case "join" -> future.join();
            case "get" -> future.get();
            case "timed get" -> future.get(1, MINUTES);
            default -> future.thenApply(thread -> thread).join();
          };
      return assertThat(completer).isNotSameAs(Thread.currentThread());
    });
  }

  @Test
  void waitThatGivesUpLeavesNothingBehind() throws Exception {
    inPool(() -> {
      assertThatThrownBy(() -> future.get(1, MILLISECONDS)).isInstanceOf(TimeoutException.class);
      Thread.currentThread().interrupt();
      assertThatThrownBy(future::get).isInstanceOf(InterruptedException.class);
      return assertThat(future.getNumberOfDependents()).isZero();
    });
  }

  @Test
  void joinOutlastsAnInterruptAndKeepsIt() throws Exception {
    inPool(() -> {
      future.completeAsync(Thread::currentThread, pool);
      Thread.currentThread().interrupt();
      assertThat(future.join()).isNotSameAs(Thread.currentThread());
      return assertThat(Thread.interrupted()).isTrue();
    });
  }

  @Test
  void waitsAlsoIfThePoolMayStartNoMoreThreads() throws Exception {
    try (ForkJoinPool full =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            1,
            1,
            null,
            1,
            MINUTES)) {
      assertThat(full.submit(() -> IsolatedFuture.await(future, 1_000_000)))
          .succeedsWithin(1, MINUTES)
          .isEqualTo(false);
    }
  }

  @Test
  void keepsItsLimitInAPoolThatStops() throws Exception {
    try {
      inPool(() -> {
        pool.shutdownNow();
        return assertThat(IsolatedFuture.awaitUninterruptibly(future, 1_000_000)).isFalse();
      });
    } finally {
      future.cancel(false);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, Long.MIN_VALUE})
  void doesNotWaitWithoutTime(long timeout) {
    CompletableFuture<Void> request = new ApplicationFuture<>(Runnable::run);
    assertThatThrownBy(() -> request.get(timeout, MINUTES)).isInstanceOf(TimeoutException.class);
  }

  @Test
  void leavesCallbacksToTheThreadThatCompletes() throws InterruptedException {
    Semaphore joined = new Semaphore(0);
    CompletableFuture<Thread> second = future.thenApply(_ -> Thread.currentThread());
    CompletableFuture<Void> first = future.thenRun(joined::acquireUninterruptibly);
    Thread waiter =
        Thread.ofPlatform()
            .start(() -> {
              future.join();
              joined.release();
            });
    Spin.until("the thread waits", () -> future.getNumberOfDependents() == 3);
    future.complete(waiter);
    waiter.join();
    assertThat(first).isDone();
    assertThat(second.join()).isSameAs(Thread.currentThread());
  }
}
