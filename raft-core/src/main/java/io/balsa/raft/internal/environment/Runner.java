package io.balsa.raft.internal.environment;

import io.balsa.raft.internal.support.IsolatedFuture;
import java.util.concurrent.CompletableFuture;

/**
 * A serial executor for one recurring task, the poll method, which it runs periodically and after
 * each call of {@link #wake}. Two polls never overlap, and each happens-before the next, although
 * they may run on different threads. Unlike an {@code Executor}, a runner queues nothing: many
 * wake-ups can result in one poll, which handles all waiting work as a batch.
 */
public interface Runner {

  /**
   * Starts the runner, which soon calls the poll method for the first time.
   *
   * @param poll the method to call; it must not block for long
   */
  void start(Runnable poll);

  /**
   * Ensures that a poll begins after this call. Thread-safe, and cheap if a poll is already due.
   */
  void wake();

  /**
   * Asks for a poll after a time that is shorter than the period, in place of an earlier such
   * request. The poll method calls this method. By default, the next periodic poll must do.
   *
   * @param nanos the time in nanoseconds, which a runner may round up to a millisecond
   */
  default void wakeAfter(long nanos) {}

  /**
   * Suspends the periodic polls until the next {@link #wake}. The poll method calls this method. By
   * default, the call has no effect, because a few periodic polls cost nothing.
   *
   * @param nanos the longest time without a poll, in nanoseconds
   */
  default void quiesce(long nanos) {}

  /**
   * Returns the time since the thread of this runner last showed that it would poll after a {@link
   * #wake}. Thread-safe. Only a runner that can {@link #quiesce} needs to know this time.
   *
   * @return nanoseconds, by default 0
   */
  default long silentNanos() {
    return 0;
  }

  /**
   * Completes the present poll later, when all runners that share its thread and are due have
   * polled. So they can share slow work, such as an fsync. The poll method calls this method at
   * most once in each poll. By default, the thread is not shared, and the task runs at once.
   *
   * @param task the rest of the poll
   */
  default void afterRound(Runnable task) {
    task.run();
  }

  /**
   * Calls the poll method for the last time, and waits at most five seconds for its end. If the
   * poll method itself calls {@code stop}, the call returns at once, and the last poll follows. If
   * the runner was not started, this call has no effect.
   */
  void stop();

  /**
   * Returns a future for the end of the last poll, which can outlast {@link #stop}. Only the
   * runners of the groups of a host need to report it.
   *
   * @return by default, a future that never completes
   */
  default CompletableFuture<Void> ended() {
    return new IsolatedFuture<>();
  }

  /**
   * Lets threads that wait for this processor run first. Called by a poll whose work grows
   * meanwhile. Returns at once if no thread waits. Does nothing by default.
   */
  default void yieldProcessor() {}
}
