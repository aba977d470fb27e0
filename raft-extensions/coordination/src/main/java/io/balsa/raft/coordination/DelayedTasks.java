package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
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
  private final ScheduledThreadPoolExecutor scheduler =
      new ScheduledThreadPoolExecutor(1, this::newThread);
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
    scheduler.setRemoveOnCancelPolicy(true);
    scheduler.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    scheduler.allowCoreThreadTimeOut(true);
  }

  Future<?> schedule(Duration delay, Runnable task) {
    Runnable start = () -> workers.execute(task);
    return scheduler.schedule(
        () -> guard.run(start), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }

  private Thread newThread(Runnable worker) {
    return Thread.ofPlatform()
        .daemon()
        .name("balsa-coordination")
        .inheritInheritableThreadLocals(false)
        .unstarted(() -> guard.run(worker));
  }
}
