package io.balsa.raft.internal.environment;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** The environment of this machine. */
enum SystemEnvironment implements Environment {
  INSTANCE;

  /**
   * How often a thread for application code looks for more work before it sleeps. Results often
   * follow each other within microseconds, and to sleep and wake takes longer.
   */
  private static final int SPINS = 200;

  private final RandomGenerator random = new SecureRandom();
  private final Limits limits = Limits.forHeap(Runtime.getRuntime().maxMemory());

  @Override
  public Runner runner(String name, long periodNanos) {
    return new PollThread(name, periodNanos, 0);
  }

  @Override
  public Runner applicationRunner(String name, long periodNanos) {
    return new PollThread(name, periodNanos, SPINS);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Limits limits() {
    return limits;
  }
}
