package io.balsa.raft.spi;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The only reader of {@link System#nanoTime} in the library. Thread-safe, never blocks, and reading
 * needs no memory.
 *
 * <p>A faulty clock source can return readings that are far ahead, and a deadline from such a
 * reading would never come. So this class replaces a surprising reading by the median of three. If
 * that is wrong too, the next correct reading counts as a {@linkplain #stepsBack step back}.
 */
public final class MonotonicClock implements LongSupplier {
  /** The clock of this process. */
  public static final MonotonicClock SYSTEM = new MonotonicClock(System::nanoTime);

  /** Two unchecked readings can differ by twice this time, which must not be a step back. */
  private static final long SURPRISE = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long STEP = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier source;
  private final AtomicLong confirmed;
  private final AtomicLong stepsBack = new AtomicLong();
  private final Set<Thread> sleepers = new CopyOnWriteArraySet<>();
  private final Consumer<Thread> unpark = LockSupport::unpark;

  MonotonicClock(LongSupplier source) {
    this.source = source;
    confirmed = new AtomicLong(source.getAsLong());
    sleepers.forEach(unpark); // the first call can need memory
  }

  /**
   * Reads the clock of this process.
   *
   * @return nanoseconds since an arbitrary origin
   */
  public static long nanoTime() {
    return SYSTEM.getAsLong();
  }

  @Override
  public long getAsLong() {
    while (true) {
      long before = confirmed.get(); // first, so that a pause of this thread is no step back
      long now = source.getAsLong();
      if (Math.abs(now - before) <= SURPRISE) {
        return now;
      }
      long second = source.getAsLong() - now;
      long third = source.getAsLong() - now;
      now += Math.max(Math.min(0, second), Math.min(Math.max(0, second), third));
      if (confirmed.compareAndSet(before, now)) {
        stepsBack.addAndGet(before - now > STEP ? before - now : 0);
        sleepers.forEach(unpark);
        return now;
      }
    }
  }

  /**
   * Returns how far the clock has gone back so far.
   *
   * @return the sum of the noticed steps of more than a second, in nanoseconds
   */
  public long stepsBack() {
    return stepsBack.get();
  }

  /**
   * Unparks a thread four times a second while other threads read the clock. Java computes the end
   * of a pause from a reading of its own, which can be wrong.
   *
   * @param thread a thread that tolerates early ends of its pauses
   */
  public void addSleeper(Thread thread) {
    sleepers.add(thread);
  }

  /**
   * Stops unparking a thread.
   *
   * @param thread the argument of {@link #addSleeper}
   */
  public void removeSleeper(Thread thread) {
    sleepers.remove(thread);
  }
}
