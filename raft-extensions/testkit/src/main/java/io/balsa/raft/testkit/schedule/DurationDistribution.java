package io.balsa.raft.testkit.schedule;

import java.util.SplittableRandom;

/** Durations close to a typical value, with a long tail. */
public final class DurationDistribution {
  private DurationDistribution() {}

  /** Returns 0.5 to 1.5 times the typical value; in a share of cases up to 1000 times that. */
  public static long draw(SplittableRandom random, long typical, double tailShare) {
    long nanos = typical / 2 + random.nextLong(typical + 1);
    if (tailShare > 0 && random.nextDouble() < tailShare) {
      nanos *= (long) Math.pow(1000, random.nextDouble());
    }
    return Math.min(nanos, RunParameters.LONGEST);
  }
}
