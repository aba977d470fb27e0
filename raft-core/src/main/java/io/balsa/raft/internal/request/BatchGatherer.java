package io.balsa.raft.internal.request;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a leader holds its next batch back for the callers of the last one. Confined to
 * the event loop, which supplies all times.
 *
 * <p>Callers that wait for their results split into two groups: while one group is in an fsync, the
 * other waits for the next. So each write takes two fsyncs. If the next batch waits until as many
 * new commands have arrived as the last one had, the groups merge, and a write takes one.
 *
 * <p>That wait can save one fsync at most, so it ends after that time. It is a <i>miss</i> if it
 * ends that way, or if the commands came too slowly to be those of returning callers. Independent
 * callers, callers that think between writes, and slow links all cause misses. After each one, the
 * leader does not wait for a growing number of batches.
 */
@NullMarked
public final class BatchGatherer {
  /** The resolution of the event loop's timer. */
  private static final long TIMER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long MAX_WAIT_NANOS = 3 * TIMER_NANOS;

  /** With so many batches between two misses, these do not show in the p99. */
  private static final int MAX_PAUSE = 1023;

  /** The progress of the last batch. */
  private enum Stage {
    /** Nothing waits for it. */
    DONE,
    /** Neither on this disk nor committed, so the next batch waits anyway. */
    SYNCING,
    COMMITTING,
    /** Its callers are getting their results. */
    RETURNING
  }

  private Stage stage = Stage.DONE;
  private long lastIndex;
  private int commands;
  private long appendedAt;
  private long syncNanos;
  private long committedAt;
  private long deadline;
  private long awaited;
  private boolean isHolding;

  /** The number of batches that the next miss skips, and the number that are still skipped. */
  private int pause;

  private int skips;

  /** The leader has appended a batch that ends at an index, and has so many commands. */
  public void onAppended(long index, int count, long now) {
    end();
    if (skips > 0) {
      skips--;
    } else if (count > 0) {
      stage = Stage.SYNCING;
      lastIndex = index;
      commands = count;
      appendedAt = now;
    }
  }

  /** Returns whether {@link #update} has any effect. */
  public boolean needsUpdates() {
    return stage != Stage.DONE;
  }

  /**
   * Follows the last batch. Must see its commit before its callers get their results.
   *
   * @param arrivals the number of commands that have ever arrived at this node
   * @param unchecked how many of them a check still holds up. A batch would leave without these
   */
  public void update(
      long persistedIndex, long commitIndex, long arrivals, int unchecked, long now) {
    if (stage == Stage.SYNCING && Math.max(persistedIndex, commitIndex) >= lastIndex) {
      stage = Stage.COMMITTING;
      syncNanos = now - appendedAt;
      long rounded = Math.ceilDiv(syncNanos, TIMER_NANOS) * TIMER_NANOS;
      deadline = now + Math.min(rounded, MAX_WAIT_NANOS);
    }
    if (stage == Stage.COMMITTING && commitIndex >= lastIndex) {
      stage = Stage.RETURNING;
      committedAt = now;
      awaited = arrivals + commands;
    }
    if (stage == Stage.RETURNING && arrivals - unchecked >= awaited) {
      judge(now - committedAt <= syncNanos);
    } else if (mayHold() && now - deadline >= 0) {
      judge(false);
    }
  }

  private void judge(boolean isHit) {
    if (isHolding && isHit) {
      pause = pause * 3 / 4;
    } else if (isHolding) {
      skips = pause;
      pause = Math.min(2 * pause + 2, MAX_PAUSE);
    }
    end();
  }

  private boolean mayHold() {
    return stage == Stage.COMMITTING || stage == Stage.RETURNING;
  }

  /** A batch is ready. Returns true if its wait begins now, so that it needs a timer. */
  public boolean beginHolding() {
    boolean begins = mayHold() && !isHolding;
    isHolding |= begins;
    return begins;
  }

  public boolean isHolding() {
    return isHolding;
  }

  /** Returns the time at which the present wait ends. */
  public long deadline() {
    return deadline;
  }

  /** Returns the number of arrivals that ends the present wait. */
  public long awaited() {
    return isHolding && stage == Stage.RETURNING ? awaited : Long.MAX_VALUE;
  }

  /** Ends the present wait, if there is one, and forgets the last batch. */
  public void end() {
    stage = Stage.DONE;
    isHolding = false;
  }
}
