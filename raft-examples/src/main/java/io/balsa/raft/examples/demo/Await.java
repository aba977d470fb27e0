package io.balsa.raft.examples.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Waits for events in other processes, by polling. */
public final class Await {
  /** Only a hang takes longer, even on a busy machine. */
  public static final Duration LIMIT = Duration.ofMinutes(10);

  private static final long INTERVAL_MILLIS = 10;

  /** Returns a value once there is one. An {@link IOException} counts as "not yet". */
  @FunctionalInterface
  interface Probe<T> {
    Optional<T> poll() throws InterruptedException, IOException;
  }

  /** Tells whether the awaited event has happened. An {@link IOException} counts as "not yet". */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws InterruptedException, IOException;
  }

  private Await() {}

  /**
   * Polls until there is a value, and returns it.
   *
   * @param event the awaited event, for the error message: "a leader", "n1 to catch up"
   * @throws TimeoutException if there is no value within {@link #LIMIT}
   */
  static <T> T value(String event, Probe<T> probe) throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      String lastError = "";
      try {
        Optional<T> value = probe.poll();
        if (value.isPresent()) {
          return value.get();
        }
      } catch (IOException e) {
        lastError = ": " + e.getMessage();
      }
      if (System.nanoTime() - deadline > 0) {
        throw new TimeoutException(
            "timed out after " + LIMIT.toSeconds() + " s waiting for " + event + lastError);
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
    }
  }

  /**
   * Polls until the condition holds.
   *
   * @param event the awaited event, for the error message
   * @throws TimeoutException if it does not hold within {@link #LIMIT}
   */
  public static void until(String event, Condition condition)
      throws InterruptedException, TimeoutException {
    value(event, () -> condition.holds() ? Optional.of(event) : Optional.empty());
  }

  /** An awaited event did not happen within {@link #LIMIT}. */
  static final class TimeoutException extends Exception {
    private static final long serialVersionUID = 1L;

    TimeoutException(String message) {
      super(message);
    }
  }
}
