package io.balsa.raft.storage;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** An environment with small segments and without background threads. */
public record QuietEnvironment(long segmentBytes, long seed) implements Environment {
  static final Instant TIME = Instant.parse("2026-01-02T03:04:05Z");

  public QuietEnvironment(long segmentBytes) {
    this(segmentBytes, 1);
  }

  @Override
  public Runner runner(String name, long periodNanos) {
    return new Runner() {
      private Runnable poll;

      @Override
      public void start(Runnable poll) {
        this.poll = poll;
      }

      @Override
      public void wake() {
        if (poll != null) {
          poll.run();
        }
      }

      @Override
      public void stop() {}
    };
  }

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public Instant wallClock() {
    return TIME;
  }

  @Override
  public RandomGenerator random() {
    return new SplittableRandom(seed);
  }

  @Override
  public Limits limits() {
    return new Limits(
        1 << 20, 1 << 20, 1 << 20, 1 << 16, 64, 1 << 20, 1 << 20, 1 << 20, segmentBytes);
  }
}
