package io.balsa.raft.client;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.ServiceFuture;
import io.balsa.raft.transport.netty.internal.Reactor;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Completes the futures of callers, so that the connection never waits for their callbacks.
 *
 * <ul>
 *   <li>One thread completes the futures in the order of their results.
 *   <li>The number of threads doubles in each period in which callbacks block all of them. When no
 *       result waits, only one idle thread remains.
 * </ul>
 */
final class CallbackThreads implements ServiceFuture.Callbacks {
  private static final BackgroundLogger LOG = new BackgroundLogger(RaftClient.class);
  private static final Duration PERIOD = Duration.ofMillis(250);
  private static final int MAX_THREADS = 4096;
  private static final int CHECKS_UNTIL_WARNING = 40;

  /** After the end of the pool, the calling thread completes the futures. */
  private final ThreadPoolExecutor threads;

  private final BlockingDeque<Runnable> waiting = new LinkedBlockingDeque<>();
  private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();
  private final Runnable runUrgent = this::runUrgent;

  private final Reactor reactor;
  private final Consumer<String> warn;

  /** The number of completed futures at the last check. */
  private long completedBefore;

  /** The number of checks in a row with a blocked thread. */
  private long blockedChecks;

  /** Measures the wait in the queue: a task behind all others. */
  private FutureTask<Void> marker;

  /** The number of checks for which that task has waited. */
  private long checksAwaited;

  /**
   * Starts the first thread.
   *
   * @param warn logs a problem, and does so rarely if the problem repeats
   */
  CallbackThreads(Reactor reactor, ThreadFactory factory, Consumer<String> warn) {
    this.reactor = reactor;
    this.warn = warn;
    threads =
        new ThreadPoolExecutor(
            1,
            MAX_THREADS,
            Long.MAX_VALUE, // only the maximum ends idle threads
            TimeUnit.NANOSECONDS,
            waiting,
            factory,
            (task, ended) -> task.run());
    threads.prestartCoreThread(); // urgent tasks start none
    reactor.repeat(this::replaceBlocked, PERIOD);
  }

  synchronized void replaceBlocked() {
    long completed = threads.getCompletedTaskCount();
    boolean isBlocked =
        threads.getActiveCount() > 0 && (completed == completedBefore || threads.getPoolSize() > 1);
    blockedChecks = isBlocked ? blockedChecks + 1 : 0;
    if (blockedChecks == CHECKS_UNTIL_WARNING) {
      warn.accept(
          "callbacks or listeners have blocked a thread balsa-client-callbacks for 10 s; run long tasks on another executor");
    }
    if (threads.getQueue().isEmpty()) {
      threads.setCorePoolSize(1);
      threads.setMaximumPoolSize(threads.getActiveCount() + 1);
    } else if (completed == completedBefore) {
      addThreads();
    }
    completedBefore = completed;
    checkBacklog();
  }

  private void checkBacklog() {
    if (marker == null || marker.isDone()) {
      checksAwaited = 0;
      if (!waiting.isEmpty()) {
        FutureTask<Void> last = new FutureTask<>(() -> null);
        waiting.add(last);
        marker = last;
      }
    } else if (++checksAwaited == CHECKS_UNTIL_WARNING) {
      warn.accept(
          "callbacks take more time than one thread has, so futures, watches and locks are more than 10 s late; run long tasks on another executor");
    }
  }

  private void addThreads() {
    threads.setMaximumPoolSize(MAX_THREADS);
    threads.setCorePoolSize(Math.min(2 * Math.max(1, threads.getPoolSize()), MAX_THREADS));
  }

  /** Runs a task that completes a future. */
  @Override
  public void execute(Runnable completion) {
    threads.execute(guarded(completion));
  }

  @Override
  public void executeFirst(Runnable action) {
    urgent.add(guarded(action));
    waiting.addFirst(runUrgent);
    if (threads.isShutdown() && waiting.remove(runUrgent)) {
      runUrgent();
    }
  }

  /** Counts as one task, so an endless series of urgent tasks gets more threads, and a warning. */
  private void runUrgent() {
    Runnable task;
    while ((task = urgent.poll()) != null) {
      task.run();
    }
  }

  private Runnable guarded(Runnable completion) {
    return () -> {
      try {
        completion.run();
      } catch (Throwable e) {
        reactor.fail(e);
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
