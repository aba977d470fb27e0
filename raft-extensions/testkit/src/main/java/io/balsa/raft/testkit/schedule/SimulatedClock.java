package io.balsa.raft.testkit.schedule;

/** The monotonic clock of one node. It may drift, jump forward, and jitter. */
public final class SimulatedClock {
  private final Timeline timeline;
  private final double rate;
  private long jumped;
  private long lag;
  private long jitterPeriod;
  private long jittersUntil;

  public SimulatedClock(Timeline timeline, double rate, long start) {
    this.timeline = timeline;
    this.rate = rate;
    jumped = start;
  }

  public long nanoTime() {
    boolean lags = timeline.now() < jittersUntil && timeline.now() / jitterPeriod % 2 == 0;
    return exactNanos() - (lags ? lag : 0);
  }

  /** Returns the time without jitter. */
  public long exactNanos() {
    return jumped + (long) (timeline.now() * rate);
  }

  public void jump(long nanos) {
    jumped += nanos;
  }

  /** Lets the clock lag in each second period, like a thread that changes between processors. */
  public void jitter(long lagNanos, long period, long until) {
    lag = lagNanos;
    jitterPeriod = period;
    jittersUntil = until;
  }

  /** Returns the largest error of a reading so far. */
  public long largestLag() {
    return lag;
  }

  /** Returns the virtual time that passes while this clock counts so many nanoseconds. */
  public long toTime(long nanos) {
    return (long) (nanos / rate);
  }
}
