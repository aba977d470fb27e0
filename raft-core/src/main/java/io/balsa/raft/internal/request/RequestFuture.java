package io.balsa.raft.internal.request;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.support.ApplicationFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;

/**
 * The future of a request with a deadline. At the deadline it fails, so that the caller need not
 * wait longer. The request itself may continue, and releases its memory when it ends.
 */
public class RequestFuture<T> extends ApplicationFuture<T> {

  private final long deadline;
  private final boolean mayBeExecuted;
  private volatile boolean waitsForState;

  /**
   * Whether the request has failed at its deadline for a known reason. A second failure could
   * overtake the first one on another thread. Confined to the event loop.
   */
  private boolean hasReason;

  /** Whether a majority has yet to confirm the leader for this read; for the event loop. */
  public boolean awaitsMajority;

  /** The place of this future in {@link RequestTimeouts}, or null. */
  RequestTimeouts.Slot slot;

  /**
   * Creates a future.
   *
   * @param callbacks runs the tasks that complete it
   * @param deadline the value of the monotonic clock at which the caller stops waiting
   * @param mayBeExecuted whether the request may still be executed after its deadline
   */
  RequestFuture(Executor callbacks, long deadline, boolean mayBeExecuted) {
    super(callbacks);
    this.deadline = deadline;
    this.mayBeExecuted = mayBeExecuted;
  }

  @Override
  public boolean complete(T value) {
    boolean isFirst = super.complete(value);
    if (slot != null) {
      slot.clear();
    }
    return isFirst;
  }

  public long deadline() {
    return deadline;
  }

  public boolean isExpired(long nanoTime) {
    return deadline - nanoTime <= 0;
  }

  /**
   * Called when the query of the request has run and waits for a later state. If the request
   * expires then, the node has no problem.
   */
  void waitForState() {
    waitsForState = true;
  }

  public boolean waitsForState() {
    return waitsForState;
  }

  /** Ends a request that was surely not executed, if its deadline has passed. */
  boolean expire(long nanoTime, Obstacle reason, Consumer<RaftException> request) {
    if (isExpired(nanoTime)) {
      hasReason = true;
      request.accept(reason.exception());
    }
    return isExpired(nanoTime);
  }

  /** Also true if {@link #expire} has already completed this future. */
  boolean hasMissedDeadline(long nanoTime) {
    return isExpired(nanoTime) && (hasReason || !isDone());
  }

  /** The deadline of the request has passed, wherever the request is. */
  void timeOut() {
    if (!hasReason) {
      fail(expiry());
    }
  }

  private RaftException expiry() {
    if (mayBeExecuted) { // only the cause, because the refusals of other requests quote it
      return new OutcomeUnknownException("the request had no result within its timeout");
    }
    if (hasResult()) {
      return new NotExecutedException(
          Reason.TIMEOUT,
          "the result of the query had no thread for callbacks within its timeout: check the"
              + " callbackExecutor, and whether callbacks block");
    }
    if (awaitsMajority && !waitsForState) {
      return new NotExecutedException(
          Reason.NO_LEADER,
          "the query did not run within its timeout: no majority has confirmed the leader");
    }
    return new NotExecutedException(
        Reason.TIMEOUT,
        waitsForState
            ? "the query had no result within its timeout"
            : "the query did not run within its timeout: the state machine is busy");
  }

  /** No part of the node has the request any more. */
  void abandon(String reason) {
    fail(mayBeExecuted ? new OutcomeUnknownException(reason) : new ClosedException(reason, null));
  }

  /** See {@link Completion}. */
  public void failed(RaftException why) {
    fail(why);
  }

  /** The future of a command. */
  public static final class OfCommand extends RequestFuture<byte[]> implements Completion {
    private final LongAccumulator readTokenIndex;
    private long index;

    OfCommand(RequestContext context, long deadline) {
      super(context.callbacks(), deadline, true);
      readTokenIndex = context.readTokenIndex();
    }

    @Override
    public void executed(long executedAt, byte[] response) {
      index = executedAt;
      readTokenIndex.accumulate(executedAt);
      succeedCommand(response);
    }

    /** Returns the index in the log, once this future is complete. */
    public long index() {
      return index;
    }
  }

  /** The future of an operation of the leader. */
  public static final class OfOperation extends RequestFuture<Void> implements Completion {
    public OfOperation(Executor callbacks, long deadline) {
      super(callbacks, deadline, true);
    }

    @Override
    public void executed(long index, byte[] response) {
      succeed(null);
    }
  }
}
