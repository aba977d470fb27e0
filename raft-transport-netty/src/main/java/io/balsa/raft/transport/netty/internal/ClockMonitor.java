package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finds a monotonic clock that stands still or has gone back. Then no timer of Netty would fire, so
 * no timeout, lease or lock would end. A clock with only a wrong speed is a warning, because the
 * time of day may be wrong instead. Not thread-safe, except for {@link #warning}.
 */
final class ClockMonitor {
  private static final BackgroundLogger LOG = new BackgroundLogger(ClockMonitor.class);
  private static final long MAX_STEP_BACK = TimeUnit.SECONDS.toNanos(1);

  /** So many readings take longer than a step of the coarsest clock, which is 16 ms. */
  private static final int MAX_READINGS = 20_000_000;

  /** A coarse clock is tested after this time of day, because each test waits for its step. */
  private static final long COARSE_MILLIS = 1000;

  /** It is also tested after so many equal readings, because the time of day can stop with it. */
  private static final int COARSE_READINGS = 64;

  /** The number of wrong periods in a row for a warning. A suspended machine has only one. */
  private static final int WRONG_PERIODS = 3;

  /**
   * The number of wrong periods among the latest 32 for a warning: the time of day steps often. The
   * warning ends below half of this number.
   */
  private static final int FREQUENT_PERIODS = 8;

  private static final String WRONG_SPEED =
      "the speeds of the monotonic clock and the time of day differ by more than 20 %, so timeouts"
          + " may be wrong, and leases and locks not safe. Check the clocks of this machine";

  private final LongSupplier nanoTime;
  private final LongSupplier millisOfDay;

  /** The sum of the steps back that any thread has noticed, and its value at the start. */
  private final LongSupplier stepsOfProcess;

  private final long earlierSteps;
  private long last;

  /** The highest reading, for which timers may wait, and the sum of the steps back since then. */
  private long highest;

  private long stepsBack;

  /** Whether the working clock has returned the same value twice. */
  private boolean isCoarse;

  private int equalReadings;

  /** The time of day of the latest test. */
  private long testedAt;

  /** The start of the present period of at least a second, on both clocks. */
  private long periodMillis;

  private long periodNanos;

  /** One bit for each of the latest periods, set if it was wrong. The lowest is the latest. */
  private volatile int wrongPeriods;

  private volatile boolean isOftenWrong;

  ClockMonitor(LongSupplier nanoTime, LongSupplier millisOfDay, LongSupplier stepsOfProcess) {
    this.nanoTime = nanoTime;
    this.millisOfDay = millisOfDay;
    this.stepsOfProcess = stepsOfProcess;
    last = nanoTime.getAsLong();
    earlierSteps = stepsOfProcess.getAsLong();
    highest = last;
    periodNanos = last;
    periodMillis = millisOfDay.getAsLong();
  }

  /** Returns the fault of the clock since the previous call, or an empty string. */
  String check() {
    long before = last;
    last = nanoTime.getAsLong();
    compareSpeeds();
    equalReadings = last == before ? equalReadings + 1 : 0;
    if (last == before && isTestDue() && !advances()) {
      return "the monotonic clock of this machine stands still";
    }
    if (last - highest > 0) {
      highest = last;
      stepsBack = 0;
    }
    stepsBack += Math.max(0, before - last);
    long steps = Math.max(stepsBack, stepsOfProcess.getAsLong() - earlierSteps);
    return steps > MAX_STEP_BACK
        ? "the monotonic clock of this machine went back by " + steps / 1_000_000 + " ms"
        : "";
  }

  private void compareSpeeds() {
    long millis = millisOfDay.getAsLong() - periodMillis;
    long monotonicMillis = (last - periodNanos) / 1_000_000;
    if (Math.abs(millis) >= 1000 || monotonicMillis >= 1000) {
      boolean isWrong = Math.abs(monotonicMillis - millis) > millis / 5;
      boolean hasWarned = !warning().isEmpty();
      wrongPeriods = wrongPeriods << 1 | (isWrong ? 1 : 0);
      isOftenWrong = Integer.bitCount(wrongPeriods) >= FREQUENT_PERIODS / (isOftenWrong ? 2 : 1);
      periodMillis += millis;
      periodNanos = last;
      if (!hasWarned && !warning().isEmpty()) {
        LOG.warn(WRONG_SPEED);
      }
    }
  }

  /** Returns that the clock is too slow or too fast, or an empty string. */
  String warning() {
    boolean isLasting = Integer.numberOfTrailingZeros(~wrongPeriods) >= WRONG_PERIODS;
    return isLasting || isOftenWrong ? WRONG_SPEED : "";
  }

  private boolean isTestDue() {
    return !isCoarse
        || equalReadings >= COARSE_READINGS
        || Math.abs(millisOfDay.getAsLong() - testedAt) >= COARSE_MILLIS;
  }

  private boolean advances() {
    for (int i = 0; i < MAX_READINGS; i++) {
      if (nanoTime.getAsLong() != last) {
        isCoarse = true;
        testedAt = millisOfDay.getAsLong();
        return true;
      }
    }
    return false;
  }
}
