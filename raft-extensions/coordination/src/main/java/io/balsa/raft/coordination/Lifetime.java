package io.balsa.raft.coordination;

import io.balsa.raft.InvalidInputException;
import java.time.Duration;

/** How long an entry of a {@link ClusterMap} exists, unless it is removed or replaced before. */
public final class Lifetime {
  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration LONGEST = Duration.ofDays(365);

  static final Lifetime UNLIMITED = new Lifetime(0);
  private static final Lifetime OF_PROCESS = new Lifetime(-1);

  private final long millis;

  Lifetime(long millis) {
    if (millis < -1 || millis > LONGEST.toMillis()) {
      throw new IllegalArgumentException("invalid lifetime: " + millis);
    }
    this.millis = millis;
  }

  /**
   * Returns a lifetime that begins when the entry is written. The time is measured as {@linkplain
   * io.balsa.raft.CommandContext#logTime log time}, which stops while there is no leader.
   *
   * @param time 1 millisecond to 365 days
   * @return the lifetime
   * @throws IllegalArgumentException if the time is out of range
   */
  public static Lifetime of(Duration time) {
    return new Lifetime(check("lifetime of a map entry", time).toMillis());
  }

  static Duration check(String name, Duration time) {
    if (time.compareTo(SHORTEST) < 0 || time.compareTo(LONGEST) > 0) {
      throw new InvalidInputException("the %s must be 1 ms to 365 days: %s".formatted(name, time));
    }
    return time;
  }

  /**
   * Returns the lifetime of an ephemeral entry, which the cluster removes when the {@link
   * Coordination} that wrote it is closed. If the process fails, the entry is removed after the
   * session timeout. So other processes can see which processes run.
   *
   * <p>If the process loses its session and continues, it writes the entry again, unless the key
   * has an entry of another process. Then it logs an error and gives up the entry, so each process
   * needs its own key. Another process can remove or replace the entry at any time. The writer does
   * not notice that, and writes a removed entry again only after the loss of its session. To remove
   * the entry forever, remove it through the same {@code Coordination}.
   *
   * <p>An entry with {@link MapUpdate#ifHeld} is never written again. Neither is one whose thread
   * had acquired a lock, or was running its task, if that lock was then lost. So register a process
   * outside of any lock.
   *
   * @return the lifetime
   */
  public static Lifetime ofProcess() {
    return OF_PROCESS;
  }

  /** Returns the time in milliseconds, 0 without an end, or -1 for that of the process. */
  long millis() {
    return millis;
  }

  boolean isOfProcess() {
    return this.millis == OF_PROCESS.millis;
  }
}
