package io.balsa.raft.internal.request;

import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.internal.environment.Environment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Calculates the maximum age of this node's state.
 *
 * <ul>
 *   <li>A point has a time and an index: all commands that were complete at the time are at or
 *       below the index. Therefore, a state that has applied the index is not older than the time.
 *   <li>The time is that of the request to the leader, not of the response.
 *   <li>A point with a later time and a lower index replaces another one. Therefore, the points are
 *       ordered by both.
 * </ul>
 *
 * <p>Thread-safe: the event loop adds points, and the apply thread reads them.
 */
public final class StalenessTracker {
  private static final int MAX_POINTS = 16;

  private record Point(long index, long requestedAt) {}

  private final Environment environment;
  private final Deque<Point> points = new ArrayDeque<>();
  private volatile long commitIndex;

  public StalenessTracker(Environment environment) {
    this.environment = environment;
  }

  public synchronized void confirmed(long index, long requestedAt) {
    Point last = points.peekLast();
    if (last != null && last.requestedAt - requestedAt >= 0) {
      return;
    }
    while (!points.isEmpty() && points.peekLast().index >= index) {
      points.removeLast();
    }
    if (points.size() == MAX_POINTS) {
      points.removeLast();
    }
    points.addLast(new Point(index, requestedAt));
  }

  /** Called by the event loop, like {@link #minIndex}. */
  public void advanceCommitIndex(long index) {
    if (index > commitIndex) {
      commitIndex = index;
    }
  }

  /** Returns the highest index that this node knows to be committed. */
  public long commitIndex() {
    return commitIndex;
  }

  /** Returns the index that a read with this limit must wait for. */
  public long minIndex(Staleness bound) {
    return commitIndex - Math.min(bound.maxEntries(), commitIndex);
  }

  /** Adds the maximum age to a result. */
  synchronized <T> StaleRead<T> describe(T value, long appliedIndex) {
    long entries = Math.max(0, commitIndex - appliedIndex);
    return new StaleRead<>(value, appliedIndex, age(appliedIndex), entries);
  }

  /**
   * Returns the maximum age of a state that has applied an index, or null if it is not known. The
   * index never decreases.
   */
  synchronized Duration age(long appliedIndex) {
    Point newest = null;
    while (!points.isEmpty() && points.peekFirst().index <= appliedIndex) {
      newest = points.removeFirst();
    }
    if (newest != null) {
      points.addFirst(newest);
    }
    return newest == null ? null : Duration.ofNanos(environment.nanoTime() - newest.requestedAt);
  }
}
