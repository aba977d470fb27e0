package io.balsa.raft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.internal.support.LogFormat;
import java.time.Duration;
import java.util.List;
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
  void restoreReplacesAllTimers() {
    schedule("a", 5);
    List<TimerQueue.Timer> one = timers.capture();
    timers.restore(List.of());
    assertThat(timers.nextDue()).isEqualTo(TimerQueue.NEVER);
    schedule("b", 3);
    timers.restore(one);
    assertThat(timers.nextDue()).isEqualTo(5);
  }

  @Test
  void timerKeepsItsOwnCopyOfTheCommand() {
    byte[] buffer = {1};
    timers.schedule("a", Duration.ZERO, buffer);
    buffer[0] = 2;
    timers.schedule("b", Duration.ZERO, buffer);
    assertThat(timers.due(0)).extracting(timer -> (int) timer.command()[0]).containsExactly(1, 2);
  }

  /** A state machine may have turned the exception into a rejection, which must replay as one. */
  @Test
  void longNameIsRefusedInTheFirstLogFormat() {
    schedule("k".repeat(1000), 5);
    assertThatIllegalArgumentException().isThrownBy(() -> schedule("k".repeat(1001), 5));
  }

  @Test
  void longNamesThatDifferAtTheirEndsAreDifferentTimers() {
    timers.useFormat(LogFormat.SECOND);
    String start = "k".repeat(100_000);
    schedule(start + '\ud83d', 5);
    schedule(start + '\ud83e', 6);
    schedule(start + '\ud83e', 7);
    schedule(start, 8);
    timers.cancel(start);
    List<TimerQueue.Timer> due = timers.due(10);
    assertThat(due).extracting(TimerQueue.Timer::time).containsExactly(5L, 7L);
    assertThat(due).allMatch(timers::take);
    assertThat(timers.nextDue()).isEqualTo(TimerQueue.NEVER);
  }
}
