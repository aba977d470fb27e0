package io.balsa.raft.client;

import io.balsa.raft.spi.ClientRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The requests of a client that have no response yet. A pending request is either queued or in
 * flight on the current connection. Status requests are neither after they were sent, because the
 * response to any of them completes all.
 */
final class PendingRequests {
  /** Leaves room for waiting queries and keep-alives within the limit of a connection. */
  private static final int MAX_IN_FLIGHT = 512;

  private final TreeSet<PendingRequest> all = new TreeSet<>(PendingRequest.BY_DEADLINE);

  /**
   * The requests by their age. Waiting queries precede the others, because they have their own room
   * on the connection.
   */
  private final TreeSet<PendingRequest> queue =
      new TreeSet<>(
          Comparator.comparing((PendingRequest request) -> !request.isUrgent())
              .thenComparing(request -> !request.waits())
              .thenComparingLong(request -> request.number));

  /**
   * The ordinary requests of the queue. The oldest one and the one with the earliest deadline take
   * turns, so that neither a long nor a short timeout excludes a request. Others can wait for both.
   */
  private final TreeSet<PendingRequest> byDeadline = new TreeSet<>(PendingRequest.BY_DEADLINE);

  private boolean isTurnOfOldest;

  private final Map<Long, PendingRequest> inFlight = new HashMap<>();
  private int waitingInFlight;
  private long lastNumber;

  /** Adds a request to the queue. */
  void add(PendingRequest request) {
    request.number = ++lastNumber;
    all.add(request);
    enqueue(request);
  }

  void enqueue(PendingRequest request) {
    queue.add(request);
    if (!request.isUrgent() && !request.waits()) {
      byDeadline.add(request);
    }
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean hasOtherThanKeepAlives() {
    return all.stream().anyMatch(pending -> !(pending.request instanceof ClientRequest.KeepAlive));
  }

  boolean isFull() {
    return inFlight.size() - waitingInFlight >= MAX_IN_FLIGHT;
  }

  boolean hasInFlight() {
    return !inFlight.isEmpty();
  }

  List<PendingRequest> all() {
    return List.copyOf(all);
  }

  List<PendingRequest> statusRequests() {
    return all.stream().filter(r -> r.request instanceof ClientRequest.Status).toList();
  }

  List<PendingRequest> expired(long now) {
    return all.stream().takeWhile(request -> request.deadline - now <= 0).toList();
  }

  /**
   * Removes the next request from the queue.
   *
   * @param onlyUrgent whether other requests must wait
   * @return the request, or null if none can be sent now
   */
  PendingRequest poll(boolean onlyUrgent) {
    if (queue.isEmpty()) {
      return null;
    }
    PendingRequest next = queue.first();
    boolean hasRoom = next.waits() || !isFull();
    if (!next.isUrgent() && (onlyUrgent || !hasRoom)) {
      return null;
    }
    if (byDeadline.contains(next)) {
      isTurnOfOldest = !isTurnOfOldest;
      next = isTurnOfOldest ? next : byDeadline.first();
    }
    dequeue(next);
    return next;
  }

  private void dequeue(PendingRequest request) {
    byDeadline.remove(request);
    queue.remove(request);
  }

  void sent(PendingRequest request, long messageId) {
    request.messageId = messageId;
    inFlight.put(messageId, request);
    waitingInFlight += request.waits() ? 1 : 0;
  }

  /** Returns the request that a response belongs to, which is then no longer in flight, or null. */
  PendingRequest responded(long messageId) {
    PendingRequest request = inFlight.remove(messageId);
    if (request != null) {
      request.messageId = 0;
      waitingInFlight -= request.waits() ? 1 : 0;
    }
    return request;
  }

  /** Queues the requests in flight again; nodes may have executed them. */
  void connectionClosed() {
    for (long messageId : List.copyOf(inFlight.keySet())) {
      PendingRequest request = responded(messageId);
      request.setMaybeExecuted();
      enqueue(request);
    }
  }

  void remove(PendingRequest request) {
    all.remove(request);
    dequeue(request);
    responded(request.messageId);
  }
}
