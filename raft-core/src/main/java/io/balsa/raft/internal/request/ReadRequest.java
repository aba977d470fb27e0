package io.balsa.raft.internal.request;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.monitor.LatencyRecorder;
import io.balsa.raft.internal.support.ApplicationFuture;
import java.time.Duration;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * A query that waits for its result.
 *
 * <ul>
 *   <li>It has taken bytes from the budget, and releases them once: when it is completed, or when
 *       it begins to wait for a change.
 *   <li>Any thread may complete it. Only the first outcome counts.
 *   <li>If the lease or the age limit expires while the query runs, the result is discarded. A
 *       quorum then confirms the read instead.
 * </ul>
 */
public abstract sealed class ReadRequest<T> implements LoopEvent.Read {
  /** The approximate memory of a waiting read, in bytes. */
  public static final long BYTES = 256;

  public final RequestFuture<T> future;

  /** Whether only a quorum can confirm this read. */
  public boolean needsQuorum;

  private final LatencyRecorder latency;
  private final LongFunction<T> query;
  private final RequestContext context;
  private final long startedAt;
  private boolean isReleased;
  private volatile boolean hasBlockedNode;

  /** {@code query} gets the applied index. */
  ReadRequest(
      LatencyRecorder latency, LongFunction<T> query, RequestContext context, long deadline) {
    this.latency = latency;
    this.query = query;
    this.context = context;
    startedAt = context.measurements().now();
    future = new RequestFuture<>(context.callbacks(), deadline, false);
  }

  /**
   * Runs the query on the apply thread. An exception of the query completes the read. Returns false
   * if a quorum must confirm the read first, or if the read waits for a change.
   */
  public boolean execute(long appliedIndex) {
    if (future.isDone()) { // its deadline has passed, or its caller has given up
      release();
      return true;
    }
    T result = null;
    boolean isAllowed = canComplete(appliedIndex);
    try {
      if (isAllowed) {
        result = query.apply(appliedIndex);
      }
    } catch (Throwable e) {
      context.readTokenIndex().accumulate(appliedIndex); // the exception can reveal the state
      release();
      future.fail(e);
      return true;
    }
    if (!isAllowed || !canComplete(appliedIndex)) {
      needsQuorum = true;
      return false;
    }
    context.readTokenIndex().accumulate(appliedIndex);
    release();
    if (mustWait(result)) {
      future.waitForState();
      needsQuorum = false;
      return false;
    }
    if (!future.waitsForState()) {
      context.measurements().completedRead(latency, startedAt, appliedIndex);
    }
    if (!future.offer(result, false)) {
      refuse("this node is overloaded: " + ApplicationFuture.NO_ROOM);
    }
    return true;
  }

  private boolean canComplete(long appliedIndex) {
    return needsQuorum || isValid(appliedIndex);
  }

  /** Returns whether a result is valid now; checked before and after the query. */
  boolean isValid(long appliedIndex) {
    return true;
  }

  /** Returns whether the query must run again after a change. */
  boolean mustWait(T result) {
    return false;
  }

  private synchronized void release() {
    if (!isReleased) {
      isReleased = true;
      context.budget().release(BYTES);
    }
  }

  /** Ends the read if its deadline has passed. Returns whether it has. */
  public boolean expire(long nanoTime, Obstacle reason) {
    return future.expire(nanoTime, reason, this::failed);
  }

  /**
   * Called when the query does not return. A client would send it to the next node, and block that
   * node, too. A caller in this process continues to wait.
   */
  public void blocksNode() {
    if (context.callbacks() == ApplicationFuture.DIRECT_EXECUTOR && !hasBlockedNode) {
      hasBlockedNode = true;
      failed(
          NotExecutedException.permanent(
              "the query has not returned for two election timeouts, and blocks the node"));
    }
  }

  public void failed(RaftException why) {
    release();
    future.fail(why);
  }

  /** Fails the request because of overload. */
  public void refuse(String reason) {
    context.measurements().refused(reason);
    failed(NotExecutedException.overload(reason));
  }

  /** A read that sees all commands that were complete before it began (section 6.4). */
  public static sealed class Linearizable<T> extends ReadRequest<T> {
    public Linearizable(Supplier<T> query, RequestContext context, long deadline) {
      super(context.measurements().read, index -> query.get(), context, deadline);
      needsQuorum = true;
    }
  }

  /** A linearizable read without a query, which also waits for the end of the batch. */
  public static final class Barrier extends Linearizable<Void> {
    public Barrier(RequestContext context, long deadline) {
      super(() -> null, context, deadline);
    }
  }

  /** A linearizable read that the leader's lease may confirm (section 6.4.1). */
  public static final class ByLease<T> extends ReadRequest<T> {
    /** The lease that confirms this read, or null. */
    public LeaderLease lease;

    public ByLease(Supplier<T> query, RequestContext context, long deadline) {
      super(context.measurements().leaseRead, index -> query.get(), context, deadline);
    }

    @Override
    boolean isValid(long appliedIndex) {
      return lease == null || lease.holds();
    }
  }

  /** A read of the local state, with a limit for its age. */
  public abstract static sealed class Local<T> extends ReadRequest<T> {
    public final Staleness bound;
    private final StalenessTracker tracker;

    Local(
        Staleness bound,
        StalenessTracker tracker,
        LatencyRecorder latency,
        LongFunction<T> query,
        RequestContext context,
        long deadline) {
      super(latency, query, context, deadline);
      this.bound = bound;
      this.tracker = tracker;
    }

    @Override
    boolean isValid(long appliedIndex) {
      Duration maxAge = bound.maxAge();
      if (maxAge == null) {
        return true;
      }
      Duration age = tracker.age(appliedIndex);
      return age != null && age.compareTo(maxAge) <= 0;
    }
  }

  /** A local read that also returns the age of its result. */
  public static final class Stale<T> extends Local<StaleRead<T>> {
    public Stale(
        Staleness bound,
        Supplier<T> query,
        StalenessTracker tracker,
        RequestContext context,
        long deadline) {
      super(
          bound,
          tracker,
          context.measurements().staleRead,
          index -> tracker.describe(query.get(), index),
          context,
          deadline);
    }
  }

  /** A read of a state that has applied an index. */
  public static final class After<T> extends ReadRequest<T> {
    public final long index;

    public After(long index, Supplier<T> query, RequestContext context, long deadline) {
      super(context.measurements().readAfter, applied -> query.get(), context, deadline);
      this.index = index;
    }
  }

  /**
   * A read that waits until the query has a result. Each run after the first follows a change of
   * the topic on this node.
   */
  public static final class When<T> extends Local<T> {
    public final String topic;

    /** Creates a read whose first run is linearizable. */
    public When(String topic, Supplier<T> query, RequestContext context, long deadline) {
      super(
          Staleness.any(), null, context.measurements().read, _ -> query.get(), context, deadline);
      this.topic = topic;
      needsQuorum = true;
    }

    public When(
        Staleness bound,
        String topic,
        Supplier<T> query,
        StalenessTracker tracker,
        RequestContext context,
        long deadline) {
      super(bound, tracker, context.measurements().staleRead, _ -> query.get(), context, deadline);
      this.topic = topic;
    }

    @Override
    boolean mustWait(T result) {
      return result == null;
    }
  }
}
