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
final class DelayedTasks {
  private static final long IDLE_SECONDS = 5;

  private final CallbackGuard guard;
  private final Scheduler scheduler = new Scheduler(this::newThread);
  private final Executor workers =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          this::newThread);

  /** If a task throws, the given access {@linkplain ClusterAccess#fail fails}. */
  DelayedTasks(ClusterAccess access) {
    guard = new CallbackGuard(access);
  }

  Future<?> schedule(Duration delay, Runnable task) {
    Runnable start = () -> workers.execute(task);
    return scheduler.schedule(
        () -> guard.run(start), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }

  private Thread newThread(Runnable worker) {
    Thread thread = new Thread(null, () -> guard.run(worker), "balsa-coordination", 0, false);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * A scheduler whose {@code schedule} and {@code remove} are synchronized, to prevent a deadlock
   * of virtual threads.
   *
   * <p>In Java 21, a virtual thread pins its carrier thread while it holds a monitor, as some
   * callers do. If such callers waited for the lock of the task queue behind an unpinned virtual
   * thread, they could occupy all carriers, and that thread would never run. With the monitor,
   * every caller that waits for the lock keeps its carrier.
   */
  private static final class Scheduler extends ScheduledThreadPoolExecutor {
    Scheduler(ThreadFactory threads) {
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
