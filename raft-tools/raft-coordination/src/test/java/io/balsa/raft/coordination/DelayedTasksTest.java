package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The service cannot stop retries, time limits and periodic checks. */
class DelayedTasksTest {
  private static final Duration SHORT = Duration.ofMillis(1);

  /** Uses no cluster. */
  private static class NoCluster implements ClusterAccess {
    @Override
    public CompletableFuture<Session> openSession(Duration timeout) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <R> CompletableFuture<R> read(CoordinationQuery<R> query) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
      throw new UnsupportedOperationException();
    }
  }

  /** For example, the service reads files in parallel streams. */
  @Test
  void serviceThatBlocksTheCommonPoolDelaysNoTask() {
    CountDownLatch released = new CountDownLatch(1);
    for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
      ForkJoinPool.commonPool().execute(() -> await(released));
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    new NoCluster().schedule(SHORT, () -> done.complete(null));
    assertThat(done).succeedsWithin(Duration.ofMinutes(2));
    released.countDown();
  }

  @Test
  void serviceThatBlocksTheTimerThreadOfTheJdkDelaysNoTask() {
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    CompletableFuture<Void> timeout = new CompletableFuture<>();
    timeout.thenRun(
        () -> {
          blocked.countDown();
          await(released);
        });
    timeout.completeOnTimeout(null, 0, TimeUnit.SECONDS);
    await(blocked);
    try {
      CompletableFuture<Void> done = new CompletableFuture<>();
      new NoCluster().schedule(SHORT, () -> done.complete(null));
      assertThat(done).succeedsWithin(Duration.ofMinutes(2));
    } finally {
      released.countDown();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void taskWithoutAThreadDelaysNoTimeLimit() throws InterruptedException {
    AtomicBoolean hasThreads = new AtomicBoolean(true);
    Timers timers =
        new Timers(
            task -> {
              if (!hasThreads.get()) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              return new Thread(task);
            });
    timers.addUser(this);
    hasThreads.set(false);
    CountDownLatch released = new CountDownLatch(1);
    timers.schedule(SHORT, () -> await(released)); // blocks the only thread
    timers.schedule(SHORT, () -> await(released));
    Semaphore limit = new Semaphore(0);
    timers.release(SHORT, limit);
    assertThat(limit.tryAcquire(2, TimeUnit.MINUTES)).isTrue();
    released.countDown();
    hasThreads.set(true);
    timers.removeUser(this);
  }

  @Test
  void timersRunInTheOrderOfTheirTimesAndTheThreadEndsWithTheLastOne() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    TimerThread clock =
        new TimerThread(
            task -> {
              threads.add(new Thread(task));
              return threads.get(0);
            });
    List<String> actions = new CopyOnWriteArrayList<>();
    Future<?> never =
        clock.schedule(Duration.ofSeconds(Long.MAX_VALUE), () -> actions.add("never"));
    clock.schedule(Duration.ofSeconds(-1), () -> actions.add("first"));
    assertThat(clock.schedule(SHORT, () -> actions.add("second")))
        .succeedsWithin(Duration.ofMinutes(2));
    never.cancel(false);
    threads.get(0).join();
    assertThat(actions).containsExactly("first", "second");
  }

  /** Otherwise, another process would never get a lock that was granted to this one. */
  @Test
  void claimsAreWithdrawnAlsoAfterErrors() {
    List<Runnable> checks = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    ClusterAccess access =
        new NoCluster() {
          private int calls;

          @Override
          public void report(String problem) {
            problems.add(problem);
          }

          @Override
          public boolean isUpToDate() {
            if (calls++ == 0) {
              throw new OutOfMemoryError("test");
            }
            return false;
          }

          @Override
          public CompletableFuture<?> schedule(Duration delay, Runnable task) {
            checks.add(task);
            return new CompletableFuture<>();
          }
        };
    WaitingClaims claims = new WaitingClaims(access, SHORT);
    List<Long> withdrawn = new ArrayList<>();
    for (long claim = 1; claim <= 2; claim++) {
      long number = claim;
      claims.add(
          claim,
          () -> {
            withdrawn.add(number);
            if (withdrawn.size() == 1) {
              throw new OutOfMemoryError("test");
            }
            claims.remove(number);
          });
    }
    assertThatThrownBy(checks.get(0)::run).isInstanceOf(OutOfMemoryError.class);
    checks.get(1).run();
    assertThatThrownBy(checks.get(2)::run).isInstanceOf(OutOfMemoryError.class);
    checks.get(3).run();
    assertThat(withdrawn).containsExactly(1L, 1L, 2L);
    assertThat(problems).singleElement().asString().contains("have lost their places");
  }
}
