package io.balsa.raft.internal.environment;

import io.balsa.raft.internal.support.BackgroundLogger;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Runner} with its own thread. The thread inherits nothing from the thread that starts it.
 * The thread outlives an error, because a failed node must still end its requests.
 */
final class PollThread implements Runner {
  private static final BackgroundLogger LOG = new BackgroundLogger(PollThread.class);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final AtomicBoolean due = new AtomicBoolean(true);
  private final String name;
  private final String problem;
  private final long periodNanos;
  private final int spins;
  private boolean isDaemon;
  private volatile @Nullable Thread thread;
  private volatile boolean stopped;

  /** Confined to the thread: the request of {@link #wakeAfter}. */
  private boolean hasTimer;

  private long wakeAt;

  /**
   * Creates a thread.
   *
   * @param spins how often the thread looks for a reason to poll before it sleeps
   */
  PollThread(String name, long periodNanos, int spins) {
    this.name = name;
    this.problem = "thread " + name + " continues after an error";
    this.periodNanos = periodNanos;
    this.spins = spins;
  }

  /** Creates a daemon thread that polls only when woken. */
  static PollThread daemon(String name) {
    PollThread created = new PollThread(name, 0, 0);
    created.isDaemon = true;
    return created;
  }

  @Override
  public void start(Runnable poll) {
    Thread created = new Thread(null, () -> run(poll), name, 0, false);
    created.setDaemon(isDaemon);
    created.setPriority(Thread.NORM_PRIORITY);
    created.setContextClassLoader(PollThread.class.getClassLoader());
    thread = created;
    created.start();
  }

  private void run(Runnable poll) {
    boolean last;
    do {
      last = stopped;
      due.set(false);
      boolean done = runSafely(poll);
      if (!done) {
        LockSupport.parkNanos(this, PAUSE_NANOS);
      } else if (!isSoonDue() && !stopped) {
        sleep();
      }
    } while (!last);
  }

  private boolean isSoonDue() {
    for (int i = 0; i < spins && !due.get(); i++) {
      Thread.onSpinWait();
    }
    return due.get();
  }

  private boolean runSafely(Runnable poll) {
    try {
      poll.run();
      return true;
    } catch (Throwable e) {
      LOG.error(problem, e);
      return false;
    }
  }

  private void sleep() {
    if (hasTimer) {
      long left = wakeAt - System.nanoTime();
      hasTimer = left > 0;
      LockSupport.parkNanos(this, left);
    } else if (periodNanos == 0) {
      LockSupport.park(this);
    } else {
      LockSupport.parkNanos(this, periodNanos);
    }
    if (Thread.interrupted()) {
      due.set(true); // the flag would keep parks from sleeping
    }
  }

  @Override
  public void wake() {
    if (!due.get() && !due.getAndSet(true)) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void wakeAfter(long nanos) {
    hasTimer = true;
    wakeAt = System.nanoTime() + nanos;
  }

  @Override
  public void yieldProcessor() {
    Thread.yield();
  }

  @Override
  public void stop() {
    stopped = true;
    Thread t = thread;
    LockSupport.unpark(t);
    if (t != null && t != Thread.currentThread()) {
      awaitEnd(t);
    }
  }

  /** Waits for the last poll even if the caller is interrupted, because that poll must finish. */
  private static void awaitEnd(Thread t) {
    long end = System.nanoTime() + STOP_TIMEOUT_NANOS;
    boolean interrupted = false;
    for (long left = STOP_TIMEOUT_NANOS; left > 0 && t.isAlive(); left = end - System.nanoTime()) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(t, left);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
