package io.balsa.raft.transport.netty.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BlockingCallsTest {
  private final Semaphore freeThreads = new Semaphore(1);
  private final BlockingCalls calls = new BlockingCalls(this::newThread, 8);

  private Thread newThread(Runnable task) {
    if (!freeThreads.tryAcquire()) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    return DaemonThreads.named("balsa-test-calls").newThread(task);
  }

  @Test
  void oneThreadRunsTheCallsWhileNoOtherCanStart() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    Future<?> blocked =
        calls.submit(
            () -> {
              begun.countDown();
              return new Semaphore(0).tryAcquire(1, TimeUnit.HOURS);
            });
    Future<String> next = calls.submit(() -> "done");
    assertThat(begun.await(2, TimeUnit.MINUTES)).isTrue();
    blocked.cancel(true);
    assertThat(next.get(2, TimeUnit.MINUTES)).isEqualTo("done");
    calls.shutdownNow();
    assertThat(calls.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
  }
}
