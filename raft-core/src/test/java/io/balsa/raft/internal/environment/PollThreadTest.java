package io.balsa.raft.internal.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PollThreadTest {
  @Test
  void stopWaitsForLastPoll() {
    AtomicInteger calls = new AtomicInteger();
    PollThread runner = new PollThread("balsa-test-poll", 0, 10);
    runner.start(calls::incrementAndGet);
    for (int i = 0; i < 100; i++) {
      int before = calls.get();
      runner.wake();
      while (calls.get() == before) {
        Thread.onSpinWait();
      }
    }
    int before = calls.get();
    runner.stop();
    assertThat(calls.get()).isGreaterThan(before);
  }

  /**
   * The last poll interrupts the waiting thread. It ends when that thread waits again, or has
   * returned.
   */
  @Test
  void interruptDoesNotShortenStop() {
    Thread waiting = Thread.currentThread();
    AtomicBoolean stopping = new AtomicBoolean();
    AtomicBoolean returned = new AtomicBoolean();
    AtomicBoolean ended = new AtomicBoolean();
    PollThread runner = new PollThread("balsa-test-poll", 0, 10);
    runner.start(
        () -> {
          if (stopping.get()) {
            awaitWaiting(waiting, returned);
            waiting.interrupt();
            awaitWaiting(waiting, returned);
            ended.set(!returned.get());
          }
        });
    stopping.set(true);
    runner.stop();
    returned.set(true);
    assertThat(ended).isTrue();
    assertThat(Thread.interrupted()).as("the interrupt flag is preserved").isTrue();
  }

  private static void awaitWaiting(Thread thread, AtomicBoolean returned) {
    while (!returned.get()
        && (thread.isInterrupted() || thread.getState() != Thread.State.TIMED_WAITING)) {
      Thread.onSpinWait();
    }
  }

  @Test
  void threadSurvivesErrorsAndPollsAgain() {
    AtomicInteger calls = new AtomicInteger();
    PollThread runner = new PollThread("balsa-test-poll", 0, 10);
    runner.start(
        () -> {
          if (calls.incrementAndGet() < 4) {
            throw new OutOfMemoryError("test");
          }
        });
    while (calls.get() < 4) { // without a wake-up
      Thread.onSpinWait();
    }
    runner.stop();
    assertThat(calls).as("the last poll").hasValue(5);
  }

  @Test
  void stopWithoutStartHasNoEffect() {
    PollThread runner = new PollThread("balsa-test-poll", 0, 10);
    runner.wake();
    runner.stop();
  }
}
