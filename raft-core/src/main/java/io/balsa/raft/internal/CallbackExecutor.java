package io.balsa.raft.internal;

import io.balsa.raft.NodeEvent.Kind;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.ThreadState;
import io.balsa.raft.internal.monitor.UserCodeMonitor;
import io.balsa.raft.spi.Runner;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Completes the futures of callers. Callbacks of a future may block, so threads that the node needs
 * never run them.
 *
 * <ul>
 *   <li>One worker at a time completes futures, in the order of their results. If a callback lasts
 *       from one tick of the event loop to the next, other workers take over: first one, and twice
 *       as many at each further tick at which all are blocked. So some hundred blocked callbacks
 *       delay the others for a few ticks only. Afterwards, the threads of idle workers end.
 *   <li>With an executor of the service, each future is completed by its own task. Listeners do not
 *       use that executor, so that they learn of a lost leadership while it is blocked.
 * </ul>
 */
final class CallbackExecutor implements Executor {

  /** The maximum number of workers that take over at one tick. */
  private static final int MAX_REPLACEMENTS = 64;

  private static final String STALLED =
      "the callbackExecutor has begun no task for two election timeouts, so futures of this node do"
          + " not complete. Check whether its threads are blocked, and that it discards no tasks";

  private final NodeSettings settings;
  private final EventRecorder events;
  private final Consumer<Runnable> asOwn;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private Runnable check = () -> {};
  private final List<Worker> workers = new CopyOnWriteArrayList<>();
  private volatile Worker current;
  private volatile boolean stopped;

  /** Confined to the event loop: the number of workers that take over at the next tick. */
  private int replacements = 1;

  /** Confined to the event loop: the ticks since other workers had to take over. */
  private long ticksInOrder;

  /** The highest numbers of the tasks for the executor of the service: offered, accepted, begun. */
  private final AtomicLong offered = new AtomicLong();

  private final AtomicLong accepted = new AtomicLong();
  private final AtomicLong begun = new AtomicLong();

  /** Confined to the event loop: the last begun task at the last tick, and the ticks since it. */
  private long begunAtLastTick;

  private long ticksStalled;

  private int workersStarted;
  private boolean lacksThreads;

  /**
   * Creates the executor.
   *
   * @param settings the settings of the node
   * @param events logs and keeps the events of the node
   * @param asOwn runs a task on a thread that the node waits for when it is closed
   */
  CallbackExecutor(NodeSettings settings, EventRecorder events, Consumer<Runnable> asOwn) {
    this.settings = settings;
    this.events = events;
    this.asOwn = asOwn;
  }

  /**
   * Starts the first worker.
   *
   * @param periodic runs on the worker that completes futures: once in an election timeout or more
   *     often, or in a host, which has its own check, together with other tasks
   */
  void start(Runnable periodic) {
    check = periodic;
    current = newWorker();
  }

  private Worker newWorker() {
    String name = settings.threadName("callbacks-" + (workersStarted + 1));
    long period = settings.electionTimeout().toNanos();
    Worker worker = new Worker(settings.environment().serviceRunner(name, period));
    worker.runner.start(worker::poll);
    workers.add(worker);
    workersStarted++;
    lacksThreads = false;
    return worker;
  }

  /** Runs a task that completes a future; any thread may call this. */
  @Override
  public void execute(Runnable completion) {
    Executor chosen = settings.callbackExecutor();
    executeOnWorker(chosen == null ? completion : () -> dispatch(chosen, completion));
  }

  /** Runs a task on a thread of the node; any thread may call this. */
  void executeOnWorker(Runnable task) {
    tasks.add(task);
    if (stopped) {
      completeRest();
    } else if (current.thread != Thread.currentThread()) { // otherwise, its poll runs the task
      current.runner.wake();
    }
  }

  /**
   * Runs on the thread of the caller: the node is closed, so no other request needs this thread.
   */
  private void completeRest() {
    ThreadState before = ThreadState.ofCurrentThread();
    Runnable completion;
    while ((completion = tasks.poll()) != null) {
      complete(completion);
      before.restore();
    }
  }

  /**
   * Replaces a blocked worker. Called periodically by the event loop.
   *
   * @param ticks the number of ticks since the last call
   * @param limit after how many ticks a callback counts as blocked
   * @return the reason why callbacks wait, or an empty string
   */
  String tick(long ticks, long limit) {
    String thread = null;
    for (Worker worker : workers) {
      worker.calls.tick(ticks);
      thread = worker.calls.ticksBlocked() >= limit ? worker.calls.threadName() : thread;
    }
    ticksInOrder += ticks;
    if (ticksInOrder >= limit) {
      endIdleWorkers();
    }
    if (tasks.isEmpty()) {
      replacements = 1;
    } else if (current.isIdle()) {
      current.runner.wake(); // a task may have woken the worker that was current before
    } else if (workers.stream()
        .allMatch(worker -> worker.isIdle() || worker.calls.ticksBlocked() > 0)) {
      replaceCurrent(replacements);
      replacements = Math.min(2 * replacements, MAX_REPLACEMENTS);
      ticksInOrder = 0;
    }
    if (thread != null) {
      return "a callback blocks thread " + thread + "; run long tasks on another executor";
    }
    return isStalled(ticks, limit) ? STALLED : "";
  }

  private boolean isStalled(long ticks, long limit) {
    long now = begun.get();
    ticksStalled = now == begunAtLastTick && accepted.get() > now ? ticksStalled + ticks : 0;
    begunAtLastTick = now;
    return ticksStalled >= limit;
  }

  /** Returns whether no callback runs, or waits for the executor of the service. */
  boolean isIdle() {
    return busyThreads() == 0 && accepted.get() <= begun.get();
  }

  /** Returns the number of threads that run a callback now; thread-safe. */
  int busyThreads() {
    return (int) workers.stream().filter(worker -> !worker.isIdle()).count();
  }

  /** Lets some idle or new workers complete futures until none is left. */
  private void replaceCurrent(int count) {
    List<Worker> next = new ArrayList<>();
    workers.stream().filter(Worker::isIdle).limit(count).forEach(next::add);
    try {
      while (next.size() < count) {
        next.add(newWorker());
      }
    } catch (OutOfMemoryError e) {
      if (!lacksThreads) {
        events.warn(Kind.NODE, "could not start a thread for callbacks; trying again: " + e);
      }
      lacksThreads = true; // each tick tries again
    }
    current = next.isEmpty() ? current : next.get(0);
    next.forEach(worker -> worker.runner.wake());
  }

  private void endIdleWorkers() {
    for (Worker worker : workers) {
      if (worker != current && worker.isIdle()) {
        workers.remove(worker);
        worker.isSurplus = true;
        worker.runner.wake();
      }
    }
  }

  /**
   * Completes the futures that are left and ends the threads, within some seconds. The event loop
   * has ended.
   */
  void stop() {
    stopped = true;
    replaceCurrent(1);
    workers.stream().filter(Worker::isIdle).forEach(worker -> worker.runner.stop());
    for (int left = tasks.size(); left > 0 && !tasks.isEmpty(); left--) {
      newWorker(); // the last worker is blocked, too
    }
  }

  /** The executor of the user may block, or run the task at once on the thread of the worker. */
  private void dispatch(Executor chosen, Runnable completion) {
    long number = offered.incrementAndGet();
    try {
      chosen.execute(
          () -> {
            raise(begun, number);
            ThreadState before = ThreadState.ofCurrentThread();
            complete(completion);
            before.restore();
          });
      raise(accepted, number);
    } catch (RuntimeException | OutOfMemoryError e) {
      // Under load, this concerns each callback.
      events.debug(
          Kind.STATE_MACHINE, "this node runs a callback, because its executor threw " + e);
      completion.run();
    }
  }

  /** Needs no memory, unlike the first call with a method reference. */
  private static void raise(AtomicLong highest, long number) {
    long now = highest.get();
    while (now < number && !highest.compareAndSet(now, number)) {
      now = highest.get();
    }
  }

  private void complete(Runnable completion) {
    try {
      asOwn.accept(completion);
    } catch (Throwable e) {
      events.error(Kind.NODE, "an error has ended a callback of a future or listener", e);
    }
  }

  private final class Worker {
    final Runner runner;
    final UserCodeMonitor calls =
        new UserCodeMonitor(CallbackExecutor.class.getClassLoader(), () -> false);

    /** The thread during a poll, otherwise null. */
    volatile Thread thread;

    volatile boolean isSurplus;

    Worker(Runner runner) {
      this.runner = runner;
    }

    void poll() {
      thread = Thread.currentThread();
      try {
        if (current == this) {
          check.run();
        }
        while (!tasks.isEmpty()) {
          calls.begin("callback", 0); // may have no memory, and then the task is still there
          try {
            Runnable completion = tasks.poll();
            if (completion != null) {
              complete(completion);
            }
          } finally {
            calls.end();
          }
        }
      } finally {
        thread = null;
      }
      if (stopped || isSurplus) {
        runner.stop(); // no other thread stops a worker that is blocked or surplus
      }
    }

    boolean isIdle() {
      return !calls.isBusy();
    }
  }
}
