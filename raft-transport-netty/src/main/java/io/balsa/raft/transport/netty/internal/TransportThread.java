package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultEventExecutorChooserFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a transport or client. It runs the event loop of Netty.
 *
 * <p>An error can end the event loop, for example if the process has no memory. The thread then
 * continues without connections, because the nodes and clients must still end their requests.
 */
class TransportThread {
  private static final BackgroundLogger LOG = new BackgroundLogger(TransportThread.class);

  /** The pause between two rounds after the end of the event loop. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The time for which a lack of memory is a warning. */
  private static final long SHORTAGE_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The time for which an error of the same class is not logged again. */
  private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A constant, because the first use of a class needs memory. */
  private static final Class<?> FATAL = LinkageError.class;

  private static final Class<?> SHORTAGE = OutOfMemoryError.class;

  /** The causes of an exception can be a cycle. */
  private static final int MAX_CAUSES = 8;

  /** The text for unexpected errors. Even a literal can need memory when it is first used. */
  private final String problem;

  private final String missingClass =
      "a jar is missing or was replaced, or the process had no file descriptors left (see the log)";

  final EventLoopGroup group;
  private final EventLoop loop;

  /** The tasks of Netty. An error can leave some of them. */
  private final TaskQueue tasks = new TaskQueue(this::isEnding, this::hasEnded);

  /** The tasks that Netty has rejected, because the event loop has ended. */
  private final Queue<Runnable> lateTasks = new ConcurrentLinkedQueue<>();

  /** The tasks that wait for the end of the event loop. Each is repeated until it returns true. */
  private final Queue<BooleanSupplier> lastTasks = new ConcurrentLinkedQueue<>();

  private final LongSupplier nanoTime;
  private final Thread thread;
  private volatile boolean closed;
  private volatile boolean isRunning = true;

  /** Whether the thread runs no more tasks. */
  private volatile boolean isOver;

  private volatile String failure = "probably, the process had no memory left (see the log)";

  /** Whether the event loop has survived a lack of memory, and the time of the latest one. */
  private volatile boolean hadShortage;

  private volatile long shortageAt;

  /** The time of the latest line for each class of errors, except for a lack of memory. */
  private final Map<Class<?>, Long> loggedAt = new ConcurrentHashMap<>();

  TransportThread(String name, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.problem = "unexpected error in the event loop of " + name;
    CompletableFuture<Runnable> eventLoop = new CompletableFuture<>();
    this.thread =
        DaemonThreads.ofEventLoop("balsa-transport-" + name, () -> runThread(eventLoop.join()));
    thread.start(); // before Netty, which would not close its files if no thread could start
    try {
      this.group = newGroup(eventLoop::complete);
    } catch (Throwable e) {
      closed = true;
      eventLoop.complete(() -> {});
      Throwable root = e;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      throw new IllegalStateException("cannot open connections: " + root, e);
    }
    this.loop = group.next();
  }

  /** Works with Netty 4.1 and 4.2; the latter deprecates this class. */
  @SuppressWarnings("deprecation")
  private EventLoopGroup newGroup(Executor executor) {
    return new NioEventLoopGroup(
        1,
        executor,
        DefaultEventExecutorChooserFactory.INSTANCE,
        SelectorProvider.provider(),
        DefaultSelectStrategyFactory.INSTANCE,
        RejectedExecutionHandlers.reject(),
        capacity -> tasks);
  }

  private boolean isEnding() {
    return loop.isShuttingDown();
  }

  private boolean hasEnded() {
    return loop.isTerminated();
  }

  private void runThread(Runnable eventLoop) {
    try {
      eventLoop.run();
    } catch (Throwable e) {
      failure = FATAL.isInstance(e) ? missingClass : failure;
      LOG.error(problem, e);
    }
    isRunning = false;
    runLastTasks(0);
    while (!closed || !lastTasks.isEmpty() || !lateTasks.isEmpty()) {
      runLastTasks(PAUSE_NANOS);
    }
    isOver = true;
    runLastTasks(0);
  }

  /** Memory may be exhausted, so any step can fail. The next round repeats it. */
  private void runLastTasks(long pauseNanos) {
    try {
      LockSupport.parkNanos(pauseNanos);
      run(tasks.size(), tasks::pollLeft);
      lastTasks.removeIf(this::isDone);
      run(lateTasks.size(), lateTasks::poll);
    } catch (Throwable e) {
      LOG.error(problem, e);
    }
  }

  /** Runs no new tasks, because those of Netty can add themselves again after an error. */
  private void run(int count, Supplier<Runnable> queue) {
    for (int i = 0; i < count; i++) {
      Runnable task = queue.get();
      if (task != null) {
        run(task);
      }
    }
  }

  private boolean isDone(BooleanSupplier task) {
    try {
      return task.getAsBoolean();
    } catch (Throwable e) {
      if (SHORTAGE.isInstance(e)) {
        return false;
      }
      logAndEndIfFatal(e);
      return true;
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      logAndEndIfFatal(e);
    }
  }

  /**
   * Logs an error that no code expects. A class that could not be loaded, for example without file
   * descriptors, is never loaded again. So the event loop ends after such an error, and also if the
   * JVM has no room for more classes.
   */
  final void logAndEndIfFatal(Throwable error) {
    if (error instanceof RejectedExecutionException && isEnding()) {
      return; // follows from the end, for each connection and group
    }
    long now = nanoTime.getAsLong();
    boolean isRepeated;
    if (SHORTAGE.isInstance(error)) {
      isRepeated = lacksMemory();
      shortageAt = now;
      hadShortage = true;
    } else {
      isRepeated = isRepeated(error, now);
    }
    boolean isFatal = FATAL.isInstance(error);
    if (!isRepeated || isFatal && isRunning) {
      logError(error);
    }
    if (isFatal) {
      isRunning = false; // first, because the next steps may need classes
      failure = error.toString();
      group.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
    }
  }

  private boolean isRepeated(Throwable error, long now) {
    Long before = loggedAt.get(error.getClass());
    if (before != null && now - before < QUIET_NANOS) {
      return true;
    }
    loggedAt.put(error.getClass(), now);
    return false;
  }

  void logError(Throwable error) {
    LOG.error(problem, error);
  }

  /**
   * Returns the missing class or memory that has caused a failure, or null. Netty and TLS wrap such
   * errors in the same exceptions as bad input.
   */
  static @Nullable Throwable errorOfJvm(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (FATAL.isInstance(cause) || SHORTAGE.isInstance(cause)) {
        return cause;
      }
      cause = cause.getCause();
    }
    return null;
  }

  /** Returns a recent lack of memory, or an empty string. */
  final String warning() {
    return lacksMemory()
        ? "connections fail, because the process has no memory left, or can start no thread. See the"
            + " OutOfMemoryError in the log, and check -Xmx, -XX:MaxDirectMemorySize and the limit"
            + " of threads"
        : "";
  }

  private boolean lacksMemory() {
    return hadShortage && nanoTime.getAsLong() - shortageAt < SHORTAGE_NANOS;
  }

  /** Returns whether {@link #close} was called. Otherwise, an error can end the event loop. */
  public final boolean isClosed() {
    return closed;
  }

  /** Returns false once the event loop was closed, or an error has ended it. */
  public final boolean isRunning() {
    return isRunning && !closed;
  }

  /** Returns the error that has ended the event loop. */
  public final String failure() {
    return failure;
  }

  final boolean inLoop() {
    return Thread.currentThread() == thread;
  }

  /** Runs a task later on this thread. Returns false if the thread has ended. */
  public final boolean execute(Runnable task) {
    try {
      loop.execute(() -> run(task));
      return true;
    } catch (RejectedExecutionException e) {
      return executeLate(task);
    }
  }

  /** Runs a task after the end of the event loop. Returns false if the thread has ended. */
  private boolean executeLate(Runnable task) {
    lateTasks.add(task);
    return !isOver || !lateTasks.remove(task);
  }

  /** Runs a task on this thread after a delay, unless the event loop ends before. */
  public final Future<?> schedule(Runnable task, Duration delay) {
    return loop.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Runs a task on this thread and waits until the task has ended. Returns false if the timeout
   * expires first.
   */
  public final boolean call(Runnable task, Duration timeout) {
    return call(this::execute, task, timeout);
  }

  private boolean call(Predicate<Runnable> executor, Runnable task, Duration timeout) {
    if (inLoop()) {
      task.run();
      return true;
    }
    Promise<Void> done = loop.newPromise();
    boolean isAccepted =
        executor.test(
            () -> {
              try {
                task.run();
              } finally {
                done.setSuccess(null);
              }
            });
    return !isAccepted || done.awaitUninterruptibly(timeout.toMillis());
  }

  /** Runs a task periodically on this thread. An exception or error ends only one round. */
  public final void repeat(Runnable task, Duration period) {
    long nanos = period.toNanos();
    loop.scheduleWithFixedDelay(() -> run(task), nanos, nanos, TimeUnit.NANOSECONDS);
  }

  /** Runs a task after the event loop has ended, whether it was closed or an error has ended it. */
  public final void whenEnded(Runnable task) {
    repeatWhenEnded(
        () -> {
          task.run();
          return true;
        });
  }

  /** Repeats a task after the event loop has ended, until the task returns true. */
  final void repeatWhenEnded(BooleanSupplier task) {
    lastTasks.add(task);
  }

  /**
   * Ends the event loop, and waits until it has ended. Returns false if the timeout expires first.
   * The thread ends after its last tasks.
   */
  public boolean close(Duration timeout) {
    closed = true;
    group.shutdownGracefully(0, timeout.toMillis(), TimeUnit.MILLISECONDS);
    return call(this::executeLate, () -> {}, timeout);
  }
}
