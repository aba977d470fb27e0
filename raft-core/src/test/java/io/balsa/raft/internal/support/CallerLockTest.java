package io.balsa.raft.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class CallerLockTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final CallerLock lock = new CallerLock();
  private int count;

  private void add() {
    try (var _ = lock.hold()) {
      count++;
    }
  }

  private Thread startWaiter(Thread.Builder kind) {
    Thread waiter = kind.start(this::add);
    while (LockSupport.getBlocker(waiter) == null) {
      Thread.yield();
    }
    return waiter;
  }

  @Test
  void platformThreadPassesVirtualThreadsThatHaveNoCarrier() throws InterruptedException {
    AtomicBoolean isBusy = new AtomicBoolean(true);
    List<Thread> callers = new ArrayList<>();
    try {
      Thread loop;
      try (var _ = lock.hold()) {
        callers.add(startWaiter(Thread.ofVirtual()));
        callers.add(startWaiter(Thread.ofVirtual()));
        occupyCarriers(isBusy);
        loop = startWaiter(Thread.ofPlatform());
      }
      assertThat(loop.join(LIMIT)).isTrue();
    } finally {
      isBusy.set(false);
    }
    for (Thread caller : callers) {
      caller.join();
    }
    assertThat(count).isEqualTo(3);
  }

  @Test
  void interruptedVirtualThreadsFreeTheirCarriers() throws InterruptedException {
    List<Thread> callers = new ArrayList<>();
    try (var _ = lock.hold()) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        callers.add(startWaiter(Thread.ofVirtual()));
      }
      callers.forEach(Thread::interrupt);
      for (int i = 0; i < 100; i++) {
        assertThat(Thread.startVirtualThread(() -> LockSupport.parkNanos(100_000)).join(LIMIT))
            .isTrue();
      }
    }
    for (Thread caller : callers) {
      caller.join();
    }
    assertThat(count).isEqualTo(callers.size());
  }

  private static void occupyCarriers(AtomicBoolean isBusy) throws InterruptedException {
    int carriers = Runtime.getRuntime().availableProcessors();
    CountDownLatch started = new CountDownLatch(carriers);
    for (int i = 0; i < carriers; i++) {
      Thread.startVirtualThread(() -> {
        started.countDown();
        while (isBusy.get()) {
          Thread.onSpinWait();
        }
      });
    }
    started.await();
  }

  @Test
  void excludesAllKindsOfThreadsAndKeepsTheirInterrupts() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    AtomicBoolean hasLostInterrupt = new AtomicBoolean();
    for (int i = 0; i < 100; i++) {
      Thread.Builder kind = i % 25 == 0 ? Thread.ofPlatform() : Thread.ofVirtual();
      threads.add(
          kind.start(() -> {
            Thread.currentThread().interrupt();
            for (int j = 0; j < 1000; j++) {
              add();
            }
            hasLostInterrupt.compareAndSet(false, !Thread.interrupted());
          }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(count).isEqualTo(100_000);
    assertThat(hasLostInterrupt).isFalse();
  }
}
