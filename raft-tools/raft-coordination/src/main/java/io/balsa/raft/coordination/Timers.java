package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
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

  private static final Consumer<Runnable> RUN = Runnable::run;

  private final TimerThread clock;
  private final ThreadPoolExecutor workers;

  private final Set<Object> users = new HashSet<>();

  Timers(ThreadFactory threads) {
    clock = new TimerThread(threads);
    workers =
        new ThreadPoolExecutor(
            1, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    keepThreads();
  }

  synchronized void addUser(Object user) {
    users.add(user);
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

  /** Runs a task after a delay, and repeats it while memory is exhausted. */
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
    try {
      workers.execute(task);
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(null, task, "balsa-coordination", 0, false);
    thread.setDaemon(true);
    return thread;
  }
}
