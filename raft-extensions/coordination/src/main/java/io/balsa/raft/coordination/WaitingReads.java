package io.balsa.raft.coordination;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.coordination.CoordinationQuery.AwaitTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queries of a process that wait for a result: requests for locks, and watches. Thread-safe.
 *
 * <p>A query that waits on a node gets its result soonest, but takes one of the node's limited
 * places, and a client must renew it. So a process uses only a few such places. Its other queries
 * wait here, and cost nothing: one query follows the {@link RecentTopics} for all of them, and each
 * is <i>checked</i> by an ordinary read when its topic has changed. A place that becomes free goes
 * to the oldest query, so the head of a long queue for a lock has one.
 *
 * <p>No change is missed, because a query's first check begins after it is registered here, and
 * after the position in the topics is known.
 */
final class WaitingReads {
  /** How many queries are checked at once if any of them may have a result. */
  private static final int CHECKS_AT_ONCE = 1_000;

  private static final class Wait<R> {
    final String topic;
    final Supplier<CoordinationQuery<R>> query;
    final DependentFuture<R> result = new DependentFuture<>();
    volatile @Nullable CompletableFuture<?> request;

    /** Whether the topic has changed during a check. */
    boolean needsAnotherCheck;

    Wait(String topic, Supplier<CoordinationQuery<R>> query) {
      this.topic = topic;
      this.query = query;
    }
  }

  private final RequestSender sender;

  /** All queries, the oldest first. */
  private final Set<Wait<?>> all = new LinkedHashSet<>();

  /** The queries without a place, by the hash codes of their topics. */
  private final Map<Integer, Set<Wait<?>>> byTopic = new HashMap<>();

  /** Those of them without a check under way, the oldest first. */
  private final SequencedSet<Wait<?>> idle = new LinkedHashSet<>();

  /** The idle queries that may have missed a change. */
  private final Set<Wait<?>> unchecked = new LinkedHashSet<>();

  /** The query that follows the topics. */
  private @Nullable CompletableFuture<?> topicsRequest;

  private int freePlaces;
  private long position = RecentTopics.START;
  private boolean followsTopics;
  private boolean isCheckScheduled;
  private boolean isFillingPlaces;

  WaitingReads(RequestSender sender, int places) {
    this.sender = sender;
    freePlaces = places;
  }

  /** Waits until a query has a result. Each attempt gets a new query. The caller can cancel. */
  <R> CompletableFuture<R> await(String topic, Supplier<CoordinationQuery<R>> query) {
    Wait<R> wait = new Wait<>(topic, query);
    wait.result.whenComplete((value, failure) -> end(wait));
    synchronized (this) {
      all.add(wait);
    }
    if (sender.isClosed()) {
      wait.result.completeExceptionally(Coordination.closedException());
    } else if (takePlace()) {
      waitOnNode(wait);
    } else {
      waitHere(wait);
    }
    return wait.result;
  }

  /** Fails all queries, once the sender is closed. The newest go first, and so get no place. */
  void close() {
    List<Wait<?>> waits;
    synchronized (this) {
      waits = List.copyOf(all);
    }
    waits.reversed().forEach(w -> w.result.completeExceptionally(Coordination.closedException()));
  }

  private void end(Wait<?> wait) {
    synchronized (this) {
      all.remove(wait);
      remove(wait);
    }
    CompletableFuture<?> last = wait.request;
    if (last != null) {
      last.cancel(false); // else the query of a caller that has given up would still wait
    }
    cancelIdleTopicsRequest();
  }

  // ---- with a place

  private synchronized boolean takePlace() {
    boolean isFree = freePlaces > 0 && idle.isEmpty();
    freePlaces -= isFree ? 1 : 0;
    return isFree;
  }

  private <R> void waitOnNode(Wait<R> wait) {
    CompletableFuture<R> response =
        sender.retry(
            () -> {
              CompletableFuture<R> request = sender.access().readWhen(wait.topic, wait.query.get());
              wait.request = request;
              if (wait.result.isDone()) {
                request.cancel(false);
              }
              return request;
            },
            failure -> RequestSender.isTransient(failure) && !isOverload(failure));
    sender
        .guard(wait.result)
        .whenComplete(
            wait.result.dependOn(response),
            (value, failure) -> {
              if (isOverload(failure)) {
                sender.access().schedule(ClusterAccess.REPORT_PERIOD, this::freePlace);
                waitHere(wait);
              } else {
                freePlace(); // first, because the callbacks of the result may block
                wait.result.finish(value, failure);
              }
            });
  }

  private static boolean isOverload(@Nullable Throwable failure) {
    return failure instanceof NotExecutedException refusal && refusal.isOverload();
  }

  private void freePlace() {
    synchronized (this) {
      freePlaces++;
    }
    fillPlaces();
    cancelIdleTopicsRequest();
  }

  /** A loop on one thread, because queries that end at once would overflow the stack. */
  private void fillPlaces() {
    for (Wait<?> next = nextForPlace(false); next != null; next = nextForPlace(true)) {
      waitOnNode(next);
    }
  }

  private synchronized @Nullable Wait<?> nextForPlace(boolean isFiller) {
    if (isFillingPlaces && !isFiller) {
      return null;
    }
    isFillingPlaces = freePlaces > 0 && !idle.isEmpty();
    if (!isFillingPlaces) {
      return null;
    }
    Wait<?> oldest = idle.getFirst();
    remove(oldest);
    freePlaces--;
    return oldest;
  }

  // ---- without a place

  private void waitHere(Wait<?> wait) {
    boolean beginsToFollow;
    boolean hasPosition;
    synchronized (this) {
      if (wait.result.isDone()) {
        return;
      }
      byTopic.computeIfAbsent(wait.topic.hashCode(), topic -> new LinkedHashSet<>(2)).add(wait);
      hasPosition = position != RecentTopics.START;
      if (!hasPosition) {
        idle.add(wait); // the first position comes with a check of all
      }
      beginsToFollow = !followsTopics;
      followsTopics = true;
    }
    if (beginsToFollow) {
      followTopics(true);
    } else if (hasPosition) {
      check(wait);
    }
  }

  private synchronized void remove(Wait<?> wait) {
    Set<Wait<?>> waits = byTopic.get(wait.topic.hashCode());
    if (waits != null && waits.remove(wait)) {
      idle.remove(wait);
      unchecked.remove(wait);
      if (waits.isEmpty()) {
        byTopic.remove(wait.topic.hashCode());
      }
    }
  }

  private <R> void check(Wait<R> wait) {
    sender
        .guard(wait.result)
        .whenComplete(
            wait.result.dependOn(RequestSender.attempt(() -> sender.read(wait.query.get()))),
            (value, failure) -> {
              if (value != null) {
                wait.result.complete(value);
              } else if (failure != null && !RequestSender.isTransient(failure)) {
                wait.result.completeExceptionally(failure);
              } else if (becomesIdle(wait, failure != null)) {
                fillPlaces();
              } else if (!wait.result.isDone()) {
                check(wait);
              }
            });
  }

  private synchronized boolean becomesIdle(Wait<?> wait, boolean hasFailed) {
    boolean isIdle = !wait.result.isDone() && (hasFailed || !wait.needsAnotherCheck);
    wait.needsAnotherCheck = false;
    if (isIdle) {
      idle.add(wait);
      if (hasFailed) {
        unchecked.add(wait);
        scheduleChecks();
      }
    }
    return isIdle;
  }

  private synchronized void scheduleChecks() {
    if (!isCheckScheduled && !unchecked.isEmpty()) {
      isCheckScheduled = true;
      sender
          .access()
          .schedule(
              RequestSender.RETRY_DELAY,
              () -> {
                synchronized (this) {
                  isCheckScheduled = false;
                }
                takeUnchecked().forEach(this::check);
              });
    }
  }

  private synchronized List<Wait<?>> takeUnchecked() {
    List<Wait<?>> due = unchecked.stream().limit(CHECKS_AT_ONCE).toList();
    due.forEach(this::beginCheck);
    scheduleChecks();
    return due;
  }

  /** Returns false if a check is under way, which is then repeated. */
  private boolean beginCheck(Wait<?> wait) {
    unchecked.remove(wait);
    wait.needsAnotherCheck = !idle.remove(wait);
    return !wait.needsAnotherCheck;
  }

  // ---- the topics

  /** After a failure, the query does not wait, because the node may have no place for it. */
  private void followTopics(boolean waits) {
    AwaitTopics query;
    synchronized (this) {
      if (byTopic.isEmpty()) {
        followsTopics = false;
        position = RecentTopics.START;
        return;
      }
      query = new AwaitTopics(position);
    }
    CompletableFuture<RecentTopics.@Nullable Changes> response =
        RequestSender.attempt(
            () -> waits ? sender.access().readWhen(RecentTopics.TOPIC, query) : sender.read(query));
    DependentFuture.prioritize(response); // a blocked caller of acquire may depend on it
    synchronized (this) {
      topicsRequest = response;
    }
    cancelIdleTopicsRequest();
    sender.guard().whenComplete(response, this::onTopics);
  }

  /** Without a free place, the next query would need that request again. */
  private void cancelIdleTopicsRequest() {
    CompletableFuture<?> request;
    synchronized (this) {
      if (topicsRequest == null || !byTopic.isEmpty() || (freePlaces == 0 && !sender.isClosed())) {
        return;
      }
      request = topicsRequest;
      topicsRequest = null;
    }
    request.cancel(false);
  }

  private void onTopics(RecentTopics.@Nullable Changes changes, @Nullable Throwable failure) {
    if (failure instanceof CancellationException) {
      followTopics(true); // ends, unless a query has come meanwhile
      return;
    }
    if (failure == null) {
      List<Wait<?>> due = changes == null ? List.of() : dueAfter(changes);
      followTopics(true);
      due.forEach(this::check);
      return;
    }
    sender.access().schedule(RequestSender.RETRY_DELAY, () -> followTopics(false));
    if (!RequestSender.isTransient(failure)) { // the queries would miss their results
      withoutPlace().forEach(wait -> wait.result.completeExceptionally(failure));
    }
  }

  private synchronized List<Wait<?>> withoutPlace() {
    return byTopic.values().stream().flatMap(Set::stream).toList();
  }

  private synchronized List<Wait<?>> dueAfter(RecentTopics.Changes changes) {
    position = changes.position();
    Set<Integer> topics = changes.topics();
    if (topics == null) {
      byTopic.values().forEach(waits -> waits.forEach(w -> w.needsAnotherCheck = true));
      unchecked.addAll(idle);
      return takeUnchecked();
    }
    List<Wait<?>> due = new ArrayList<>();
    for (int topic : topics) {
      for (Wait<?> wait : byTopic.getOrDefault(topic, Set.of())) {
        if (beginCheck(wait)) {
          due.add(wait);
        }
      }
    }
    return due;
  }
}
