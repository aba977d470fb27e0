package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransportThreadTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final AtomicLong nanos = new AtomicLong();
  private volatile boolean stands;
  private final List<String> logged = new ArrayList<>();
  private final TransportThread thread =
      new TransportThread("test", () -> stands ? nanos.get() : nanos.incrementAndGet()) {
        @Override
        void logError(Throwable error) {
          logged.add(error.getMessage());
        }
      };

  @AfterEach
  void close() {
    thread.close(LIMIT);
  }

  private String failureAfter(Runnable fault) {
    CompletableFuture<String> failure = new CompletableFuture<>();
    thread.whenEnded(() -> failure.complete(thread.failure()));
    thread.repeat(() -> {}, Duration.ofMillis(10));
    thread.execute(fault);
    return failure.join();
  }

  private static ClockMonitor monitor(LongSupplier nanoTime, LongSupplier millisOfDay) {
    return new ClockMonitor(nanoTime, millisOfDay, () -> 0);
  }

  @Test
  void stepBackThatAnotherThreadHasNoticedEndsOnlyThePresentLoops() {
    AtomicLong steps = new AtomicLong(Duration.ofHours(1).toNanos());
    ClockMonitor monitor = new ClockMonitor(nanos::incrementAndGet, () -> 0, steps::get);
    assertThat(monitor.check()).isEmpty();
    steps.addAndGet(Duration.ofSeconds(40).toNanos());
    assertThat(monitor.check()).endsWith("went back by 40000 ms");
  }

  /** A thread for the log may not start any more when there is a problem to report. */
  @Test
  void keepsAThreadForTheLog() {
    thread.call(() -> {}, LIMIT);
    assertThat(Thread.getAllStackTraces().keySet()).anyMatch(t -> t.getName().equals("balsa-log"));
  }

  @Test
  void fatalErrorIsLoggedOnceAlsoAfterAnotherLackOfMemory() {
    thread.logAndEndIfFatal(new OutOfMemoryError("Java heap space"));
    for (int i = 0; i < 3; i++) {
      thread.logAndEndIfFatal(new OutOfMemoryError("Metaspace"));
    }
    assertThat(logged).containsExactly("Java heap space", "Metaspace");
  }

  @Test
  void endsWhenTheClockStandsStill() {
    assertThat(failureAfter(() -> stands = true)).endsWith("stands still");
  }

  @Test
  void endsWhenTheClockGoesBack() {
    long step = Duration.ofSeconds(40).toNanos() + 1000;
    assertThat(failureAfter(() -> nanos.addAndGet(-step))).endsWith("went back by 40000 ms");
  }

  @Test
  void coarseClockAndSmallStepBackAreNoFault() {
    ClockMonitor monitor = monitor(() -> nanos.incrementAndGet() / 1000 * 1000, () -> 0);
    for (int i = 0; i < 10; i++) {
      assertThat(monitor.check()).isEmpty();
    }
    assertThat(nanos).as("only the first check waits").hasValueLessThan(2000);
    nanos.addAndGet(-Duration.ofMillis(900).toNanos());
    assertThat(monitor.check()).isEmpty();
    nanos.addAndGet(-Duration.ofMillis(900).toNanos());
    assertThat(monitor.check()).as("steps add up").contains("went back");
  }

  @Test
  void clockThatRepeatsTheSameTimeIsAFaultButRareStepsBackAreNot() {
    ClockMonitor monitor = monitor(nanos::get, () -> nanos.get() / 1_000_000);
    for (long millis : new long[] {-600, 2000, -600, 2000, 600, -600, 600}) {
      nanos.addAndGet(Duration.ofMillis(millis).toNanos());
      assertThat(monitor.check()).isEmpty();
    }
    nanos.addAndGet(-Duration.ofMillis(600).toNanos());
    assertThat(monitor.check()).endsWith("went back by 1200 ms");
  }

  @Test
  void offsetBetweenTheClocksOfTwoProcessorsIsNoFault() {
    ClockMonitor monitor = monitor(nanos::get, () -> nanos.get() / 1_000_000);
    for (int i = 0; i < 1000; i++) {
      nanos.addAndGet(Duration.ofMillis(i % 2 == 0 ? 21 : -19).toNanos());
      assertThat(monitor.check()).isEmpty();
    }
  }

  @Test
  void coarseClockCanStandStillToo() {
    AtomicLong millis = new AtomicLong();
    ClockMonitor monitor = monitor(() -> Math.min(1, nanos.incrementAndGet() / 1000), millis::get);
    for (int i = 0; i < 3; i++) {
      assertThat(monitor.check()).isEmpty();
    }
    millis.addAndGet(1000);
    assertThat(monitor.check()).endsWith("stands still");
  }

  /** One source drives both clocks. */
  @Test
  void coarseClockCanStandStillTogetherWithTheTimeOfDay() {
    ClockMonitor monitor = monitor(() -> Math.min(1, nanos.incrementAndGet() / 1000), () -> 0);
    String fault = "";
    for (int i = 0; i < 100 && fault.isEmpty(); i++) {
      fault = monitor.check();
    }
    assertThat(fault).endsWith("stands still");
  }

  @Test
  void wrongSpeedIsAWarningButAStepOfTheTimeOfDayIsNot() {
    AtomicLong millis = new AtomicLong();
    ClockMonitor monitor = monitor(nanos::get, millis::get);
    List<Boolean> warnings = new ArrayList<>();
    for (long passed : new long[] {1000, 3_600_000, -9000, 850, 1300, 800, 0, 1300, 1200}) {
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      millis.addAndGet(passed);
      assertThat(monitor.check()).isEmpty();
      warnings.add(!monitor.warning().isEmpty());
    }
    assertThat(warnings)
        .containsExactly(false, false, false, false, false, false, true, true, false);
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

  /** Each step costs the log time of a resting group a period, so its timers are late. */
  @Test
  void frequentStepsOfTheTimeOfDayAreAWarning() {
    AtomicLong millis = new AtomicLong();
    ClockMonitor monitor = monitor(nanos::get, millis::get);
    List<String> warnings = new ArrayList<>();
    for (int second = 0; second < 120; second++) {
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      millis.addAndGet(second < 60 && (second % 9 == 0 || second % 9 == 4) ? -1000 : 1000);
      assertThat(monitor.check()).isEmpty();
      warnings.add(monitor.warning());
    }
    assertThat(warnings.subList(32, 60)).doesNotContain("");
    assertThat(warnings.subList(90, 120)).containsOnly("");
  }
}
