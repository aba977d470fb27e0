package io.balsa.raft.cli.view;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.status.NodeStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The latest facts about one node. Thread-safe. */
public final class NodeWatch implements AutoCloseable {
  /** The metrics of a node at one moment. */
  public record Sample(long nanoTime, long commitIndex, NodeMetrics metrics) {}

  /** The time over which latencies and rates are measured. */
  private static final long RANGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The age from which facts no longer count while the next response is missing. It is not measured
   * from the request, because a page that was paused has asked nothing for any length of time.
   */
  static final long SILENCE_MILLIS = ClusterWatch.PERIOD_MILLIS + 3_000;

  private final RaftAdmin admin;
  private final LongSupplier nanoTime;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private CompletableFuture<?> response = CompletableFuture.completedFuture(null);
  private long respondedAt;
  private NodeStatus status;
  private List<NodeEvent> events = List.of();

  /** The events of the former process, which the node has lost. */
  private List<NodeEvent> formerEvents = List.of();

  private String failure;

  NodeWatch(RaftAdmin admin, LongSupplier nanoTime) {
    this.admin = admin;
    this.nanoTime = nanoTime;
  }

  /** Asks the node, unless its last response is still missing. */
  synchronized CompletableFuture<?> ask() {
    if (response.isDone()) {
      CompletableFuture<NodeStatus> nextStatus = admin.status();
      CompletableFuture<List<NodeEvent>> nextEvents = admin.events();
      CompletableFuture<NodeMetrics> nextMetrics = admin.metrics();
      response =
          CompletableFuture.allOf(nextStatus, nextEvents, nextMetrics)
              .thenRun(() -> update(nextStatus.join(), nextEvents.join(), nextMetrics.join()))
              .exceptionally(this::fail);
    }
    return response;
  }

  private synchronized void update(
      NodeStatus nextStatus, List<NodeEvent> nextEvents, NodeMetrics metrics) {
    respondedAt = nanoTime.getAsLong();
    failure = null;
    status = nextStatus;
    if (hasRestarted(nextEvents)) {
      samples.clear();
      formerEvents = events;
    }
    events = nextEvents;
    samples.addLast(new Sample(respondedAt, status.commitIndex(), metrics));
    while (respondedAt - samples.getFirst().nanoTime > RANGE_NANOS) {
      samples.removeFirst();
    }
  }

  /** Returns whether all events are new, because another process recorded them. */
  private boolean hasRestarted(List<NodeEvent> next) {
    return !events.isEmpty()
        && !next.isEmpty()
        && next.get(0).time().isAfter(events.getLast().time());
  }

  private synchronized Void fail(Throwable cause) {
    failure = Throwables.unwrap(cause).getMessage();
    return null;
  }

  /** Returns the last known status, or null. */
  public synchronized NodeStatus status() {
    return status;
  }

  /** Returns the events of the present process of the node and of the one before it. */
  synchronized List<NodeEvent> events() {
    return Stream.concat(formerEvents.stream(), events.stream()).toList();
  }

  /** Returns the oldest and the latest metrics of the last minute, or null before two responses. */
  public synchronized Sample[] samples() {
    return samples.size() < 2 ? null : new Sample[] {samples.getFirst(), samples.getLast()};
  }

  /** Returns whether the node has neither responded nor failed so far. */
  synchronized boolean isConnecting() {
    return status == null && failure == null;
  }

  /** Returns why the node does not respond, or null if it does. */
  synchronized String problem() {
    if (failure != null) {
      return failure;
    }
    boolean isSilent = !response.isDone() && ageMillis() > SILENCE_MILLIS;
    return isSilent || status == null ? "no response" : null;
  }

  /** Returns the time since the last response. */
  public synchronized long ageMillis() {
    return (nanoTime.getAsLong() - respondedAt) / 1_000_000;
  }

  @Override
  public void close() {
    admin.close();
  }
}
