package io.balsa.raft.internal.apply;

import io.balsa.raft.Timers;
import io.balsa.raft.internal.support.LogFormat;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The timers of the state machine, ordered by time and then by name. Used by the apply thread only,
 * except for {@link #nextDue}.
 */
final class TimerQueue implements Timers {
  static final long NEVER = Long.MAX_VALUE;
  private static final Duration LAST = Duration.ofMillis(NEVER);

  /** Longer names are {@linkplain #shortened shortened}. A part of the format of the log. */
  private static final int MAX_NAME = 1000;

  /** Commands and keep-alives run between the timer entries. A part of the format of the log. */
  private static final int MAX_AT_ONCE = 500;

  /** A scheduled command; the time is in milliseconds of log time. */
  record Timer(String name, long time, byte[] command) {}

  private final boolean isSupported;
  private final Supplier<Duration> logTime;
  private final Map<String, Timer> byName = new HashMap<>();
  private final TreeSet<Timer> inOrder =
      new TreeSet<>(Comparator.comparingLong(Timer::time).thenComparing(Timer::name));
  private volatile long nextDue = NEVER;
  private int format = LogFormat.FIRST;

  TimerQueue(boolean isSupported, Supplier<Duration> logTime) {
    this.logTime = logTime;
    this.isSupported = isSupported;
  }

  /** Returns the time of the first timer, or {@link #NEVER}; thread-safe. */
  long nextDue() {
    return nextDue;
  }

  @Override
  public void schedule(String name, Duration time, byte[] command) {
    Objects.requireNonNull(command, "command");
    if (name.length() > MAX_NAME && format < LogFormat.SECOND) { // a command may have caught this
      throw new IllegalArgumentException(
          "the name of a timer must have at most %d characters until log format 2 is active: %d"
              .formatted(MAX_NAME, name.length()));
    }
    if (!isSupported) {
      throw new UnsupportedOperationException(
          "a state machine that keeps its state on disk cannot use timers. Store each deadline in"
              + " the state, and compare it with the time of the next command");
    }
    // Timers that repeat with a past time would otherwise stay in front of all others.
    Duration due = time.compareTo(logTime.get()) < 0 ? logTime.get() : time;
    long millis = due.compareTo(LAST) > 0 ? NEVER : roundedUp(due);
    Timer timer = new Timer(shortened(name), millis, command.clone());
    if (!exists(timer)) {
      add(timer);
    }
  }

  void useFormat(int active) {
    format = active;
  }

  /** Replaces the end of a long name by a hash. The result is longer than each unchanged name. */
  private static String shortened(String name) {
    if (name.length() <= MAX_NAME) {
      return name;
    }
    ByteBuffer chars = ByteBuffer.allocate(name.length() * Character.BYTES);
    chars.asCharBuffer().put(name); // a charset would merge the halves of surrogate pairs
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(chars.array());
      return name.substring(0, MAX_NAME) + HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("each JDK has SHA-256", e);
    }
  }

  /**
   * Returns whether an equal timer is scheduled, where all past times count as the present. That
   * timer keeps its place, because a restored state machine may repeat a call on one replica only.
   */
  private boolean exists(Timer timer) {
    Timer before = byName.get(timer.name);
    return before != null
        && Math.max(before.time, logTime.get().toMillis()) == timer.time
        && Arrays.equals(before.command, timer.command);
  }

  private static long roundedUp(Duration time) {
    return time.plusMillis(1).minusNanos(1).toMillis();
  }

  private void add(Timer timer) {
    remove(timer.name);
    byName.put(timer.name, timer);
    inOrder.add(timer);
    updateNextDue();
  }

  @Override
  public void cancel(String name) {
    remove(shortened(name));
    updateNextDue();
  }

  private void remove(String name) {
    Timer timer = byName.remove(name);
    if (timer != null) {
      inOrder.remove(timer);
    }
  }

  private void updateNextDue() {
    nextDue = inOrder.isEmpty() ? NEVER : inOrder.first().time;
  }

  /** Returns the timers that are due, in order. Each must then be {@linkplain #take taken}. */
  List<Timer> due(long time) {
    List<Timer> due = new ArrayList<>();
    for (Timer timer : inOrder) {
      if (timer.time > time || due.size() == MAX_AT_ONCE) {
        break;
      }
      due.add(timer);
    }
    return due;
  }

  /**
   * Removes a due timer. Returns false if an earlier timer has cancelled or replaced this timer.
   */
  boolean take(Timer timer) {
    boolean isScheduled = byName.get(timer.name) == timer;
    if (isScheduled) {
      remove(timer.name);
      updateNextDue();
    }
    return isScheduled;
  }

  /** Returns the timers for a snapshot. */
  List<Timer> capture() {
    return List.copyOf(inOrder);
  }

  void restore(List<Timer> timers) {
    byName.clear();
    inOrder.clear();
    timers.forEach(this::add);
    updateNextDue();
  }
}
