package io.balsa.raft.core;

/**
 * The pause before a leader transfers its leadership by priority.
 *
 * <ul>
 *   <li>A new leader waits, because the preferred voter may have lost its leadership for a reason.
 *       The pause begins again when a voter connects.
 *   <li>The pause doubles with each transfer, because each one delays the commands. A voter that
 *       cannot lead, for example with a disk that often hangs, is therefore asked less and less.
 *   <li>After a long time without a transfer, the first pause is short again.
 *   <li>After a restart of a host, many clusters have a preferred voter again. Each of them waits
 *       up to twice as long, at random, so that the leaderships do not return at once.
 * </ul>
 */
final class PriorityPause {
  /** The shortest pause, in election timeouts. */
  private static final int SHORTEST = 30;

  private final RaftOptions options;
  private final RandomSource random;
  private final int shortest;

  /** The length of the current pause, in ticks. */
  private long pause;

  /** The ticks since the latest transfer by priority, or since the latest {@link #start}. */
  private long ticks;

  PriorityPause(RaftOptions options, RandomSource random) {
    this.options = options;
    this.random = random;
    shortest = SHORTEST * options.electionTicks();
    pause = shortest;
  }

  void pass(long passed) {
    ticks += passed;
  }

  /** This node becomes the leader, or a voter connects to the leader. */
  void start() {
    if (ticks >= 2 * pause) {
      pause = shortest;
    }
    ticks = options.spreadsLeaders() ? -random.nextInt(shortest) : 0;
  }

  long ticksLeft() {
    return Math.max(0, pause - ticks);
  }

  /** This leader begins a transfer by priority. */
  void transferBegins() {
    pause *= 2;
    ticks = 0;
  }
}
