package io.balsa.raft.tests.support;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.testkit.internal.Await;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * The threads of this machine with a clock that runs five times as fast while they are idle, so
 * that tests wait less for elections. The clock waits for busy threads. On a busy machine, a node
 * therefore does not lose its leadership only because it got no CPU.
 */
public final class FastEnvironment implements Environment {
  /** The environment of all nodes with this clock. */
  public static final Environment INSTANCE = new FastEnvironment();

  private static final int SPEED = 5;

  /** One tick at an election timeout of 500 ms. */
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long PAUSE_NANOS = STEP_NANOS / SPEED;
  private static final long POLL_NANOS = PAUSE_NANOS / 20;

  /** Some tests keep a thread busy for ever. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * A step of the clock.
   *
   * @param time the time at its begin
   * @param begin the time of the machine at its begin
   */
  private record Step(long time, long begin) {
    long now() {
      return time + Math.min(SPEED * (System.nanoTime() - begin), STEP_NANOS);
    }

    Step next() {
      return new Step(time + STEP_NANOS, System.nanoTime());
    }
  }

  private final Set<Worker> workers = ConcurrentHashMap.newKeySet();
  private volatile Step step = new Step(0, System.nanoTime());

  private FastEnvironment() {
    Thread clock = new Thread(this::run, "fast-clock");
    clock.setDaemon(true);
    clock.start();
  }

  private void run() {
    while (true) {
      LockSupport.parkNanos(PAUSE_NANOS);
      long end = System.nanoTime() + MAX_WAIT_NANOS;
      while (workers.stream().anyMatch(Worker::isBusy) && System.nanoTime() < end) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      step = step.next();
      workers.forEach(Worker::tick);
    }
  }

  private final class Worker implements Runner {
    private final Runner runner;
    private final boolean isEventLoop;
    private volatile boolean woken = true;

    /** The thread during a poll, otherwise null. */
    private volatile Thread thread;

    Worker(Runner runner, boolean isEventLoop) {
      this.runner = runner;
      this.isEventLoop = isEventLoop;
    }

    boolean isBusy() {
      Thread polling = thread;
      return polling == null ? woken : polling.getState() == Thread.State.RUNNABLE;
    }

    void tick() {
      if (isEventLoop) {
        wake();
      }
    }

    @Override
    public void start(Runnable poll) {
      workers.add(this);
      runner.start(() -> {
        thread = Thread.currentThread();
        woken = false;
        try {
          poll.run();
        } finally {
          thread = null;
        }
      });
    }

    @Override
    public void wake() {
      woken = true;
      runner.wake();
    }

    @Override
    public void stop() {
      workers.remove(this);
      runner.stop();
    }
  }

  /** Waits until this clock has advanced. */
  public static void await(long nanos) {
    long end = INSTANCE.nanoTime() + nanos;
    Await.until("the time is " + end, () -> INSTANCE.nanoTime() >= end);
  }

  @Override
  public Runner runner(String name, long periodNanos) {
    return new Worker(
        Environment.system().runner(name, periodNanos / SPEED), name.endsWith("-loop"));
  }

  @Override
  public long nanoTime() {
    return step.now();
  }

  @Override
  public RandomGenerator random() {
    return Environment.system().random();
  }

  @Override
  public Limits limits() {
    return Environment.system().limits();
  }
}
