package io.balsa.raft.transport.netty.internal;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sets the timers of an event loop. Thread-safe.
 *
 * <p>Netty computes each deadline from one reading of the clock. Some faulty clock sources return a
 * single reading that is far ahead, and Netty does not use the {@code MonotonicClock}. So a timer
 * is set again if its deadline is further away than its delay.
 */
final class LoopTimers {
  /** The clocks of two processors can differ a little. */
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final EventLoop loop;
  private final Consumer<Runnable> guard;
  private final List<Repetition> repetitions = new CopyOnWriteArrayList<>();
  private final Runnable restartMisplaced = this::restartMisplaced;

  /** Creates the timers. {@code guard} runs a task, and handles its errors. */
  LoopTimers(EventLoop loop, Consumer<Runnable> guard) {
    this.loop = loop;
    this.guard = guard;
  }

  ScheduledFuture<?> schedule(Runnable task, long nanos) {
    Runnable guarded = () -> guard.accept(task);
    ScheduledFuture<?> timer = loop.schedule(guarded, nanos, TimeUnit.NANOSECONDS);
    return isMisplaced(timer, nanos) && timer.cancel(false)
        ? loop.schedule(guarded, nanos, TimeUnit.NANOSECONDS)
        : timer;
  }

  /** Repeats a task. The repetitions of an event loop watch each other. */
  void repeat(Runnable task, long nanos) {
    repetitions.add(new Repetition(task, nanos));
  }

  /** Needs no memory while the clock works. */
  private void restartMisplaced() {
    for (int i = 0; i < repetitions.size(); i++) {
      repetitions.get(i).restartIfMisplaced();
    }
  }

  private static boolean isMisplaced(ScheduledFuture<?> timer, long nanos) {
    return timer.getDelay(TimeUnit.NANOSECONDS) - nanos > TOLERANCE_NANOS;
  }

  private final class Repetition implements Runnable {
    private final Runnable task;
    private final long nanos;
    private ScheduledFuture<?> timer;

    Repetition(Runnable task, long nanos) {
      this.task = task;
      this.nanos = nanos;
      timer = start();
    }

    private ScheduledFuture<?> start() {
      return loop.scheduleWithFixedDelay(this, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
      guard.accept(task);
      guard.accept(restartMisplaced);
    }

    void restartIfMisplaced() {
      ScheduledFuture<?> before = timer;
      if (isMisplaced(before, nanos)) {
        timer = start(); // first, because it needs memory
        before.cancel(false);
      }
    }
  }
}
