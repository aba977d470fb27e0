package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Runner;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CallbackExecutorTest {
  private final AtomicInteger threads = new AtomicInteger();
  private final EventRecorder events = TestSettings.events();
  private final CallbackExecutor callbacks =
      new CallbackExecutor(TestSettings.of(this::newRunner), events, Runnable::run);

  private boolean hasThreads = true;

  private Runner newRunner() {
    if (!hasThreads) {
      throw new OutOfMemoryError("unable to create native thread");
    }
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
    while (executed.getCount() > 0) {
      int running = Math.min(threads.get(), blocked);
      while (callbacks.busyThreads() < running) {
        Thread.yield(); // the threads start at the speed of this machine
      }
      callbacks.tick(1, 1);
      ticks++;
    }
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
      callbacks.execute(
          () -> {
            await(released);
            executed.countDown();
          });
    }
    while (callbacks.busyThreads() < 20) {
      callbacks.tick(1, Long.MAX_VALUE);
    }
    released.countDown();
    executed.await();
    while (liveThreads() > 1) {
      callbacks.tick(1, 100);
      Thread.yield();
    }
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

  /** Otherwise, the caller of the request would wait for ever. */
  @Test
  void callbackIsKeptWhileItsThreadHasNoMemory() throws InterruptedException {
    PolledRunner runner = new PolledRunner();
    CallbackExecutor executor =
        new CallbackExecutor(TestSettings.of(() -> runner), events, Runnable::run);
    executor.start(() -> {});
    AtomicInteger executed = new AtomicInteger();
    executor.execute(executed::incrementAndGet);
    Thread withoutMemory =
        new Thread(
            () -> assertThatThrownBy(runner.poll::run).isInstanceOf(OutOfMemoryError.class)) {
          @Override
          public ClassLoader getContextClassLoader() {
            throw new OutOfMemoryError("test");
          }
        };
    withoutMemory.start();
    withoutMemory.join();
    assertThat(executed).hasValue(0);
    runner.poll.run();
    assertThat(executed).hasValue(1);
  }

  /** No single callback blocks, but each takes a tick. */
  @Test
  void backlogIsAProblemAndDelaysNoListener() {
    PolledRunner runner = new PolledRunner();
    CallbackExecutor executor =
        new CallbackExecutor(TestSettings.of(() -> runner), events, Runnable::run);
    executor.start(() -> {});
    List<String> seen = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      executor.execute(() -> seen.add(executor.tick(1, 10)));
    }
    executor.executeFirst(() -> seen.add("listener"));
    runner.poll.run();
    assertThat(seen).startsWith("listener", "", "");
    assertThat(seen.get(20)).contains("callbacks take more time");
    assertThat(executor.tick(1, 10)).isEmpty();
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
}
