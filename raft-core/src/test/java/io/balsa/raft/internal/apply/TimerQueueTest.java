package io.balsa.raft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimerQueueTest {
  private Duration now = Duration.ZERO;
  private final TimerQueue timers = new TimerQueue(true, () -> now);

  @Test
  void timersThatRepeatWithAPastTimeDoNotStarveAnother() {
    timers.schedule("other", Duration.ofMillis(5), new byte[0]);
    now = Duration.ofMillis(10);
    for (int i = 0; i < 500; i++) {
      timers.schedule("retry" + i, Duration.ZERO, new byte[0]);
    }
    assertThat(timers.due(10)).extracting(TimerQueue.Timer::name).startsWith("other");
  }

  private void schedule(String name, long millis) {
    timers.schedule(name, Duration.ofMillis(millis), new byte[1]);
  }

  private byte[] image() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    timers.capture().writeTo(bytes);
    return bytes.toByteArray();
  }

  @Test
  void nextDueIsTimeOfFirstTimer() {
    assertThat(timers.nextDue()).isEqualTo(TimerQueue.NEVER);
    schedule("a", 7);
    schedule("b", 5);
    assertThat(timers.nextDue()).isEqualTo(5);
    schedule("b", 9);
    assertThat(timers.nextDue()).isEqualTo(7);
    timers.cancel("a");
    timers.cancel("b");
    assertThat(timers.nextDue()).isEqualTo(TimerQueue.NEVER);
  }

  /** A state machine that compares the log time with its deadline would ignore the timer. */
  @Test
  void timerIsNotDueBeforeItsTime() {
    timers.schedule("a", Duration.ofMillis(5).plusNanos(1), new byte[1]);
    assertThat(timers.nextDue()).isEqualTo(6);
  }

  /** An exception would stop the state machines of all nodes. */
  @Test
  void acceptsAnyTime() {
    timers.schedule("never", Duration.ofSeconds(Long.MAX_VALUE), new byte[1]);
    assertThat(timers.nextDue()).isEqualTo(TimerQueue.NEVER);
    timers.schedule("at once", Duration.ofSeconds(Long.MIN_VALUE), new byte[1]);
    assertThat(timers.due(0)).extracting(TimerQueue.Timer::name).containsExactly("at once");
  }

  /** A replica may restore a snapshot while it has timers that no longer exist. */
  @Test
  void restoreReplacesAllTimers() throws IOException {
    byte[] empty = image();
    schedule("a", 5);
    byte[] one = image();
    timers.read(new ByteArrayInputStream(empty));
    assertThat(timers.nextDue()).isEqualTo(TimerQueue.NEVER);
    schedule("b", 3);
    timers.read(new ByteArrayInputStream(one));
    assertThat(timers.nextDue()).isEqualTo(5);
  }
}
