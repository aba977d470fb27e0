package io.balsa.raft.testkit.schedule;

import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Virtual time with its scheduled actions.
 *
 * <ul>
 *   <li>Actions run one at a time, in the order of their times; equal times in the order of
 *       scheduling.
 *   <li>Time passes only between actions, or within an action that pauses.
 *   <li>All actions run in one thread. A second thread would make the order depend on more than the
 *       seed.
 * </ul>
 */
public final class Timeline {
  private record ScheduledAction(long at, long number, Runnable action)
      implements Comparable<ScheduledAction> {
    @Override
    public int compareTo(ScheduledAction other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<ScheduledAction> scheduled = new PriorityQueue<>();

  private final AtomicLong actionCounter = new AtomicLong();

  private volatile Thread thread = Thread.currentThread();
  private volatile AssertionError threadError;
  private long now;
  private boolean passTimeWithinAction;
  private long count;

  /** Returns the nanoseconds since the start. */
  public long now() {
    return now;
  }

  /** Returns the number of actions scheduled so far. */
  public long count() {
    return count;
  }

  /**
   * Returns a number that changes at the begin and end of each action and is odd during one.
   * Thread-safe.
   */
  public long actionNumber() {
    return actionCounter.getAcquire();
  }

  /** Makes the calling thread the thread of the simulation. */
  public void bindToCurrentThread() {
    thread = Thread.currentThread();
  }

  /** Returns the thread of the simulation. Thread-safe. */
  public Thread thread() {
    return thread;
  }

  /**
   * Returns whether the caller runs in the thread of the simulation. If not, {@link #threadError()}
   * keeps the error.
   */
  public boolean isInThread() {
    boolean isInThread = Thread.currentThread() == thread;
    if (!isInThread && threadError == null) {
      threadError =
          new AssertionError(
              "another thread, "
                  + Thread.currentThread().getName()
                  + ", has called the simulation, which has only one thread. Do not use threads,"
                  + " timers, or methods such as thenApplyAsync and orTimeout in execute");
    }
    return isInThread;
  }

  /** Returns the error caused by another thread, or null. Thread-safe. */
  public AssertionError threadError() {
    return threadError;
  }

  public void at(long time, Runnable action) {
    if (!isInThread()) {
      throw new IllegalStateException(threadError.getMessage());
    }
    scheduled.add(new ScheduledAction(Math.max(time, now), count++, action));
  }

  public void after(long delay, Runnable action) {
    at(now + delay, action);
  }

  /** Runs all actions that are due up to a time, and advances the time to it. */
  public void runUntil(long end) {
    while (!scheduled.isEmpty() && scheduled.peek().at <= end) {
      ScheduledAction next = scheduled.remove();
      now = next.at;
      actionCounter.setRelease(actionCounter.getPlain() + 1);
      next.action.run();
      actionCounter.setRelease(actionCounter.getPlain() + 1);
    }
    now = Math.max(now, end); // an action may have paused for longer
  }

  /** Returns whether an action is paused while time passes. */
  public boolean isPausedWithinAction() {
    return passTimeWithinAction;
  }

  /** Lets time pass within an action; not reentrant. */
  public void passTimeWithinAction(Runnable passing) {
    passTimeWithinAction = true;
    actionCounter.setRelease(actionCounter.getPlain() + 1);
    passing.run();
    actionCounter.setRelease(actionCounter.getPlain() + 1);
    passTimeWithinAction = false;
  }
}
