package io.balsa.raft.internal.host;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.link.HostLink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** The threads that the {@link PooledRunner}s of a host share for one kind of work. */
final class RunnerPool {
  /*
   * Overview
   *
   * With many busy groups, each poll does very little, and a wake-up or an fsync per poll would
   * cost much of the throughput. So a worker serves the runners in rounds: it polls those in "due"
   * until the queue is empty or MAX_POLLS is reached, and then runs the steps that they have
   * deferred, such as a shared fsync. A ThreadPoolExecutor has no such end of a round, and insists
   * on owning its threads. Here each worker is itself a Runner, which can be the transport's thread
   * or a simulated one.
   *
   * Wake-ups. execute() first adds the runner to "due", and then takes a worker from "idle" to wake
   * it. At the end of a round, a worker first adds itself to "idle", and then checks "due" again.
   * Each side writes before it reads, with volatile semantics, so at least one of them sees the
   * other, and no runner is left in the queue while all workers sleep.
   *
   * Deferred wake-ups. The pools form a pipeline: event loops produce work for the log and
   * application threads, and the log thread for the event loops. A consumer that was woken for the
   * first group would begin a round, and an fsync, for that group alone. So during its round, the
   * producer thread registers as "producerThread" in its consumer pools. Its calls of execute()
   * then only enqueue, and it wakes each pool once at the end. If the log thread blocks before
   * that, the event loops find their work at the next tick. On busy CPUs, a woken worker also tends
   * to preempt its producer, so it yields once before a round with many runners.
   *
   * Ticks and growth. A pool has no timer. The thread of the event loops, which never blocks, ticks
   * all four pools from its own pool's periodic task (HostEnvironment.tickIfDue), and owns the
   * counters that tick() uses. A tick wakes the periodic runners. It also keeps the blocked code of
   * some groups from starving the others: once no worker has been idle and no poll has ended for
   * BLOCKED_TICKS, each such tick doubles the workers, up to "maxThreads". The extra ones end when
   * they are idle and the pool has not grown for SURPLUS_TICKS.
   *
   * Shutdown. A host closes its groups one after the other, and must not wait 5 s for each of
   * hundreds of blocked runners. awaitEnd() therefore numbers its waits, and does not wait for a
   * poll that has already outlasted a whole timed-out wait.
   */

  /** The number of polls after which a thread can do something else, for example read sockets. */
  private static final int MAX_POLLS = 256;

  /** A number of due runners that a single busy group does not reach. */
  private static final int MANY_DUE = 4;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** The number of ticks without an end of a poll after which the threads count as blocked. */
  private static final int BLOCKED_TICKS = 2;

  /** The number of ticks without a new thread after which additional idle threads end. */
  private static final int SURPLUS_TICKS = 60 * HostLink.TICKS;

  final Environment environment;
  private final IntFunction<Runner> threads;
  private final int maxThreads;
  private final Runnable periodicTask;
  private final RunnerQueue due = new RunnerQueue();
  private final List<Worker> workers = new CopyOnWriteArrayList<>();

  /** The workers that have found the queue empty. The latest is first, so few threads do all. */
  private final Deque<Worker> idle = new ConcurrentLinkedDeque<>();

  /** The runners with a period. They add and remove themselves. */
  final Queue<PooledRunner> periodic = new ConcurrentLinkedQueue<>();

  /** The pools whose runners the polls of this pool wake. */
  private List<RunnerPool> consumers = List.of();

  /** The thread that wakes this pool at the end of its round, not before. */
  private volatile Thread producerThread;

  /** The number of waits for the end of a poll, and the number of the last that timed out. */
  private final AtomicInteger waits = new AtomicInteger();

  private volatile int lastTimedOutWait;

  /** The time of the latest tick. */
  volatile long tickedAt;

  private int minThreads;
  private int threadsStarted;
  private volatile boolean closed;
  private long ticksSinceGrowth;
  private long pollsAtLastTick;
  private int ticksBlocked;

  /**
   * Creates a pool without threads.
   *
   * @param environment waits for polls
   * @param threads creates the thread with a number, from 1 on
   * @param maxThreads the largest number of threads
   * @param periodicTask runs before each round of a thread, and within long rounds of several
   *     threads
   */
  RunnerPool(
      Environment environment, IntFunction<Runner> threads, int maxThreads, Runnable periodicTask) {
    this.environment = environment;
    this.threads = threads;
    this.maxThreads = maxThreads;
    this.periodicTask = periodicTask;
    tickedAt = environment.nanoTime();
  }

  /** Starts the threads that the pool always has. */
  void start(int count) {
    minThreads = count;
    addThreads(count);
  }

  /** Starts threads, but not after {@link #close}: ended threads look like blocked ones. */
  private synchronized void addThreads(int count) {
    for (int i = 0; i < count && workers.size() < maxThreads && !closed; i++) {
      Worker worker = new Worker(threads.apply(++threadsStarted));
      worker.runner.start(worker::poll);
      workers.add(worker);
      ticksSinceGrowth = 0;
    }
  }

  /** Sets the pools that the only thread of this pool wakes at the end of its rounds. */
  void producesFor(RunnerPool... pools) {
    consumers = List.of(pools);
  }

  /** Returns whether polls can block, so that the pool may need more than one thread. */
  boolean runsUserCode() {
    return maxThreads > 1;
  }

  /** Lets a thread poll a runner, if the runner has the expected state. */
  void execute(PooledRunner runner, PooledRunner.State expected) {
    due.add(runner, expected);
    if (producerThread == null || producerThread != Thread.currentThread()) {
      wakeThread();
    }
  }

  private void wakeThread() {
    Worker free = idle.pollFirst();
    if (free != null) {
      free.runner.wake();
    }
  }

  private void setProducerThread(Thread thread) {
    producerThread = thread;
    if (thread == null && !due.isEmpty()) {
      wakeThread();
    }
  }

  /**
   * Called periodically by one thread: polls the periodic runners, and replaces blocked threads.
   */
  void tick(long now) {
    tickedAt = now;
    periodic.forEach(runner -> runner.tick(now));
    long polls = polls();
    boolean areBlocked = idle.isEmpty() && polls == pollsAtLastTick;
    ticksBlocked = areBlocked ? ticksBlocked + 1 : 0;
    if (ticksBlocked >= BLOCKED_TICKS) {
      addThreads(workers.size());
    } else if (++ticksSinceGrowth >= SURPLUS_TICKS && idle.size() > minThreads) {
      endIdleThread();
    }
    pollsAtLastTick = polls;
  }

  /** Lets an idle thread stop itself, because the caller must not wait. */
  private void endIdleThread() {
    Worker surplus = idle.peekLast();
    if (surplus != null && workers.stream().filter(w -> !w.isSurplus).count() > minThreads) {
      surplus.isSurplus = true;
      surplus.runner.wake();
    }
  }

  /** Returns whether a runner that is due can expect a thread. */
  boolean canPoll() {
    return !closed;
  }

  private long polls() {
    return workers.stream().mapToLong(worker -> worker.polls).sum();
  }

  /**
   * Waits up to 5 s for the end of a runner. If its poll was already running during an earlier wait
   * that timed out, the poll counts as blocked, and the call returns at once.
   */
  void awaitEnd(CompletableFuture<Void> ended, int waitsBeforePoll) {
    if (waitsBeforePoll >= lastTimedOutWait) {
      int number = waits.incrementAndGet();
      environment.await(ended, STOP_TIMEOUT);
      if (!ended.isDone()) {
        lastTimedOutWait = number;
      }
    }
  }

  /** Returns the number of waits for the end of a poll that have begun. */
  int waits() {
    return waits.get();
  }

  /** Ends the threads after the runners have been stopped. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    workers.forEach(worker -> worker.runner.stop());
  }

  private final class Worker {
    final Runner runner;
    volatile long polls;
    volatile boolean isSurplus;

    /** The tick at which this thread has last run the periodic task within a round. */
    private long periodicTaskRanAt;

    /** The runners whose polls end with this round. */
    private final Deque<PooledRunner> unfinished = new ArrayDeque<>();

    Worker(Runner runner) {
      this.runner = runner;
    }

    void poll() {
      periodicTask.run();
      idle.remove(this);
      if (isSurplus) {
        end();
        return;
      }
      if (due.size() >= MANY_DUE) {
        runner.yieldProcessor();
      }
      consumers.forEach(pool -> pool.setProducerThread(Thread.currentThread()));
      try {
        pollDue();
        finishPolls();
      } finally {
        consumers.forEach(pool -> pool.setProducerThread(null));
      }
      idle.addFirst(this);
      // A runner that came before this line has not woken this worker.
      if (!due.isEmpty() && idle.remove(this)) {
        runner.wake();
      }
    }

    private void end() {
      workers.remove(this);
      runner.stop();
      wakeThread(); // a runner may have woken this thread
    }

    private void pollDue() {
      PooledRunner polled = due.poll();
      for (int i = 1; polled != null; i++) {
        if (runsUserCode() && !due.isEmpty()) {
          wakeThread(); // this poll may take long
        }
        if (polled.run()) {
          unfinished.push(polled);
        }
        polls = polls + 1;
        // A round of slow polls can take minutes.
        if (runsUserCode() && periodicTaskRanAt != tickedAt) {
          periodicTaskRanAt = tickedAt;
          periodicTask.run();
        }
        polled = i < MAX_POLLS ? due.poll() : null;
      }
    }

    private void finishPolls() {
      while (!unfinished.isEmpty()) {
        unfinished.pop().finish();
      }
    }
  }
}
