package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The service cannot stop retries, time limits and periodic checks. */
class DelayedTasksTest {
  private static final Duration SHORT = Duration.ofMillis(1);

  /** For example, the service reads files in parallel streams. */
  @Test
  void serviceThatBlocksTheCommonPoolDelaysNoTask() {
    CountDownLatch released = new CountDownLatch(1);
    for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
      ForkJoinPool.commonPool().execute(() -> await(released));
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    new UnusedAccess().schedule(SHORT, () -> done.complete(null));
    assertThat(done).succeedsWithin(Duration.ofMinutes(2));
    released.countDown();
  }

  @Test
  void serviceThatBlocksTheTimerThreadOfTheJdkDelaysNoTask() {
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    CompletableFuture<Void> timeout = new CompletableFuture<>();
    timeout.thenRun(() -> {
      blocked.countDown();
      await(released);
    });
    timeout.completeOnTimeout(null, 0, TimeUnit.SECONDS);
    await(blocked);
    try {
      CompletableFuture<Void> done = new CompletableFuture<>();
      new UnusedAccess().schedule(SHORT, () -> done.complete(null));
      assertThat(done).succeedsWithin(Duration.ofMinutes(2));
    } finally {
      released.countDown();
    }
  }

  @Test
  void taskThatBlocksDelaysNoOther() {
    ClusterAccess access = new UnusedAccess();
    CompletableFuture<Void> done = new CompletableFuture<>();
    access.schedule(SHORT, done::join);
    access.schedule(SHORT, () -> done.complete(null));
    assertThat(done).succeedsWithin(Duration.ofMinutes(2));
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
