package io.balsa.raft.internal.request;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Fails the futures of the requests that were submitted on this node at their deadlines. Confined
 * to the event loop, except {@link Slot#clear}, and {@link #close} after the last poll.
 */
public final class RequestTimeouts {
  /*
   * Overview
   *
   * A request may be waiting for a leader, on its way to another node, in the log, or queued behind
   * a blocked state machine. Its caller must get an outcome on time in each case, so the event loop
   * registers every future here when it first sees the request, and scans them at its ticks. Only
   * the future fails; the request itself may go on. CompletableFuture.orTimeout would not do,
   * because it ignores the Environment's clock, which the simulator replaces, and its exception
   * does not say whether the request may have been executed.
   *
   * Slots. A completed future holds its result, and the results of a single tick can fill the heap.
   * The thread that completes a future with a result must therefore drop our reference at once, but
   * may not touch "slots". So each future sits in a Slot, which that thread overwrites with the
   * constant DONE. This write is a deliberate data race. It follows the completion, so the event
   * loop reads either DONE or the original future, which is thread-safe and done as well. A stale
   * read only keeps the result a little longer, so the field needs no synchronization.
   *
   * Not covered is the future of RaftNode.propose() or Session.propose(), unlike that of
   * proposeAtMostOnce(). Its command belongs to a session, which may hold it back or send it
   * several times. The event loop sees only these attempts, each with an internal future of its
   * own, and CommandWindow enforces the caller's deadline. Once the session has passed the outcome
   * to the callback executor, no timeout watches the caller's future any more.
   */

  private static final int FEW = 1024;

  /** The largest number of ticks between two checks, a fifth of an election timeout. */
  private static final int MOST_TICKS = 10;

  /** Forgets its future with the result, because the results of one tick can fill the heap. */
  static final class Slot {
    private static final RequestFuture<?> DONE = new RequestFuture<>(Runnable::run, 0, false);

    static {
      DONE.complete(null);
    }

    private RequestFuture<?> future;

    /** Thread-safe: the event loop sees one of two complete futures. */
    void clear() {
      future = DONE;
    }
  }

  private final Deque<Slot> slots = new ArrayDeque<>();
  private int mostBeforeCleanup = FEW;
  private int ticksSinceCheck;

  /** Adds a future, unless it is known. Removes complete ones. */
  public void add(RequestFuture<?> future) {
    if (future.slot != null) {
      return;
    }
    while (!slots.isEmpty() && slots.getLast().future.isDone()) {
      slots.removeLast(); // at the next tick, the cache of the processor would no longer have it
    }
    if (slots.size() >= mostBeforeCleanup) {
      slots.removeIf(slot -> slot.future.isDone());
      mostBeforeCleanup = Math.max(FEW, 2 * slots.size());
    }
    future.slot = new Slot();
    future.slot.future = future;
    slots.add(future.slot);
  }

  /** Returns whether each request has a result, or is a query that waits for a later state. */
  public boolean needNoTicks() {
    for (Slot slot : slots) {
      RequestFuture<?> future = slot.future;
      if (!future.isDone() && !future.waitsForState()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the time until the first deadline of a request without a result. */
  public long nanosToDeadline(long nanoTime) {
    long nanos = Long.MAX_VALUE;
    for (Slot slot : slots) {
      RequestFuture<?> future = slot.future;
      if (!future.isDone()) {
        nanos = Math.min(nanos, future.deadline() - nanoTime);
      }
    }
    return Math.max(0, nanos);
  }

  /** Ends the requests, because the node is closed. */
  public void close(String reason) {
    for (Slot slot : slots) {
      RequestFuture<?> future = slot.future;
      if (!future.isDone()) {
        future.abandon(reason);
      }
    }
  }

  /**
   * Returns whether this tick must look for expired requests. Thousands of waiting queries are not
   * checked at each tick, because this would take longer than all other work.
   */
  public boolean mustCheck() {
    ticksSinceCheck++;
    if (slots.size() > ticksSinceCheck * FEW && ticksSinceCheck < MOST_TICKS) {
      return false;
    }
    ticksSinceCheck = 0;
    return true;
  }

  /** Ends the requests that have reached their deadline, and returns how many were late. */
  public int expire(long nanoTime) {
    int late = 0;
    for (Slot slot : slots) {
      RequestFuture<?> future = slot.future;
      if (future.hasMissedDeadline(nanoTime)) {
        future.timeOut();
        late += future.waitsForState() ? 0 : 1;
      }
    }
    slots.removeIf(slot -> slot.future.isDone() || slot.future.isExpired(nanoTime));
    return late;
  }
}
