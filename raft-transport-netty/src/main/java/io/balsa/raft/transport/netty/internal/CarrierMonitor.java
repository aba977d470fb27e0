package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Finds out that virtual threads get no carrier thread, or are lost. Such a thread can be the next
 * in line for a lock or a monitor of the library, and then all other threads wait behind it.
 *
 * <p>The monitor starts virtual threads of its own, but only if the process already uses some. Not
 * thread-safe, except for {@link #warning}.
 */
final class CarrierMonitor {
  static final int CHECKS_UNTIL_WARNING = 5;

  /** A probe is replaced after so many checks, because Java can lose it in a lack of threads. */
  static final int CHECKS_OF_PROBE = 15;

  private static final BackgroundLogger LOG = new BackgroundLogger(CarrierMonitor.class);

  private static final String NO_CARRIER =
      "some virtual threads have had no carrier thread for 5 s, so requests and locks of this"
          + " process can hang, also on other threads. Run long or endless work on platform"
          + " threads, and check the limit of threads";

  private static final String BLOCKED =
      " has waited for a monitor of the library for 10 s, so requests and locks of this process"
          + " can hang. If a thread dump shows no owner, Java has lost a virtual thread. Then"
          + " restart the process, and check the limit of threads";

  /**
   * Waits for a monitor once. Java schedules such a thread in a separate queue, which can starve
   * while new virtual threads still run.
   */
  private static final class Probe implements Runnable {
    /** In Java 21 to 23, a wait would keep the carrier, and there is no such queue. */
    private static final boolean WAIT_PINS =
        Runtime.version().feature() >= 21 && Runtime.version().feature() < 24;

    /** Ends the thread after the last check. */
    private static final long MAX_WAIT_MILLIS = 60_000;

    private volatile boolean waits;
    private volatile boolean hasEnded;

    @Override
    public synchronized void run() {
      try {
        if (!WAIT_PINS) {
          waits = true;
          wait(MAX_WAIT_MILLIS);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        hasEnded = true;
      }
    }

    /** Takes the monitor only once, because the woken thread may block it. */
    void wake() {
      if (waits) {
        waits = false;
        synchronized (this) {
          notifyAll();
        }
      }
    }
  }

  private final RateLimitedLog log = new RateLimitedLog(LOG, System::nanoTime, "transport");
  private final Executor virtualThreads;

  /** Initially a probe that has ended, so that its class is loaded before memory can run out. */
  private Probe probe = new Probe();

  private long failedChecks;

  private final BlockedThreads blockedThreads = new BlockedThreads();
  private volatile String warning = "";

  CarrierMonitor(Executor virtualThreads) {
    this.virtualThreads = virtualThreads;
    probe.hasEnded = true;
  }

  /** Returns whether this process has started a virtual thread, and can have the problem. */
  static boolean isNeeded() {
    if (Runtime.version().feature() < 21) {
      return false;
    }
    ThreadGroup root = rootGroup();
    @Nullable ThreadGroup[] groups = new ThreadGroup[root.activeGroupCount()];
    root.enumerate(groups, false);
    return Arrays.stream(groups).anyMatch(g -> g != null && "CarrierThreads".equals(g.getName()));
  }

  private static ThreadGroup rootGroup() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    return root;
  }

  static void startVirtualThread(Runnable task) {
    try {
      Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, task);
    } catch (ReflectiveOperationException e) {
      throw new RejectedExecutionException(
          e instanceof InvocationTargetException ? e.getCause() : e);
    }
  }

  /** Called once a second. Does not block. */
  void check() {
    if (probe.hasEnded) {
      failedChecks = 0;
    } else {
      probe.wake();
      failedChecks = failedChecks + 1;
    }
    if (failedChecks % CHECKS_OF_PROBE == 0) {
      startProbe();
    }
    if (failedChecks >= CHECKS_UNTIL_WARNING) {
      warning = NO_CARRIER;
    } else {
      Thread blocked = blockedThreads.check(rootGroup());
      warning = blocked == null ? "" : "the thread " + blocked.getName() + BLOCKED;
    }
    if (!warning.isEmpty()) {
      log.warn("{}", warning);
    }
  }

  private void startProbe() {
    Probe next = new Probe();
    try {
      virtualThreads.execute(next);
      probe = next;
    } catch (RejectedExecutionException e) {
      log.warn("could not start a virtual thread: {}", e.getMessage());
    }
  }

  /** Returns that virtual threads do not run, or an empty string. */
  String warning() {
    return warning;
  }
}
