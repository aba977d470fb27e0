package io.balsa.raft.transport.netty.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * A task of the event loop. It runs soon after each request, and once for all requests before the
 * run. Thread-safe.
 */
public final class LoopTask {
  private final Predicate<Runnable> loop;
  private final Runnable run;
  private volatile boolean hasEnded;
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /**
   * Creates a task.
   *
   * @param loop schedules the task, and returns false if the event loop has ended
   * @param task the task
   */
  public LoopTask(Predicate<Runnable> loop, Runnable task) {
    this.loop = loop;
    run =
        () -> {
          isScheduled.set(false);
          task.run();
        };
  }

  /** Runs the task soon. Returns false if the event loop has ended. */
  public boolean request() {
    if (isScheduled.get() || !isScheduled.compareAndSet(false, true)) {
      return !hasEnded;
    }
    try {
      if (!loop.test(run)) {
        hasEnded = true;
      }
      return !hasEnded;
    } catch (Throwable e) {
      isScheduled.set(false); // the other groups of a host still need the task
      throw e;
    }
  }
}
