package io.balsa.raft.spi;

import java.util.function.LongSupplier;

/** Notices a monotonic clock that stands still while the time of day passes. Thread-safe. */
final class ClockMonitor {
  private static final long LIMIT_MILLIS = 1000;

  private final LongSupplier nanoTime;
  private final LongSupplier millisOfDay;
  private long lastNanos;
  private long changedAtMillis;

  ClockMonitor(LongSupplier nanoTime, LongSupplier millisOfDay) {
    this.nanoTime = nanoTime;
    this.millisOfDay = millisOfDay;
    lastNanos = nanoTime.getAsLong();
    changedAtMillis = millisOfDay.getAsLong();
  }

  synchronized boolean hasStopped() {
    long millis = millisOfDay.getAsLong(); // first, because the thread may pause between the two
    long nanos = nanoTime.getAsLong();
    if (nanos != lastNanos) {
      lastNanos = nanos;
      changedAtMillis = millisOfDay.getAsLong();
    }
    return millis - changedAtMillis > LIMIT_MILLIS;
  }
}
