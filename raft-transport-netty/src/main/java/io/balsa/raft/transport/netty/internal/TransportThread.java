package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.support.BackgroundLogger;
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
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a transport or client. It has two phases:
 *
 * <ol>
 *   <li>It runs the event loop of Netty, until {@link #close} or until a task throws.
 *   <li>It runs tasks without connections, because the nodes or the client must still learn of the
 *       end, and end their requests.
 * </ol>
 */
public class TransportThread {
  private static final BackgroundLogger LOG = new BackgroundLogger(TransportThread.class);

  /** The pause between two rounds after the end of the event loop. */
  private static final Runnable PAUSE = () -> LockSupport.parkNanos(10_000_000);

  private final String failureLine;
  final EventLoopGroup group;
  private final EventLoop loop;
  private final TaskQueue tasks = new TaskQueue(this::isEnding, this::hasEnded);

  /** The tasks that Netty has rejected, because the event loop has ended. */
  private final Queue<Runnable> lateTasks = new ConcurrentLinkedQueue<>();

  /** See {@link #whenEnded}. */
  private final Queue<Runnable> endTasks = new ConcurrentLinkedQueue<>();

  private volatile @Nullable Thread thread;
  private volatile @Nullable Throwable failure;
  private volatile boolean isRunning = true;
  private volatile boolean closed;

  /** Whether the thread accepts no more tasks. */
  private volatile boolean isOver;

  /** The thread starts with its first task. */
  @SuppressWarnings("deprecation") // Netty 4.1 lacks the successor of NioEventLoopGroup
  TransportThread(String name) {
    failureLine = "transport " + name + ": an error has ended all connections. Restart the process";
    group =
        new NioEventLoopGroup(
            1,
            eventLoop -> start("balsa-transport-" + name, eventLoop),
            DefaultEventExecutorChooserFactory.INSTANCE,
            SelectorProvider.provider(),
            () -> this::select,
            RejectedExecutionHandlers.reject(),
            capacity -> tasks);
    loop = group.next();
  }

  // ---- the two phases

  private void start(String name, Runnable eventLoop) {
    thread = DaemonThreads.ofEventLoop(name, () -> runPhases(eventLoop, this::runLateRound));
    thread.start();
  }

  private void runPhases(Runnable eventLoop, Runnable lateRound) {
    run(eventLoop);
    isRunning = false;
    run(lateRound);
    while (!closed || !endTasks.isEmpty() || !lateTasks.isEmpty()) {
      run(PAUSE);
      run(lateRound);
    }
    isOver = true;
    run(lateRound);
  }

  /** Begins each round of the event loop, and ends the loop after a failure. */
  private int select(IntSupplier selectNow, boolean hasTasks) throws Exception {
    if (!isRunning) {
      group.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
    }
    return hasTasks || !isRunning ? selectNow.get() : SelectStrategy.SELECT;
  }

  /** Leaves new tasks to the next round, because tasks can add themselves again. */
  private void runLateRound() {
    runNext(tasks.size(), tasks::pollLeft);
    for (Runnable task : List.copyOf(endTasks)) {
      if (run(task) || closed) {
        endTasks.remove(task);
      }
    }
    runNext(lateTasks.size(), lateTasks::poll);
  }

  private void runNext(int count, Supplier<Runnable> queue) {
    Runnable task;
    for (int i = 0; i < count && (task = queue.get()) != null; i++) {
      run(task);
    }
  }

  private boolean isEnding() {
    return loop.isShuttingDown();
  }

  private boolean hasEnded() {
    return loop.isTerminated();
  }

  // ---- tasks

  /** Runs a task on the calling thread. If it throws, ends the event loop and returns false. */
  public final boolean run(Runnable task) {
    try {
      task.run();
      return true;
    } catch (Throwable e) {
      fail(e);
      return false;
    }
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

  private boolean executeLate(Runnable task) {
    lateTasks.add(task);
    return !isOver || !lateTasks.remove(task);
  }

  /** Runs a task on this thread after a delay, unless the event loop ends before. */
  public final Future<?> schedule(Runnable task, Duration delay) {
    return loop.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a task periodically on this thread, until the event loop ends. */
  public final void repeat(Runnable task, Duration period) {
    long nanos = period.toNanos();
    loop.scheduleWithFixedDelay(() -> run(task), nanos, nanos, TimeUnit.NANOSECONDS);
  }

  /**
   * Runs a task after the end of the event loop. A task that throws runs again, so that a node
   * fails even if the heap is still full at the first attempt.
   */
  public final void whenEnded(Runnable task) {
    endTasks.add(task);
  }

  /** Runs a task on this thread and waits for its end. Returns false after the timeout. */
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
        executor.test(() -> {
          run(task);
          done.setSuccess(null);
        });
    return !isAccepted || done.awaitUninterruptibly(timeout.toMillis());
  }

  final boolean inLoop() {
    return Thread.currentThread() == thread;
  }

  // ---- the end

  /** Ends the event loop, and with it its nodes or its client. Throws nothing. */
  final void fail(Throwable error) {
    if (failure == null && !closed) {
      failure = error;
      LOG.error(failureLine, error);
    }
    isRunning = false;
  }

  /** Returns the error that has ended the event loop. */
  public final String failure() {
    return failure == null ? "its event loop has ended (see the log)" : failure.toString();
  }

  /** Returns false after {@link #close} or a failure. */
  public final boolean isRunning() {
    return isRunning && !closed;
  }

  public final boolean isClosed() {
    return closed;
  }

  /**
   * Ends the event loop and waits for its end. Returns false after the timeout. The thread ends
   * after its last tasks.
   */
  public boolean close(Duration timeout) {
    closed = true;
    group.shutdownGracefully(0, timeout.toMillis(), TimeUnit.MILLISECONDS);
    return call(this::executeLate, () -> {}, timeout);
  }
}
