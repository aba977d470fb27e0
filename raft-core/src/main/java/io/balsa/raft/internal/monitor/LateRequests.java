package io.balsa.raft.internal.monitor;

/**
 * The requests without a result at one tick.
 *
 * @param commands the number of commands and operations that have timed out
 * @param reads the number of reads that have timed out
 * @param longestWait the age of the oldest command or read that still waits, in nanoseconds
 */
public record LateRequests(int commands, int reads, long longestWait) {
  public static final LateRequests NONE = new LateRequests(0, 0, 0);

  public int timedOut() {
    return commands + reads;
  }
}
