package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs short actions after their delays. Thread-safe.
 *
 * <p>A scheduled executor of the JDK cannot do this job. In Java 17, its thread ends if the heap is
 * full, and no other thread may be able to start. In Java 21, its lock can deadlock virtual threads
 * that hold a monitor.
 */
final class TimerThread {
  private static final Consumer<TimerThread> RUN = TimerThread::runUntilUnused;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The differences between the times of all timers must fit into a long. */
  private static final long MAX_NANOS = Long.MAX_VALUE / 4;

  private final ThreadFactory factory;
  private final TreeSet<Timer> timers = new TreeSet<>();
  private long lastNumber;
  private boolean isKept;
  private @Nullable Thread thread;

  private final class Timer extends FutureTask<Void> implements Comparable<Timer> {
    final long number = ++lastNumber;
    final long dueAt;
    final BooleanSupplier action;

    Timer(long dueAt, BooleanSupplier action) {
      super(() -> null);
      this.dueAt = dueAt;
      this.action = action;
    }

    @Override
    public int compareTo(Timer other) {
      return Long.signum(dueAt == other.dueAt ? number - other.number : dueAt - other.dueAt);
    }

    @Override
    protected void done() {
      remove(this);
    }
  }

  TimerThread(ThreadFactory factory) {
    this.factory = factory;
  }

  /** Starts and keeps the thread, or lets it end whenever no timer is left. */
  synchronized void keep(boolean keeps) {
    if (keeps) {
      start();
    }
    isKept = keeps;
    LockSupport.unpark(thread);
  }

  /**
   * Adds a timer.
   *
   * @param action must neither block nor throw. It is repeated soon if it returns false, and delays
   *     no other timer meanwhile
   */
  synchronized Future<?> schedule(Duration delay, BooleanSupplier action) {
    long nanos = Math.max(0, Math.min(TimeUnit.NANOSECONDS.convert(delay), MAX_NANOS));
    Timer timer = new Timer(System.nanoTime() + nanos, action);
    Thread running = start();
    timers.add(timer);
    if (timers.first() == timer) {
      LockSupport.unpark(running);
    }
    return timer;
  }

  private Thread start() {
    if (thread == null) {
      Thread started = factory.newThread(() -> CallbackGuard.untilDone(RUN, this));
      started.start();
      thread = started;
    }
    return thread;
  }

  private synchronized void remove(Timer timer) {
    if (timers.remove(timer) && timers.isEmpty() && !isKept) {
      LockSupport.unpark(thread);
    }
  }

  private void runUntilUnused() {
    while (!endIfUnused()) {
      long now = System.nanoTime();
      long pause = MAX_NANOS;
      Timer timer = after(null);
      for (; timer != null && timer.dueAt - now <= 0; timer = after(timer)) {
        if (timer.action.getAsBoolean()) {
          remove(timer); // first, so that no error repeats the action
          timer.run();
        } else {
          pause = RETRY_NANOS;
        }
      }
      Thread.interrupted(); // the flag would end each pause
      LockSupport.parkNanos(
          this, timer == null ? pause : Math.min(pause, timer.dueAt - System.nanoTime()));
    }
  }

  private synchronized @Nullable Timer after(@Nullable Timer timer) {
    return timers.isEmpty() ? null : timer == null ? timers.first() : timers.higher(timer);
  }

  private synchronized boolean endIfUnused() {
    if (timers.isEmpty() && !isKept) {
      thread = null;
    }
    return thread == null;
  }
}
