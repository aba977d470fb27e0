package io.balsa.raft.client;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.internal.Reactor;
import java.time.Duration;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Completes the futures of callers, so that the connection never waits for their callbacks.
 *
 * <ul>
 *   <li>One thread completes the futures in the order of their results.
 *   <li>The number of threads doubles in each period in which callbacks block all of them. When no
 *       result waits, only one idle thread remains.
 * </ul>
 */
final class CallbackThreads implements Executor {
  private static final BackgroundLogger LOG = new BackgroundLogger(RaftClient.class);
  private static final Duration PERIOD = Duration.ofMillis(250);
  private static final int MAX_THREADS = 4096;
  private static final int CHECKS_UNTIL_WARNING = 40;

  /** After the end of the pool, the calling thread completes the futures. */
  private final ThreadPoolExecutor threads;

  private final BlockingDeque<Runnable> waiting = new LinkedBlockingDeque<>();

  /** The number of completed futures at the last check. Confined to the reactor. */
  private long completedBefore;

  /** The number of checks in a row with a blocked thread. Confined to the reactor. */
  private long blockedChecks;

  /** Whether the latest start of a thread has failed. Confined to the reactor. */
  private boolean lacksThreads;

  CallbackThreads(Reactor reactor, ThreadFactory factory) {
    threads =
        new ThreadPoolExecutor(
            1,
            MAX_THREADS,
            Long.MAX_VALUE, // only the maximum ends idle threads
            TimeUnit.NANOSECONDS,
            waiting,
            factory,
            (task, ended) -> task.run());
    reactor.execute(threads::prestartCoreThread); // a later start may fail
    reactor.repeat(this::replaceBlocked, PERIOD);
  }

  void replaceBlocked() {
    BackgroundLogger.startWriter();
    long completed = threads.getCompletedTaskCount();
    boolean isBlocked =
        threads.getActiveCount() > 0 && (completed == completedBefore || threads.getPoolSize() > 1);
    blockedChecks = isBlocked ? blockedChecks + 1 : 0;
    if (blockedChecks == CHECKS_UNTIL_WARNING) {
      LOG.warn(
          "client: callbacks or listeners have blocked a thread balsa-client-callbacks for 10 s; run long tasks on another executor");
    }
    if (threads.getQueue().isEmpty()) {
      threads.setCorePoolSize(1);
      threads.setMaximumPoolSize(threads.getActiveCount() + 1);
    } else if (completed == completedBefore) {
      addThreads();
    }
    completedBefore = completed;
  }

  private void addThreads() {
    try {
      threads.setMaximumPoolSize(MAX_THREADS);
      threads.setCorePoolSize(Math.min(2 * Math.max(1, threads.getPoolSize()), MAX_THREADS));
      threads.prestartCoreThread(); // if an earlier start has failed
      lacksThreads = false;
    } catch (OutOfMemoryError e) {
      if (!lacksThreads) {
        LOG.warn(
            "client: callbacks block all threads, and no other thread can start, so futures complete late: {}",
            e.toString());
      }
      lacksThreads = true;
    }
  }

  /** Runs a task that completes a future. */
  @Override
  public void execute(Runnable completion) {
    Runnable task = logged(completion);
    try {
      threads.execute(task);
    } catch (OutOfMemoryError e) { // the pool could not start another thread
      waiting.add(task);
    }
  }

  /** Runs a task before those that wait. */
  void executeFirst(Runnable action) {
    Runnable task = logged(action);
    waiting.addFirst(task);
    if (threads.isShutdown() && waiting.remove(task)) {
      task.run();
    }
  }

  private static Runnable logged(Runnable completion) {
    return () -> {
      try {
        completion.run();
      } catch (Throwable e) {
        LOG.error("client: could not complete a future", e);
      }
    };
  }

  /** Waits until the callbacks of all earlier tasks have begun. The reactor still runs. */
  void close(Duration timeout) {
    try {
      FutureTask<Void> last = new FutureTask<>(() -> null);
      execute(last);
      last.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("client: callbacks block all threads, so some futures complete later");
    }
    threads.shutdown();
  }
}
