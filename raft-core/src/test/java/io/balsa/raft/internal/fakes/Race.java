package io.balsa.raft.internal.fakes;

import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Runs two actions at the same time on two threads, again and again for a second. The delay between
 * them follows the results, so that neither is ahead for long. Correct code never fails. A race of
 * a few instructions shows in most runs, if two processors are free.
 */
public final class Race {
  public static final long DURATION_NANOS = 1_000_000_000L;
  private static final int MAX_STEP = 100;
  private static final int SPINS_BEFORE_YIELD = 1_000;

  /** One attempt. */
  public interface Round {
    void first();

    void second();

    /**
     * Throws an error if the actions have missed each other. Called after both.
     *
     * @return whether the first action was ahead of the second
     */
    boolean verify();
  }

  private final AtomicLong arrivals = new AtomicLong();

  /** Null after the last round. */
  private Round round;

  /** The delay of the first action, or the negative delay of the second one. */
  private int delay;

  private Race() {}

  public static void run(Supplier<Round> rounds) {
    new Race().runFirst(rounds);
  }

  private void runFirst(Supplier<Round> rounds) {
    SplittableRandom random = new SplittableRandom(1);
    CompletableFuture<Void> second = CompletableFuture.runAsync(this::runSecond, this::start);
    try {
      long start = System.nanoTime();
      while (System.nanoTime() - start < DURATION_NANOS) {
        round = rounds.get();
        meet();
        delay(delay);
        round.first();
        meet();
        int step = random.nextInt(MAX_STEP);
        delay += round.verify() ? step : -step;
      }
    } finally {
      round = null;
      meet();
    }
    second.join();
  }

  private void start(Runnable run) {
    Thread thread = new Thread(run, "race");
    thread.setDaemon(true);
    thread.start();
  }

  private void runSecond() {
    meet();
    while (round != null) {
      delay(-delay);
      try {
        round.second();
      } finally {
        meet();
      }
      meet();
    }
  }

  /** Waits until both threads have arrived. */
  private void meet() {
    long both = (arrivals.getAndIncrement() / 2 + 1) * 2;
    for (int spins = 0; arrivals.get() < both; spins++) {
      if (spins < SPINS_BEFORE_YIELD) {
        Thread.onSpinWait();
      } else {
        Spin.until("the other thread arrives", () -> arrivals.get() >= both);
      }
    }
  }

  /** Each step takes about a nanosecond. */
  private void delay(int steps) {
    for (int i = 0; i < steps; i++) {
      arrivals.get();
    }
  }
}
