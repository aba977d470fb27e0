package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.testkit.schedule.Timeline;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A runner whose thread is the timeline. A random delay between wake-up and poll simulates the
 * scheduler and the disk.
 *
 * <ul>
 *   <li>It never polls for an ended process.
 *   <li>During a pause of the process, a poll becomes due and waits.
 * </ul>
 */
final class SimulatedRunner implements Runner {
  private final Timeline timeline;
  private final SimulatedProcess<?> process;
  private final LongSupplier delay;
  private final long period;
  private @Nullable Runnable poll;
  private boolean due;
  private boolean running;
  private boolean again;
  private boolean stopped;

  SimulatedRunner(Timeline timeline, SimulatedProcess<?> process, LongSupplier delay, long period) {
    this.timeline = timeline;
    this.process = process;
    this.delay = delay;
    this.period = period;
  }

  @Override
  public void start(Runnable task) {
    poll = task;
    due = false;
    wake();
    if (period > 0) {
      timeline.after(period, this::tick);
    }
  }

  private void tick() {
    if (!isStopped()) {
      onTimer();
      timeline.after(period, this::tick);
    }
  }

  @Override
  public void wake() {
    if (!due && !isStopped()) {
      due = true;
      if (poll != null) {
        timeline.after(delay.getAsLong(), this::run);
      }
    }
  }

  @Override
  public void wakeAfter(long nanos) {
    timeline.after(nanos, this::onTimer);
  }

  private void onTimer() {
    if (process.timersWork()) {
      wake();
    }
  }

  private void run() {
    if (isStopped()) {
      return;
    }
    if (process.pausedUntil() > timeline.now()) {
      timeline.at(process.pausedUntil(), this::run);
      return;
    }
    due = false;
    call();
  }

  private void call() {
    running = true;
    do {
      again = false;
      requireNonNull(poll).run();
      process.afterPoll();
    } while (again);
    running = false;
  }

  @Override
  public void stop() {
    if (stopped) {
      return;
    }
    stopped = true;
    if (poll == null || process.hasEnded()) {
      return;
    }
    if (running) {
      again = true;
    } else {
      call();
    }
  }

  /** Returns whether a poll is running. */
  boolean isRunning() {
    return running;
  }

  private boolean isStopped() {
    return stopped || process.hasEnded();
  }
}
