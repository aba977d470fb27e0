package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs delayed tasks, each on a thread of its own. The timer thread and the common pool of the JDK
 * are not used, because the service can block them. Idle threads end after a second.
 */
final class Timers {
  static final Timers SHARED =
      new Timers(
          new ThreadPoolExecutor(
              0,
              Integer.MAX_VALUE,
              1,
              TimeUnit.SECONDS,
              new SynchronousQueue<>(),
              Timers::newThread));

  private static final BackgroundLogger LOG = new BackgroundLogger(Timers.class);
  private static final Consumer<Runnable> RUN = Runnable::run;

  private final ScheduledThreadPoolExecutor clock =
      new ScheduledThreadPoolExecutor(1, Timers::newThread);
  private final Executor threads;

  /** Whether the latest start of a task has failed. Confined to the timer thread. */
  private boolean isLate;

  Timers(Executor threads) {
    this.threads = threads;
    clock.setRemoveOnCancelPolicy(true);
    clock.setKeepAliveTime(1, TimeUnit.SECONDS);
    clock.allowCoreThreadTimeOut(true);
  }

  /** Keeps the timer thread until the result is cancelled, because a later start may fail. */
  Future<?> keepThread() {
    return clock.schedule(() -> {}, Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }

  /** Runs a task after a delay, and repeats it while memory is exhausted. */
  Future<?> schedule(Duration delay, Runnable task) {
    Runnable start = () -> start(task);
    return clock.schedule(
        () -> CallbackGuard.untilDone(RUN, start), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void start(Runnable task) {
    try {
      threads.execute(() -> CallbackGuard.untilDone(RUN, task));
      isLate = false;
    } catch (OutOfMemoryError e) {
      if (!isLate) {
        LOG.warn(
            "retries and time limits of locks and watches wait for a thread: {}", e.toString());
      }
      isLate = true;
      throw e;
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(null, task, "balsa-coordination", 0, false);
    thread.setDaemon(true);
    return thread;
  }
}
