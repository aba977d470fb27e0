package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransportThreadTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final AtomicLong nanos = new AtomicLong();
  private final List<String> logged = new ArrayList<>();
  private final TransportThread thread =
      new TransportThread("test", nanos::get) {
        @Override
        void logError(Throwable error) {
          logged.add(error.getMessage());
        }
      };

  @AfterEach
  void close() {
    thread.close(LIMIT);
  }

  /** A periodic task can fail a hundred times in each second. */
  @Test
  void logsARepeatedErrorOnceAMinute() {
    for (int second = 0; second < 100; second += 25) {
      thread.logAndEndIfFatal(new IllegalStateException("at " + second));
      thread.logAndEndIfFatal(new ArithmeticException("other"));
      nanos.addAndGet(Duration.ofSeconds(25).toNanos());
    }
    assertThat(logged).containsExactly("at 0", "other", "at 75", "other");
  }

  @Test
  void lackOfMemoryIsAWarningForSomeTime() {
    assertThat(thread.warning()).isEmpty();
    thread.logAndEndIfFatal(new OutOfMemoryError("Cannot reserve direct buffer memory"));
    assertThat(thread.warning()).contains("no memory");
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(thread.warning()).isEmpty();
  }
}
