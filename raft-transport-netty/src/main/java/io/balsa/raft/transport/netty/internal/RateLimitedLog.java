package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * Logs problems with connections. Thread-safe.
 *
 * <ul>
 *   <li>A problem that comes again and again is logged after 10 seconds, and then after twice as
 *       long each time, up to an hour. For example, a node that waits for its membership connects
 *       once per second.
 *   <li>In each period, this log writes a few lines and only counts the others, so that an attacker
 *       cannot fill the disk. Each kind of line has room for a few causes, so that a flood hides no
 *       other problem.
 * </ul>
 */
public final class RateLimitedLog {
  private static final int MAX_LINES = 10;
  private static final int MAX_CAUSES = 4;
  private static final int MAX_TEXTS = 100;
  private static final long PERIOD = Duration.ofSeconds(10).toNanos();
  private static final long LONGEST_PAUSE = Duration.ofHours(1).toNanos();

  /**
   * The time and the pause after which a text is logged again, its last occurrence, and the usual
   * time between two.
   */
  private record Repetition(long due, long pause, long seenAt, long gap) {}

  private final BackgroundLogger log;
  private final LongSupplier nanoTime;
  private final String prefix;
  private final Map<String, Repetition> repetitions = new LinkedHashMap<>();

  /** The causes in this period for each format: the words of a line that contain no digit. */
  private final Map<String, Set<String>> causes = new HashMap<>();

  private long periodStart;
  private int lines;
  private long suppressed;

  /**
   * Creates a log without lines.
   *
   * @param subject the transport or node, for the beginning of each line
   */
  public RateLimitedLog(BackgroundLogger log, LongSupplier nanoTime, String subject) {
    this.log = log;
    this.nanoTime = nanoTime;
    this.prefix = subject + ": ";
    periodStart = nanoTime.getAsLong();
    isDue("", periodStart, true); // loads a class while the process has file descriptors
  }

  public void warn(String format, Object... arguments) {
    log(Level.WARN, format, arguments);
  }

  void info(String format, Object... arguments) {
    log(Level.INFO, format, arguments);
  }

  private synchronized void log(Level level, String format, Object[] arguments) {
    String text = MessageFormatter.arrayFormat(format, arguments).getMessage();
    long now = nanoTime.getAsLong();
    if (now - periodStart > PERIOD) {
      if (suppressed > 0) {
        log.warn(prefix + "suppressed {} more lines about connections", suppressed);
      }
      periodStart = now;
      lines = 0;
      suppressed = 0;
      causes.clear();
    }
    causes.putIfAbsent(format, new HashSet<>());
    Set<String> logged = causes.get(format);
    String cause = text.replaceAll("(?<!\\S)[^\\s\\d]*+\\d\\S*", "");
    boolean hasRoom = lines < MAX_LINES || logged.size() < MAX_CAUSES && !logged.contains(cause);
    if (!isDue(withoutPorts(text), now, hasRoom)) {
      return;
    }
    if (hasRoom) {
      lines++;
      logged.add(cause);
      log.log(level, prefix + text);
    } else {
      suppressed++;
    }
  }

  /** A text without room stays due. */
  private boolean isDue(String text, long now, boolean hasRoom) {
    Repetition last = repetitions.remove(text);
    long gap = last == null ? 0 : now - last.seenAt;
    boolean isNew = last == null || gap > PERIOD + 3 * last.gap; // the problem had ended
    boolean isDue = isNew || now - last.due >= 0;
    long pause = isNew ? PERIOD : Math.min(2 * last.pause, LONGEST_PAUSE);
    long usualGap = last == null ? 0 : Math.max(gap, last.gap - last.gap / 8); // outlasts a burst
    long due = !isDue ? last.due : hasRoom ? now + pause : now;
    repetitions.put(text, new Repetition(due, isDue ? pause : last.pause, now, usualGap));
    if (repetitions.size() > MAX_TEXTS) {
      repetitions.remove(repetitions.keySet().iterator().next());
    }
    return isDue;
  }

  /** Removes the ports from a text, because each connection has another one. */
  private static String withoutPorts(String text) {
    return text.replaceAll(":\\d+", "");
  }
}
