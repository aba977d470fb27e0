package io.balsa.raft.internal.monitor;

import io.balsa.raft.NodeEvent.Kind;
import java.util.function.LongSupplier;

/** Logs the pauses of the event loop, and finds those that keep recurring. */
public final class PauseMonitor {
  /** The number of long pauses in a row that is a problem. */
  private static final int MANY_PAUSES = 3;

  /** The time without a long pause that ends the row, in default timeouts of callers. */
  private static final int PAUSE_MEMORY = 3;

  private static final String PAUSES =
      "this node is paused again and again for seconds, so requests are late and sessions may"
          + " expire. Check the garbage collection, the load and the clock of the machine";

  private final EventRecorder events;
  private final Thresholds thresholds;
  private final LongSupplier nanoTime;

  /** The number of long pauses in a row, and the end of the latest one. */
  private volatile int longPauses;

  private volatile long resumedAt;

  /** The end of the latest noticeable pause. Confined to the event loop. */
  private long runsSince;

  PauseMonitor(EventRecorder events, Thresholds thresholds, LongSupplier nanoTime) {
    this.events = events;
    this.thresholds = thresholds;
    this.nanoTime = nanoTime;
  }

  /** The event loop ran again after this time. Without a pause, it runs at each tick. */
  public void resumed(long nanos) {
    if (nanos > thresholds.slow()) {
      events.info(
          Kind.PAUSE,
          ("this node was paused for %d ms. Check the garbage collection of the process, and the"
                  + " load of the machine")
              .formatted(nanos / 1_000_000));
    }
    if (nanos <= thresholds.noticeable()) {
      return;
    }
    boolean hasHardlyRun = Math.abs(now() - nanos - runsSince) < nanos / 10;
    runsSince = now();
    if (nanos > thresholds.late() / 5 || hasHardlyRun) {
      longPauses =
          now() - nanos - resumedAt < PAUSE_MEMORY * thresholds.late() ? longPauses + 1 : 1;
      resumedAt = now();
    }
  }

  /** Returns that the node is paused too often, or an empty string. Thread-safe. */
  String problem() {
    boolean recurs =
        longPauses >= MANY_PAUSES && now() - resumedAt < PAUSE_MEMORY * thresholds.late();
    return recurs ? PAUSES : "";
  }

  private long now() {
    return nanoTime.getAsLong();
  }
}
