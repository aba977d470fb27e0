package io.balsa.raft.transport.netty.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.TestNode;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BlockingCallsTest {
  private static final int LIMIT = 16;

  private final BlockingCalls calls = new BlockingCalls(DaemonThreads.named("test"), LIMIT);

  @AfterEach
  void close() {
    calls.shutdownNow();
  }

  @Test
  void reusesAnIdleThread() throws Exception {
    for (int i = 0; i < LIMIT; i++) {
      Thread thread = calls.submit(Thread::currentThread).get();
      TestNode.until(() -> !thread.isAlive() || thread.getState() == Thread.State.TIMED_WAITING);
    }
    assertThat(calls.getLargestPoolSize()).isLessThan(LIMIT / 2);
  }

  @Test
  void callBeyondTheLimitWaitsForTheEndOfAnother() throws Exception {
    Semaphore gate = new Semaphore(0);
    for (int i = 0; i < LIMIT; i++) {
      calls.execute(gate::acquireUninterruptibly);
    }
    Future<?> last = calls.submit(() -> gate.release(LIMIT));
    assertThat(calls.getLargestPoolSize()).isEqualTo(LIMIT);
    gate.release();
    last.get();
  }
}
