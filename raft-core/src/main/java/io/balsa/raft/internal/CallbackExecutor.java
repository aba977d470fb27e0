package io.balsa.raft.internal;

import io.balsa.raft.NodeEvent.Kind;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.ThreadState;
import io.balsa.raft.internal.monitor.UserCodeMonitor;
import io.balsa.raft.spi.Runner;
import io.balsa.raft.spi.ServiceFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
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
 *   <li>With an executor of the service, each future is completed by its own task.
 *   <li>Listeners and the ends of sessions wait neither for that executor nor for queued callbacks,
 *       because they stop tasks that another node takes over.
 * </ul>
 */
final class CallbackExecutor implements ServiceFuture.Callbacks {

  /** The maximum number of workers that take over at one tick. */
  private static final int MAX_REPLACEMENTS = 64;

  private static final int MAX_UNBEGUN = 1 << 16;

  private static final String BACKLOG =
      "callbacks take more time than one thread has, so futures of this node complete more than two"
          + " election timeouts late; run long tasks on another executor";
  private static final String STALLED =
      "the callbackExecutor has not begun a task for two election timeouts, so futures of"
          + " this node complete late or never. Check whether its threads are blocked or too few. If"
          + " it has discarded the task, restart the process with an executor that discards none";

  private final NodeSettings settings;
  private final EventRecorder events;
  private final Consumer<Runnable> asOwn;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Tasks that must not wait for other callbacks, such as the end of a leadership. */
  private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();

  private Runnable check;
  private final List<Worker> workers = new CopyOnWriteArrayList<>();
  private volatile Worker current;
  private volatile boolean stopped;

  /** Confined to the event loop: the number of workers that take over at the next tick. */
  private int replacements = 1;

  /** Confined to the event loop: the ticks since other workers had to take over. */
  private long ticksInOrder;

  /** The number of the latest task for the executor of the service. */
  private final AtomicLong offered = new AtomicLong();

  /** The numbers of the tasks that this executor has not begun. */
  private final NavigableSet<Long> unbegun = new ConcurrentSkipListSet<>();

  /** Measures the wait in the queue: a task behind all others. */
  private final Runnable marker = this::unmark;

  private volatile boolean isMarked;

  /** Whether the periodic task must run between two callbacks, because the poll does not end. */
  private volatile boolean isCheckDue;

  /** The latest task for the service at the start of its delay. */
  private volatile long awaited;

  private final Delay ownDelay = new Delay();
  private final Delay serviceDelay = new Delay();

  private int workersStarted;

  /**
   * Creates the executor.
   *
   * @param settings the settings of the node
   * @param events logs and keeps the events of the node
   * @param asOwn runs a task on a thread that the node waits for when it is closed, and fails the
   *     node if the task throws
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
    return worker;
  }

  /** Runs a task that completes a future; any thread may call this. */
  @Override
  public void execute(Runnable completion) {
    Executor chosen = settings.callbackExecutor();
    add(tasks, chosen == null ? completion : () -> dispatch(chosen, completion));
  }

  /** Runs a task on a thread of the node, before waiting callbacks; any thread may call this. */
  @Override
  public void executeFirst(Runnable task) {
    add(urgent, task);
  }

  boolean hasTasks() {
    return !urgent.isEmpty() || !tasks.isEmpty();
  }

  private Runnable nextTask() {
    Runnable first = urgent.poll();
    return first == null ? tasks.poll() : first;
  }

  private void add(Queue<Runnable> queue, Runnable task) {
    queue.add(task);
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
    while ((completion = nextTask()) != null) {
      asOwn.accept(completion);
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
    if (!hasTasks()) {
      replacements = 1;
    } else if (current.isIdle()) {
      current.runner.wake(); // a task may have woken the worker that was current before
    } else if (workers.stream()
        .allMatch(worker -> worker.isIdle() || worker.calls.ticksBlocked() > 0)) {
      replaceCurrent(replacements);
      replacements = Math.min(2 * replacements, MAX_REPLACEMENTS);
      ticksInOrder = 0;
    }
    boolean hasBacklog = hasBacklog(ticks, limit);
    boolean isStalled = isStalled(ticks, limit);
    if (thread != null) {
      return "a callback blocks thread %s; run long tasks on another executor%s"
          .formatted(thread, isStalled ? "; " + STALLED : "");
    }
    return isStalled ? STALLED : hasBacklog ? BACKLOG : "";
  }

  private boolean hasBacklog(long ticks, long limit) {
    boolean isEmpty = !hasTasks();
    boolean isLate = ownDelay.tick(ticks, isEmpty, !isMarked) >= limit;
    if (!isEmpty && !isMarked) {
      isMarked = true;
      add(tasks, marker);
    }
    isCheckDue = isLate;
    return isLate;
  }

  private void unmark() {
    isMarked = false;
  }

  private boolean isStalled(long ticks, long limit) {
    Long oldest = unbegun.ceiling(0L);
    boolean hasPassed = oldest == null || oldest > awaited;
    awaited = hasPassed ? offered.get() : awaited;
    return serviceDelay.tick(ticks, oldest == null, hasPassed) >= limit;
  }

  /** Measures how long a queue needs for the tasks that it has at one moment. */
  private static final class Delay {
    private long present;
    private long previous;

    /** Returns the delay in ticks. The next measurement begins when the tasks have passed. */
    long tick(long ticks, boolean isEmpty, boolean hasPassed) {
      previous = isEmpty ? 0 : hasPassed ? present : previous;
      present = isEmpty || hasPassed ? 0 : present + ticks;
      return Math.max(present, previous);
    }
  }

  /** Returns whether no callback runs, and no listener or task for the service waits. */
  boolean isIdle() {
    return busyThreads() == 0 && urgent.isEmpty() && unbegun.isEmpty();
  }

  /** Returns the number of threads that run a callback now; thread-safe. */
  int busyThreads() {
    return (int) workers.stream().filter(worker -> !worker.isIdle()).count();
  }

  /** Lets some idle or new workers complete futures until none is left. */
  private void replaceCurrent(int count) {
    List<Worker> next = new ArrayList<>();
    workers.stream().filter(Worker::isIdle).limit(count).forEach(next::add);
    while (next.size() < count) {
      next.add(newWorker());
    }
    current = next.get(0);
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
    for (int left = urgent.size() + tasks.size(); left > 0 && hasTasks(); left--) {
      newWorker(); // the last worker is blocked, too
    }
  }

  /** The executor of the user may block, or run the task at once on the thread of the worker. */
  private void dispatch(Executor chosen, Runnable completion) {
    long number = offered.incrementAndGet();
    try {
      if (number - awaited < MAX_UNBEGUN) { // an executor may discard any number of tasks
        unbegun.add(number);
      }
      chosen.execute(
          () -> {
            unbegun.remove(number);
            ThreadState before = ThreadState.ofCurrentThread();
            asOwn.accept(completion);
            before.restore();
          });
    } catch (RuntimeException | Error e) {
      unbegun.remove(number);
      // Under load, this concerns each callback.
      events.debug(
          Kind.STATE_MACHINE, "this node runs a callback, because its executor threw " + e);
      completion.run();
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
        while (hasTasks()) {
          if (isCheckDue && current == this) {
            isCheckDue = false;
            check.run();
          }
          calls.begin("callback", 0);
          try {
            Runnable completion = nextTask();
            if (completion != null) {
              asOwn.accept(completion);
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
