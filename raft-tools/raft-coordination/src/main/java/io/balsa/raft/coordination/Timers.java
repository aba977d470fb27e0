package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs delayed tasks, each on a thread of its own. The timer thread and the common pool of the JDK
 * are not used, because the service can block them.
 *
 * <p>While a {@link Coordination} is open, the timer thread and one thread for tasks stay, because
 * a later start may fail. Other idle threads end after a second.
 */
final class Timers {
  static final Timers SHARED = new Timers(Timers::newThread);

  private static final BackgroundLogger LOG = new BackgroundLogger(Timers.class);
  private static final Consumer<Runnable> RUN = Runnable::run;
  private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();
  private static final String LATE =
      "retries and time limits of locks and watches wait for a thread or memory";

  /**
   * Takes the lock of its queue only in a monitor, because some callers hold one. In Java 21, these
   * pin their carriers, so they must never wait behind a virtual thread that needs a carrier.
   */
  private static final class Clock extends ScheduledThreadPoolExecutor {
    Clock(ThreadFactory threads) {
      super(1, threads);
    }

    @Override
    public synchronized ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      return super.schedule(task, delay, unit);
    }

    /** Called when a task is cancelled. */
    @Override
    public synchronized boolean remove(Runnable task) {
      return super.remove(task);
    }
  }

  private final ScheduledThreadPoolExecutor clock;
  private final ThreadPoolExecutor workers;

  /** Reports a problem for each user, because one waiting task delays those of all users. */
  private final Map<Object, Consumer<String>> users = new ConcurrentHashMap<>();

  /** The earliest time of the next warning. Confined to the timer thread. */
  private long quietUntil = System.nanoTime();

  Timers(ThreadFactory threads) {
    clock = new Clock(task -> threads.newThread(() -> runClock(task)));
    clock.setRemoveOnCancelPolicy(true);
    clock.setKeepAliveTime(1, TimeUnit.SECONDS);
    workers =
        new ThreadPoolExecutor(
            1, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    keepThreads();
  }

  /** A wait needs memory in Java 17, and the pool tries only once to replace its thread. */
  private void runClock(Runnable worker) {
    Consumer<ThreadPoolExecutor> replace = ThreadPoolExecutor::prestartCoreThread;
    CallbackGuard.untilDone(RUN, () -> {}); // loads the class while there is memory for that
    try {
      worker.run();
    } catch (OutOfMemoryError e) {
      CallbackGuard.untilDone(replace, clock);
    }
  }

  synchronized void addUser(Object user, Consumer<String> report) {
    // Starts the timer thread of the JDK, so that orTimeout cannot fail and abandon a request.
    new CompletableFuture<Boolean>().completeOnTimeout(true, 0, TimeUnit.SECONDS);
    users.put(user, report);
    keepThreads();
  }

  synchronized void removeUser(Object user) {
    users.remove(user);
    keepThreads();
  }

  private void keepThreads() {
    for (ThreadPoolExecutor pool : List.of(clock, workers)) {
      pool.allowCoreThreadTimeOut(users.isEmpty());
      if (!users.isEmpty()) {
        pool.prestartCoreThread();
      }
    }
  }

  /**
   * Runs a task after a delay, and repeats it while memory is exhausted. Reports a wait for a
   * thread.
   */
  Future<?> schedule(Duration delay, Runnable task) {
    Runnable start = () -> start(task);
    return clock.schedule(
        () -> CallbackGuard.untilDone(RUN, start), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Completes a future without callbacks after a delay. Needs no other thread, and no memory. */
  Future<?> complete(Duration delay, CompletableFuture<Void> future) {
    Runnable complete = () -> future.complete(null);
    return clock.schedule(complete, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }

  private void start(Runnable task) {
    try {
      workers.execute(() -> CallbackGuard.untilDone(RUN, task));
    } catch (OutOfMemoryError e) {
      if (System.nanoTime() - quietUntil >= 0) {
        LOG.warn("{}: {}", LATE, e.toString());
        quietUntil = System.nanoTime() + QUIET_NANOS;
      }
      users.values().forEach(report -> report.accept(LATE));
      throw e;
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(null, task, "balsa-coordination", 0, false);
    thread.setDaemon(true);
    return thread;
  }
}
