package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs delayed tasks, each on a thread of its own. The timer thread and the common pool of the JDK
 * are not used, because the application can block them. Idle threads end, so there is nothing to
 * close.
 */
final class Timers {
  private static final long IDLE_SECONDS = 5;

  private final CallbackGuard guard;
  private final Clock clock = new Clock(this::newThread);
  private final Executor workers =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          this::newThread);

  /** Creates timers whose errors {@linkplain ClusterAccess#fail fail} the given access. */
  Timers(ClusterAccess access) {
    guard = new CallbackGuard(access);
  }

  Future<?> schedule(Duration delay, Runnable task) {
    Runnable start = () -> workers.execute(task);
    return clock.schedule(
        () -> guard.run(start), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }

  private Thread newThread(Runnable worker) {
    Thread thread = new Thread(null, () -> guard.run(worker), "balsa-coordination", 0, false);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Takes the lock of its queue only in a monitor, because some callers hold one. In Java 21, these
   * pin their carriers, so they must never wait behind a virtual thread that needs a carrier.
   */
  private static final class Clock extends ScheduledThreadPoolExecutor {
    Clock(ThreadFactory threads) {
      super(1, threads);
      setRemoveOnCancelPolicy(true);
      setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
      allowCoreThreadTimeOut(true);
    }

    @Override
    public synchronized ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      return super.schedule(task, delay, unit);
    }

    @Override
    public synchronized boolean remove(Runnable task) {
      return super.remove(task);
    }
  }
}
