package io.balsa.raft.tests.support;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Calls the poll methods of all runners on one thread, in the order of their wake-ups. Time passes
 * only while no runner is due, so each run does the same work.
 */
public final class SingleThreadEnvironment implements Environment {
  private static final long STEP_NANOS = 10_000_000;
  private static final int MAX_STEPS = 10_000;
  private static final long SEGMENT_BYTES = 8 << 20;

  private final Deque<ScheduledRunner> due = new ArrayDeque<>();
  private final List<ScheduledRunner> periodic = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private final AtomicLong polls = new AtomicLong();
  private long now;

  private final class ScheduledRunner implements Runner {
    private Runnable poll = () -> {};
    private boolean isDue;
    private boolean isRunning;
    private boolean isStopped;

    @Override
    public void start(Runnable task) {
      poll = task;
      wake();
    }

    @Override
    public void wake() {
      if (!isDue && !isStopped) {
        isDue = true;
        due.add(this);
      }
    }

    private void run() {
      isDue = false;
      isRunning = true;
      polls.incrementAndGet();
      poll.run();
      isRunning = false;
    }

    @Override
    public void stop() {
      wake();
      isStopped = true;
      periodic.remove(this);
      if (!isRunning && due.remove(this)) {
        run();
      }
    }
  }

  /** Returns the number of polls. In production, each of them may need a context switch. */
  public AtomicLong polls() {
    return polls;
  }

  /** Lets the nodes work until the condition holds. */
  public void runUntil(BooleanSupplier condition) {
    int steps = 0;
    while (!condition.getAsBoolean()) {
      ScheduledRunner next = takeDue();
      if (next != null) {
        next.run();
      } else if (steps++ < MAX_STEPS) {
        now += STEP_NANOS;
        periodic.forEach(ScheduledRunner::wake);
      } else {
        throw new AssertionError("the nodes do not reach the expected state");
      }
    }
  }

  /** Skips a runner whose poll waits in {@link #runUntil}, because its thread is blocked. */
  private ScheduledRunner takeDue() {
    ScheduledRunner first = due.peek();
    ScheduledRunner next =
        first == null || !first.isRunning
            ? first
            : due.stream().filter(runner -> !runner.isRunning).findFirst().orElse(null);
    due.remove(next);
    return next;
  }

  /** Lets time pass in which no node works, as if the machine were suspended. */
  public void pause(Duration duration) {
    now += duration.toNanos();
  }

  /** Lets the nodes work until they have nothing to do at this time. */
  public void runUntilIdle() {
    runUntil(due::isEmpty);
  }

  @Override
  public Runner runner(String name, long periodNanos) {
    ScheduledRunner runner = new ScheduledRunner();
    if (periodNanos > 0) {
      periodic.add(runner);
    }
    return runner;
  }

  @Override
  public Instant wallClock() {
    return Instant.EPOCH.plusNanos(now);
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public void await(CompletableFuture<?> future, Duration limit) {
    runUntil(future::isDone);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Limits limits() {
    return WithLimits.segmentBytes(Limits.forHeap(1 << 30), SEGMENT_BYTES);
  }
}
