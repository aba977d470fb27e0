package io.balsa.raft.spi;

import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Finds out that virtual threads get no carrier thread, for example because others compute without
 * a pause. A virtual thread can then stop in a call of the library, and block all other callers.
 *
 * <p>The monitor starts virtual threads of its own, but only after a virtual thread of the service
 * has made a request. Not thread-safe, except for {@link #warning}.
 */
public final class CarrierMonitor {
  static final int CHECKS_UNTIL_WARNING = 5;

  private static final BackgroundLogger LOG = new BackgroundLogger(CarrierMonitor.class);

  private static final String NO_CARRIER =
      "virtual threads have had no carrier thread for 5 s, so requests and locks of this process"
          + " can hang, also on other threads. Run long computations and native calls on platform"
          + " threads";

  /** Null before Java 19. */
  private static final @Nullable Class<?> VIRTUAL_THREAD =
      Class.forName(Thread.class.getModule(), "java.lang.VirtualThread");

  private static volatile boolean hasVirtualCallers;

  private final Executor virtualThreads;
  private @Nullable FutureTask<Void> probe;
  private volatile long failedChecks;

  /** Creates a monitor for this process. */
  public CarrierMonitor() {
    this(CarrierMonitor::start);
  }

  CarrierMonitor(Executor virtualThreads) {
    this.virtualThreads = virtualThreads;
  }

  /** Called by each thread that makes a request. */
  static void onCall() {
    if (Thread.currentThread().getClass() == VIRTUAL_THREAD && !hasVirtualCallers) {
      hasVirtualCallers = true;
    }
  }

  private static void start(Runnable task) {
    if (!hasVirtualCallers) {
      task.run();
      return;
    }
    try {
      Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, task);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("could not start a virtual thread", e);
    }
  }

  /** Tests whether a virtual thread can run. Call this once a second. Does not block. */
  public void check() {
    if (probe == null || probe.isDone()) {
      failedChecks = 0;
      FutureTask<Void> next = new FutureTask<>(() -> null);
      virtualThreads.execute(next);
      probe = next; // only now, because the start can fail
    } else {
      failedChecks = failedChecks + 1;
      if (failedChecks == CHECKS_UNTIL_WARNING) {
        LOG.warn(NO_CARRIER);
      }
    }
  }

  /**
   * Returns the result of the latest checks.
   *
   * @return a sentence if virtual threads do not run, otherwise an empty string
   */
  public String warning() {
    return failedChecks >= CHECKS_UNTIL_WARNING ? NO_CARRIER : "";
  }
}
