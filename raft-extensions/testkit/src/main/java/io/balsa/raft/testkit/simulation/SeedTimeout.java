package io.balsa.raft.testkit.simulation;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a seed in another thread and detects an action that never ends.
 *
 * <ul>
 *   <li>Threads are reused for the next seeds, because each new thread keeps native memory.
 * </ul>
 */
final class SeedTimeout {
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("simulation").factory());

  private final int seconds;

  SeedTimeout(int seconds) {
    this.seconds = seconds;
  }

  /** Waits for the result. The thread of a run that hangs is abandoned. */
  SeedResult play(SeedRun<?> run) {
    Future<SeedResult> outcome = THREADS.submit(run::play);
    long action = 0;
    int secondsWithoutProgress = 0;
    while (secondsWithoutProgress < seconds) {
      try {
        return outcome.get(1, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        boolean hangs = run.actionNumber() == action && action % 2 == 1;
        secondsWithoutProgress = hangs ? secondsWithoutProgress + 1 : 0;
        action = run.actionNumber();
      } catch (ExecutionException e) {
        throw new AssertionError("seed " + run.seed() + " failed: " + e.getCause(), e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted while seed " + run.seed() + " ran", e);
      }
    }
    return run.timedOut(new AssertionError(message(), stackOf(run.thread())));
  }

  private String message() {
    return "an action has not ended for "
        + seconds
        + " seconds; the cause below shows its stack. The simulation has one thread: execute must"
        + " return its future without waiting, and a state machine must not block";
  }

  private static Throwable stackOf(Thread thread) {
    Throwable stackOf = new Throwable("stack of the simulation thread");
    stackOf.setStackTrace(thread.getStackTrace());
    return stackOf;
  }
}
