package io.balsa.raft.internal.monitor;

import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.StorageUsage;
import io.balsa.raft.status.NodeEvent.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Finds a disk that is slow, does not respond, or is almost full, although no operation has failed.
 *
 * <ul>
 *   <li>The log thread reports the begin and the end of each write. The event loop calls {@link
 *       #tick}.
 *   <li>A write is slow if it takes longer than half an election timeout, or if {@link #SERIES}
 *       syncs in a row take longer than a quarter. The disk counts as slow for {@link #MEMORY}
 *       election timeouts after the latest slow write.
 *   <li>The duration of a write is counted in ticks, so that a pause of the process does not look
 *       like a slow disk.
 * </ul>
 */
public final class DiskMonitor {
  private static final int MEMORY = 10;
  private static final int SERIES = 10;

  /** Replaces {@link #MEMORY} until a fast fsync ends the series, because writes can be rare. */
  private static final int MEMORY_OF_SERIES = 60;

  private static final String HANGING_READ =
      "the disk has not responded to a read for two election timeouts, so this node or its followers"
          + " cannot catch up. Check the disk, or transfer leadership";

  /** The time between two questions for warnings of the storage, in election timeouts. */
  private static final int INSPECTION = 5;

  private final EventRecorder events;
  private final Runnable inspection;
  private final LongSupplier nanoTime;
  private final long timeoutNanos;
  private final long tickNanos;
  private final long slowNanos;
  private final String slow;
  private String problem = "";
  private long slowAt;
  private long inspectedAt;

  /** The start of the write that the previous tick saw, and its duration until then. */
  private long observed;

  private volatile long observedNanos;

  /** The same for reads, which have numbers. */
  private long observedRead;

  private long readNanos;
  private long reads;

  /** The number of the read in progress, or 0. */
  private volatile long read;

  /** The number of slow fsyncs in a row, up to {@link #SERIES}. */
  private volatile int slowSyncs;

  /** Whether the latest fsync has continued a series of slow ones, and no tick has seen that. */
  private volatile boolean hasSlowSeries;

  private volatile String readFailure = "";
  private volatile long readFailedAt;
  private volatile boolean isWriting;
  private volatile long startedAt;
  private volatile String warning = "";
  private volatile StorageUsage usage = StorageUsage.UNKNOWN;

  /**
   * Creates the monitor.
   *
   * @param events logs and keeps the events of the node
   * @param electionTimeout the shortest election timeout
   * @param tickNanos the duration of a tick
   * @param nanoTime returns the value of the monotonic clock
   * @param inspection makes the log thread call {@link #inspect}
   */
  public DiskMonitor(
      EventRecorder events,
      Duration electionTimeout,
      long tickNanos,
      LongSupplier nanoTime,
      Runnable inspection) {
    this.events = events;
    this.inspection = inspection;
    this.nanoTime = nanoTime;
    this.tickNanos = tickNanos;
    timeoutNanos = electionTimeout.toNanos();
    slowNanos = timeoutNanos / 2;
    slow =
        ("the disk is slow: writes of the log take more than %d ms, or hang. Check the disk for errors and"
                + " for load of other programs, or replace it")
            .formatted(slowNanos / 2 / 1_000_000);
    inspectedAt = nanoTime.getAsLong() - INSPECTION * timeoutNanos;
  }

  // ---- called by the log thread

  public void beginWrite() {
    startedAt = nanoTime.getAsLong();
    isWriting = true;
  }

  /** Records the duration of a write with its fsync. */
  public void synced(long nanos) {
    boolean isPause = observedNanos < slowNanos / 4; // the event loop had few ticks meanwhile
    slowSyncs = nanos > slowNanos / 2 && !isPause ? Math.min(slowSyncs + 1, SERIES) : 0;
    if (slowSyncs == SERIES) {
      hasSlowSeries = true;
    }
  }

  public void endWrite() {
    isWriting = false;
  }

  /**
   * Asks the storage for its warning and the used space.
   *
   * @throws IOException if the storage has failed
   */
  public void inspect(LogStore store) throws IOException {
    usage = store.usage(); // first, because the warning of a failed store would outlast it
    warning = store.warning();
  }

  // ---- called by the read thread

  public void beginRead() {
    read = ++reads;
  }

  public void endRead() {
    read = 0;
  }

  /**
   * Sets why the latest read of a snapshot has failed, or an empty string. The log thread also
   * calls this, after an inspection.
   */
  public void setReadFailure(String failure) {
    readFailedAt = nanoTime.getAsLong();
    readFailure = failure;
  }

  // ---- called by the event loop

  /**
   * Updates the problem, and records when it begins and ends.
   *
   * @param ticks the number of ticks since the last call, without a pause of the process
   * @param hasFailed whether the storage accepts no more writes; an inspection reports the cause
   */
  public void tick(long ticks, boolean hasFailed) {
    long now = nanoTime.getAsLong();
    boolean isSlow = takesLong(ticks) || hasSlowSeries;
    if (isSlow) {
      hasSlowSeries = false;
      slowAt = now;
    }
    boolean isIdle = !isWriting;
    boolean isDue = now - inspectedAt >= INSPECTION * timeoutNanos;
    if (isIdle ? isDue || hasFailed : isDue && !hangs()) {
      inspectedAt = now;
      if (isIdle) {
        beginWrite(); // in a host, the log thread may hang in the write of another group
      }
      inspection.run();
    }
    long memory = (slowSyncs == SERIES ? MEMORY_OF_SERIES : MEMORY) * timeoutNanos;
    boolean wasSlow = problem.startsWith(slow) && now - slowAt < memory;
    String reading = readProblem(ticks, now);
    String next =
        HealthMonitor.both(isSlow || wasSlow ? slow : "", HealthMonitor.both(reading, warning));
    if (next.equals(problem)) {
      return;
    }
    problem = next;
    if (next.isEmpty()) {
      events.info(Kind.STORAGE, "the disk works normally again");
    } else {
      events.warn(Kind.STORAGE, next);
    }
  }

  private String readProblem(long ticks, long now) {
    long present = read;
    readNanos = present != 0 && present == observedRead ? readNanos + ticks * tickNanos : 0;
    observedRead = present;
    if (readNanos > 2 * timeoutNanos) {
      return HANGING_READ;
    }
    String failure = readFailure;
    return now - readFailedAt < MEMORY * timeoutNanos ? failure : "";
  }

  private boolean takesLong(long ticks) {
    long write = startedAt;
    boolean isSame = isWriting && write == observed;
    observedNanos = isSame ? observedNanos + ticks * tickNanos : 0;
    observed = write;
    return observedNanos > slowNanos;
  }

  /** Returns whether the present write has taken an election timeout. */
  public boolean hangs() {
    return observedNanos >= timeoutNanos;
  }

  /** Returns whether a hanging write has ended since the last tick; thread-safe. */
  public boolean hasRecovered() {
    return hangs() && !isWriting;
  }

  /** Returns the used space at the latest inspection; thread-safe. */
  public StorageUsage usage() {
    return usage;
  }

  /** Returns the problem and the next step in a sentence, or an empty string. */
  public String problem() {
    return problem;
  }
}
