package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.IntSupplier;
import io.netty.util.concurrent.DefaultEventExecutorChooserFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a transport or client. It runs the event loop of Netty.
 *
 * <p>Whatever a task throws ends the event loop. The thread then continues without connections,
 * because the nodes and clients must still end their requests.
 */
class TransportThread {
  private static final BackgroundLogger LOG = new BackgroundLogger(TransportThread.class);

  /** The pause between two rounds after the end of the event loop. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The text for unexpected errors. Even a literal can need memory when it is first used. */
  private final String problem;

  final EventLoopGroup group;
  private final EventLoop loop;

  /** The tasks of Netty. An error can leave some of them. */
  private final TaskQueue tasks = new TaskQueue(this::isEnding, this::hasEnded);

  /** The tasks that Netty has rejected, because the event loop has ended. */
  private final Queue<Runnable> lateTasks = new ConcurrentLinkedQueue<>();

  /** The tasks that wait for the end of the event loop. Each is repeated until it returns true. */
  private final Queue<BooleanSupplier> lastTasks = new ConcurrentLinkedQueue<>();

  private final Thread thread;
  private volatile boolean closed;
  private volatile boolean isRunning = true;

  /** Whether the thread runs no more tasks. */
  private volatile boolean isOver;

  /** The first error. */
  private volatile @Nullable Throwable failure;

  TransportThread(String name) {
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
        () -> this::beginRound,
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
      fail(e);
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
      fail(e);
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
      fail(e);
      return !(e instanceof VirtualMachineError); // only then can a repetition help
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      fail(e);
    }
  }

  /**
   * Ends the event loop, and with it its nodes or its client. Throws nothing, because this thread
   * must still end their requests.
   */
  public final void fail(Throwable error) {
    if (failure == null && !closed) {
      failure = error;
      LOG.error(problem, error);
    }
    isRunning = false;
  }

  /** Ends the event loop after a failure. If this call fails, too, Netty ends the loop itself. */
  private int beginRound(IntSupplier selectNow, boolean hasTasks) throws Exception {
    if (!isRunning) {
      group.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
    }
    return hasTasks || !isRunning ? selectNow.get() : SelectStrategy.SELECT;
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
    return failure == null ? "its event loop has ended (see the log)" : failure.toString();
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

  /** Runs a task periodically on this thread. */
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
