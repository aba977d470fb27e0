package io.balsa.raft.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MonotonicClockTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long HOUR = TimeUnit.HOURS.toNanos(1);

  /** The errors of the next readings. */
  private final Queue<Long> errors = new ArrayDeque<>();

  private long time = -7;
  private Runnable afterReading = () -> {};
  private final MonotonicClock clock = new MonotonicClock(this::read);

  private long read() {
    long reading = time + (errors.isEmpty() ? 0 : errors.remove());
    Runnable action = afterReading;
    afterReading = () -> {};
    action.run();
    return reading;
  }

  @Test
  void singleWrongReadingIsReplaced() {
    for (long error : new long[] {HOUR, -HOUR}) {
      errors.add(error);
      assertThat(clock.getAsLong()).isEqualTo(time);
      assertThat(clock.getAsLong()).isEqualTo(time);
    }
    assertThat(clock.stepsBack()).isZero();
  }

  @Test
  void wrongRepetitionIsReplaced() {
    for (long error : new long[] {HOUR, -HOUR}) {
      for (List<Long> readings : List.of(List.of(0L, error), List.of(0L, 0L, error))) {
        time += 2 * SECOND;
        errors.addAll(readings);
        assertThat(clock.getAsLong()).isEqualTo(time);
      }
    }
    assertThat(clock.stepsBack()).isZero();
  }

  /** A transport ends if its readings go back by more than a second. */
  @Test
  void singleWrongReadingIsAtMostHalfASecondBehindTheLatestOne() {
    for (long error = 0; error < 3 * SECOND; error += SECOND / 10) {
      for (int i = 0; i < 20; i++) {
        time += SECOND / 10;
        long latest = clock.getAsLong();
        errors.add(-error);
        assertThat(latest - clock.getAsLong()).isLessThanOrEqualTo(SECOND / 2);
      }
    }
  }

  @Test
  void wrongReadingThatIsUsedCountsAsAStepBack() {
    errors.addAll(List.of(HOUR, HOUR));
    assertThat(clock.getAsLong()).isEqualTo(time + HOUR);
    assertThat(clock.getAsLong()).isEqualTo(time);
    assertThat(clock.getAsLong()).isEqualTo(time);
    assertThat(clock.stepsBack()).isEqualTo(HOUR);
  }

  @Test
  void pauseOfAReaderIsNoStepBack() {
    time += 2 * SECOND;
    afterReading =
        () ->
            afterReading =
                () -> {
                  time += HOUR;
                  clock.getAsLong(); // like another thread
                };
    assertThat(clock.getAsLong()).isEqualTo(time);
    assertThat(clock.stepsBack()).isZero();
  }
}
