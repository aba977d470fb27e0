package io.balsa.raft.coordination;

import io.balsa.raft.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The way to the cluster: through a node of this process, or through a client. The futures fail
 * like those of {@link io.balsa.raft.RaftNode}.
 */
interface ClusterAccess {
  /** The threads for delayed tasks. The service can block those of the common pool. */
  Executor THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          ClusterAccess::newThread);

  CompletableFuture<Session> openSession(Duration timeout);

  /** Executes a command exactly once, independently of the sessions of the caller. */
  CompletableFuture<byte[]> propose(byte[] command);

  /** Executes a query, whose result is null if there is none. */
  <R> CompletableFuture<@Nullable R> read(CoordinationQuery<R> query);

  /** Waits for some minutes until a query has a result. */
  <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query);

  /** Returns whether a waiting query ends soon after a change of the state. */
  default boolean isUpToDate() {
    return true;
  }

  /** Returns the time of the monotonic clock. */
  default long nanoTime() {
    return System.nanoTime();
  }

  /**
   * Runs a task after a delay. The task is repeated while memory is exhausted.
   *
   * @return a timer, which can be cancelled
   */
  default CompletableFuture<?> schedule(Duration delay, Runnable task) {
    CompletableFuture<@Nullable Void> timer = new CompletableFuture<>();
    Consumer<Runnable> run = Runnable::run;
    Runnable repeated = () -> CallbackGuard.untilDone(run, task);
    Consumer<Runnable> start = due -> start(THREADS, due);
    timer.thenRun(() -> CallbackGuard.untilDone(start, repeated));
    return timer.completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Starts the JDK's thread for timers, which never ends. A retry would be lost if the process had
   * no thread left at the first timer.
   */
  static void startTimers() {
    new CompletableFuture<@Nullable Void>().completeOnTimeout(null, 0, TimeUnit.NANOSECONDS);
  }

  /** Starts a task now, or as soon as the process can start a thread. */
  static void start(Executor threads, Runnable task) {
    try {
      threads.execute(task);
    } catch (OutOfMemoryError e) {
      CompletableFuture.delayedExecutor(
              RequestSender.RETRY_DELAY.toMillis(),
              TimeUnit.MILLISECONDS,
              again -> start(threads, again))
          .execute(task);
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(null, task, "balsa-coordination", 0, false);
    thread.setDaemon(true);
    return thread;
  }
}
