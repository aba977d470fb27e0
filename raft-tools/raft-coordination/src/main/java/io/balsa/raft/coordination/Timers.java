package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.MetaspaceReserve;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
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
 * a later start may fail. Other idle threads for tasks end after a second.
 */
final class Timers {
  static final Timers SHARED = new Timers(Timers::newThread);

  private static final BackgroundLogger LOG = new BackgroundLogger(Timers.class);
  private static final Consumer<Runnable> RUN = Runnable::run;
  private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();
  private static final String LATE =
      "retries and time limits of locks and watches wait for a thread or memory";

  private final TimerThread clock;
  private final ThreadPoolExecutor workers;

  /** Reports a problem for each user, because one waiting task delays those of all users. */
  private final Map<Object, Consumer<String>> users = new ConcurrentHashMap<>();

  /** The earliest time of the next warning. Confined to the timer thread. */
  private long quietUntil = System.nanoTime();

  /** The end of the pause after a failed start, for all tasks. Confined to the timer thread. */
  private long pausedUntil = System.nanoTime();

  Timers(ThreadFactory threads) {
    clock = new TimerThread(threads);
    workers =
        new ThreadPoolExecutor(
            1, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    keepThreads();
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
    clock.keep(!users.isEmpty());
    workers.allowCoreThreadTimeOut(users.isEmpty());
    if (!users.isEmpty()) {
      workers.prestartCoreThread();
    }
  }

  /**
   * Runs a task after a delay, and repeats it while memory is exhausted. Reports a wait for a
   * thread.
   */
  Future<?> schedule(Duration delay, Runnable task) {
    Runnable repeated = () -> CallbackGuard.untilDone(RUN, task);
    return clock.schedule(delay, () -> start(repeated));
  }

  /** Releases a permit after a delay. Needs no other thread. */
  Future<?> release(Duration delay, Semaphore semaphore) {
    return clock.schedule(
        delay,
        () -> {
          semaphore.release();
          return true;
        });
  }

  /** Returns false if there is no thread or no memory for the task. */
  private boolean start(Runnable task) {
    if (System.nanoTime() - pausedUntil < 0) {
      return false;
    }
    try {
      workers.execute(task);
      return true;
    } catch (OutOfMemoryError e) {
      reportLate(e);
      pausedUntil = System.nanoTime() + PAUSE_NANOS;
      return false;
    }
  }

  private void reportLate(OutOfMemoryError cause) {
    try {
      if (System.nanoTime() - quietUntil >= 0) {
        LOG.warn("{}: {}", LATE, cause.toString());
        quietUntil = System.nanoTime() + QUIET_NANOS;
      }
      for (Consumer<String> report : users.values()) {
        report.accept(LATE);
      }
    } catch (Throwable e) { // must not end the timer thread
      MetaspaceReserve.releaseAfter(e); // the next attempt reports the wait
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(null, task, "balsa-coordination", 0, false);
    thread.setDaemon(true);
    return thread;
  }
}
