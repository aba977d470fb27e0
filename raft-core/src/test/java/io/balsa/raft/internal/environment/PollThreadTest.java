package io.balsa.raft.internal.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.fakes.Spin;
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
      Spin.until("a poll follows the wake-up", () -> calls.get() > before);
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
    runner.start(() -> {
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
    Spin.until(
        "the thread waits or has returned",
        () ->
            returned.get()
                || (!thread.isInterrupted() && thread.getState() == Thread.State.TIMED_WAITING));
  }

  @Test
  void threadSurvivesErrorsAndPollsAgain() {
    AtomicInteger calls = new AtomicInteger();
    PollThread runner = new PollThread("balsa-test-poll", 0, 10);
    runner.start(() -> {
      if (calls.incrementAndGet() < 4) {
        throw new OutOfMemoryError("test");
      }
    });
    Spin.until("polls follow without a wake-up", () -> calls.get() >= 4);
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
