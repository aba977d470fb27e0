package io.balsa.raft.examples.lecture.simulation;

/** Random numbers that are the same on the JVM and in JavaScript (the generator mulberry32). */
public final class SeededRandom {
  private int state;

  /** Creates a generator. The same seed gives the same numbers. */
  public SeededRandom(int seed) {
    state = seed;
  }

  /** Returns a number from 0 to {@code bound - 1}. */
  public int nextInt(int bound) {
    state += 0x6D2B79F5;
    int t = (state ^ (state >>> 15)) * (state | 1);
    t = (t + (t ^ (t >>> 7)) * (t | 61)) ^ t;
    return ((t ^ (t >>> 14)) >>> 1) % bound;
  }
}
