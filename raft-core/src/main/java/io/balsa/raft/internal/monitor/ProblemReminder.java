package io.balsa.raft.internal.monitor;

import io.balsa.raft.NodeStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.event.Level;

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

  /** The problems that were logged in the current pause, as patterns. */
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
      logged.clear();
    } else if (Math.abs(nanoTime - checkedAt) >= CHECK_NANOS) {
      checkedAt = nanoTime;
      remind(health.problem());
    }
  }

  /** Returns the words without a digit. The others, such as indexes and ids, are no new cause. */
  public static String pattern(String text) {
    return Stream.of(text.split(" "))
        .filter(word -> word.chars().noneMatch(Character::isDigit))
        .collect(Collectors.joining(" "));
  }

  private void remind(String problem) {
    if (--checksLeft <= 0) {
      pause = Math.min(2 * pause, MAX_PAUSE);
      checksLeft = pause;
      logged.clear();
    }
    String pattern = pattern(problem);
    if (!logged.contains(pattern) && events.logWithoutEvent(Level.WARN, PREFIX + problem)) {
      logged.add(pattern);
    }
  }
}
