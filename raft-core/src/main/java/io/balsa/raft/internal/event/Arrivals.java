package io.balsa.raft.internal.event;

import io.balsa.raft.internal.environment.Runner;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the commands that arrive at a node, and wakes its event loop when the last one arrives for
 * which a batch waits. Thread-safe.
 */
@NullMarked
public final class Arrivals {
  private final Runner loop;
  private final AtomicLong count = new AtomicLong();
  private volatile long awaited;

  public Arrivals(Runner loop) {
    this.loop = loop;
  }

  public void add() {
    if (count.incrementAndGet() == awaited) {
      loop.wake();
    }
  }

  public long count() {
    return count.get();
  }

  /** Wakes the event loop when the count has reached a value. */
  public void wakeAt(long value) {
    if (awaited != value) {
      awaited = value;
      if (count.get() >= value) { // add() may just have missed the new value
        loop.wake();
      }
    }
  }

  /** Wakes the event loop if too few commands arrive. Called by the event loop. */
  public void wakeAfter(long nanos) {
    loop.wakeAfter(nanos);
  }
}
