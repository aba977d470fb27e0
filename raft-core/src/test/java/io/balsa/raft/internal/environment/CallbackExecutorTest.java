package io.balsa.raft.internal.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.fakes.Spin;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CallbackExecutorTest {
  private final AtomicInteger threads = new AtomicInteger();
  private final CallbackExecutor callbacks =
      new CallbackExecutor(number -> newRunner(), null, Runnable::run, null);

  private Runner newRunner() {
    return Environment.system().runner("callbacks-" + threads.incrementAndGet(), 0);
  }

  @Test
  void blockedCallbacksDelayOthersForFewTicks() throws InterruptedException {
    int blocked = 300;
    CountDownLatch released = new CountDownLatch(1);
    CountDownLatch executed = new CountDownLatch(1);
    callbacks.start(() -> {});
    for (int i = 0; i < blocked; i++) {
      callbacks.execute(() -> await(released));
    }
    callbacks.execute(executed::countDown);
    int ticks = 0;
    while (threads.get() <= blocked) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      Spin.until("all threads have started", () -> callbacks.busyThreads() >= threads.get());
      callbacks.tick(1, 1);
      ticks++;
    }
    executed.await();
    assertThat(ticks).isLessThan(15);
    assertThat(callbacks.tick(1, 1)).as("a blocked thread").contains("thread callbacks-");
    released.countDown();
    callbacks.stop();
  }

  /** The service may need the threads for something else. */
  @Test
  void threadsEndAfterManyBlockedCallbacks() throws InterruptedException {
    CountDownLatch released = new CountDownLatch(1);
    CountDownLatch executed = new CountDownLatch(20);
    callbacks.start(() -> {});
    for (int i = 0; i < 20; i++) {
      callbacks.execute(() -> {
        await(released);
        executed.countDown();
      });
    }
    Spin.until(
        "each callback has a thread",
        () -> {
          callbacks.tick(1, Long.MAX_VALUE);
          return callbacks.busyThreads() >= 20;
        });
    released.countDown();
    executed.await();
    Spin.until(
        "the idle threads have ended",
        () -> {
          callbacks.tick(1, 100);
          return liveThreads() <= 1;
        });
    CountDownLatch next = new CountDownLatch(1);
    callbacks.execute(next::countDown);
    next.await();
    callbacks.stop();
  }

  private long liveThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("callbacks-"))
        .count();
  }

  /** In the normal case, callbacks run in the order of the results. */
  @Test
  void quickCallbacksUseOneThread() throws InterruptedException {
    callbacks.start(() -> {});
    for (int i = 0; i < 100; i++) {
      CountDownLatch executed = new CountDownLatch(1);
      callbacks.execute(executed::countDown);
      executed.await();
      callbacks.tick(1, Long.MAX_VALUE);
    }
    assertThat(threads).hasValue(1);
    callbacks.stop();
  }

  @Test
  void listenerOvertakesWaitingCallbacks() {
    PolledRunner runner = new PolledRunner();
    CallbackExecutor executor = new CallbackExecutor(number -> runner, null, Runnable::run, null);
    executor.start(() -> {});
    List<String> seen = new ArrayList<>();
    executor.execute(() -> seen.add("callback"));
    executor.executeFirst(() -> seen.add("listener"));
    runner.poll.run();
    assertThat(seen).containsExactly("listener", "callback");
  }

  @Test
  void clientDoesNotKeepItsProcessAlive() {
    CallbackExecutor executor = CallbackExecutor.ofClient(Runnable::run);
    CompletableFuture<Thread> thread =
        CompletableFuture.supplyAsync(Thread::currentThread, executor);
    assertThat(thread.join().isDaemon()).isTrue();
    executor.stop();
  }

  /** Polls when the test does. */
  private static final class PolledRunner implements Runner {
    Runnable poll;

    @Override
    public void start(Runnable newPoll) {
      poll = newPoll;
    }

    @Override
    public void wake() {}

    @Override
    public void stop() {}
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** For example, the callback of each failed request closes the client. */
  @Test
  void callbacksThatStopTheExecutorNeedFewThreads() throws InterruptedException {
    CountDownLatch queued = new CountDownLatch(1);
    CountDownLatch executed = new CountDownLatch(100);
    callbacks.start(() -> {});
    for (int i = 0; i < 100; i++) {
      callbacks.execute(() -> {
        await(queued);
        callbacks.stop();
        executed.countDown();
      });
    }
    queued.countDown();
    executed.await();
    assertThat(threads).hasValue(2);
  }
}
