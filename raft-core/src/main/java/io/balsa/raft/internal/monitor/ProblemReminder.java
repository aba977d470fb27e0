package io.balsa.raft.internal.monitor;

import io.balsa.raft.NodeStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Logs each lasting problem of the status again, after growing pauses. Its cause may have changed,
 * and a full disk, a full heap or the limit of a host can lose a line. Confined to the event loop.
 */
public final class ProblemReminder {

  /** The beginning of each line. */
  public static final String PREFIX = "a problem lasts: ";

  private static final long CHECK_NANOS = Duration.ofSeconds(10).toNanos();

  /** The longest pause, in checks: an hour. */
  private static final int MAX_PAUSE = 360;

  private final EventRecorder events;

  /** The problems that were logged in the current pause, without their numbers. */
  private final Set<String> logged = new HashSet<>();

  private boolean hasProblem;
  private long checkedAt;
  private int pause;
  private int checksLeft;

  public ProblemReminder(EventRecorder events) {
    this.events = events;
  }

  /** Uses the clock instead of ticks, because a group can rest with a problem. */
  public void check(long nanoTime, NodeStatus.Health health) {
    boolean isIntended =
        health.state() == NodeStatus.State.WAITING || health.state() == NodeStatus.State.CLOSED;
    boolean lasts = hasProblem;
    hasProblem = !isIntended && !health.problem().isEmpty();
    if (!lasts || !hasProblem) {
      checkedAt = nanoTime;
      pause = 1;
      checksLeft = 0;
    } else if (Math.abs(nanoTime - checkedAt) >= CHECK_NANOS) {
      checkedAt = nanoTime;
      remind(health.problem());
    }
  }

  private void remind(String problem) {
    if (--checksLeft <= 0) {
      pause = Math.min(2 * pause, MAX_PAUSE);
      checksLeft = pause;
      logged.clear();
    }
    String pattern = problem.replaceAll("\\d", "");
    if (!logged.contains(pattern) && events.warnWithoutEvent(PREFIX + problem)) {
      logged.add(pattern);
    }
  }
}
