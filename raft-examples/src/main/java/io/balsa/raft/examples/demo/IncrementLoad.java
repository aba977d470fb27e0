package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.Outcome;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A thread that increments the counter through each node in turn, and checks the results.
 *
 * <ul>
 *   <li>Only one increment is in progress at a time. So each result exceeds the previous one by
 *       one, plus one for each increment of unknown outcome that was executed in between. It may
 *       have begun long before. {@link #problem()} reports any other result.
 *   <li>While the load is paused, no increment is in progress.
 * </ul>
 */
final class IncrementLoad implements AutoCloseable {
  private static final long RETRY_MILLIS = 20;

  /**
   * The counts so far.
   *
   * @param value the latest result
   * @param acknowledged the number of increments with a result
   * @param unknown the number of increments that may or may not have been executed
   * @param resolved how many of the unknown ones turned out to have been executed
   * @param lastResultAt the time of the latest result, as from {@code System.nanoTime()}
   */
  record Counts(long value, long acknowledged, long unknown, long resolved, long lastResultAt) {

    Counts withResult(long result, long now) {
      long executed = result - value - 1;
      return new Counts(result, acknowledged + 1, unknown, resolved + executed, now);
    }

    Counts withUnknown() {
      return new Counts(value, acknowledged, unknown + 1, resolved, lastResultAt);
    }

    /** A linearizable read shows how many of the unknown increments were executed. */
    Counts withRead(long result) {
      return new Counts(result, acknowledged, unknown, resolved + result - value, lastResultAt);
    }

    /** Returns the number of unknown increments that may still be executed. */
    long open() {
      return unknown - resolved;
    }

    /**
     * Returns whether a result is at least {@code lowest}, and explained by the open increments.
     */
    boolean isPossible(long lowest, long result) {
      return result >= lowest && result <= lowest + open();
    }
  }

  private final Map<String, RemoteCounter> targets = new TreeMap<>();
  private final Map<String, Long> acknowledgedByNode = new TreeMap<>();
  private final Thread thread = Thread.ofPlatform().daemon().name("load").unstarted(this::run);
  private Counts counts;
  private String problem = "";
  private boolean paused;
  private boolean inProgress;
  private boolean closed;

  IncrementLoad(long value) {
    this.counts = new Counts(value, 0, 0, 0, System.nanoTime());
  }

  void start() {
    thread.start();
  }

  synchronized void addTarget(String id, RemoteCounter counter) {
    targets.put(id, counter);
    acknowledgedByNode.put(id, 0L);
  }

  synchronized void removeTarget(String id) {
    targets.remove(id);
    acknowledgedByNode.remove(id);
  }

  private void run() {
    try {
      for (int turn = 0; begin(); turn++) {
        Map.Entry<String, RemoteCounter> target = target(turn);
        onOutcome(target.getKey(), target.getValue().increment(1));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  private synchronized Map.Entry<String, RemoteCounter> target(int turn) {
    return List.copyOf(targets.entrySet()).get(turn % targets.size());
  }

  private synchronized boolean begin() throws InterruptedException {
    while (paused && !closed) {
      wait();
    }
    inProgress = !closed;
    return inProgress;
  }

  private synchronized void onOutcome(String id, Outcome<Long> outcome)
      throws InterruptedException {
    inProgress = false;
    switch (outcome) {
      case Outcome.Executed<Long> executed -> {
        if (!counts.isPossible(counts.value() + 1, executed.value())) {
          problem =
              ("an increment returned %d, but the previous one returned %d,"
                      + " and %d earlier increments of unknown outcome were not executed before")
                  .formatted(executed.value(), counts.value(), counts.open());
        }
        counts = counts.withResult(executed.value(), System.nanoTime());
        acknowledgedByNode.computeIfPresent(id, (same, count) -> count + 1);
      }
      case Outcome.Unknown<Long> _ -> counts = counts.withUnknown();
      case Outcome.NotExecuted<Long> _ -> {}
    }
    notifyAll();
    if (!(outcome instanceof Outcome.Executed)) {
      wait(RETRY_MILLIS);
    }
  }

  /** Stops the load, and waits for the increment in progress. */
  synchronized void pause() throws InterruptedException, Await.TimeoutException {
    paused = true;
    long deadline = deadline();
    while (inProgress) {
      awaitChange("the result of an increment", deadline);
    }
  }

  synchronized void resume() {
    paused = false;
    notifyAll();
  }

  /** Waits until the total number of acknowledged increments reaches this count. */
  synchronized Counts awaitAcknowledged(long count)
      throws InterruptedException, Await.TimeoutException {
    long deadline = deadline();
    while (counts.acknowledged() < count) {
      awaitChange("an acknowledged increment", deadline);
    }
    return counts;
  }

  private static long deadline() {
    return System.nanoTime() + Await.LIMIT.toNanos();
  }

  private void awaitChange(String event, long deadline)
      throws InterruptedException, Await.TimeoutException {
    long remaining = deadline - System.nanoTime();
    if (remaining <= 0) {
      throw new Await.TimeoutException(
          "timed out after " + Await.LIMIT.toSeconds() + " s waiting for " + event);
    }
    TimeUnit.NANOSECONDS.timedWait(this, remaining);
  }

  synchronized Counts counts() {
    return counts;
  }

  /** Describes a result that contradicts the earlier results; empty if there was no such result. */
  synchronized String problem() {
    return problem;
  }

  /** Returns the number of acknowledged increments by node. */
  synchronized SortedMap<String, Long> acknowledgedByNode() {
    return new TreeMap<>(acknowledgedByNode);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    thread.interrupt();
  }
}
