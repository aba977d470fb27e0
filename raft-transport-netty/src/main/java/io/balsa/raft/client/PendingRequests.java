package io.balsa.raft.client;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.transport.netty.codec.ClientCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a client that have no response yet. A pending request is either queued or in
 * flight on the current connection. Status requests are neither after they were sent, because the
 * response to any of them completes all.
 */
final class PendingRequests {

  /** The maximum size of the requests in flight and of their expected responses. */
  static final int WINDOW_BYTES = 8 << 20;

  /** The least that a response counts. So a node holds at most 4,096 requests of a client. */
  private static final int MIN_RESPONSE_BYTES = 2 << 10;

  /** The expected size of a response: the latest large one, which shrinks with each smaller one. */
  private int responseBytes = 16 << 10;

  private long requestBytes;

  /** All requests, each at its {@link PendingRequest#place}. */
  private final List<PendingRequest> all = new ArrayList<>();

  /** No request has an earlier deadline. */
  private long firstDeadline;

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

  /** The commands of the queue. They leave in their order, or they would arrive too early. */
  private final TreeSet<PendingRequest> commands = new TreeSet<>(queue.comparator());

  /** The queries of the queue that a node without a leader may serve. */
  private final TreeSet<PendingRequest> local = new TreeSet<>(queue.comparator());

  private final Map<Long, PendingRequest> inFlight = new HashMap<>();
  private int waitingInFlight;
  private int needingLeader;
  private long lastNumber;

  /** Adds a request, which the caller then queues or sends. */
  void add(PendingRequest request) {
    if (all.isEmpty() || request.deadline - firstDeadline < 0) {
      firstDeadline = request.deadline;
    }
    request.number = ++lastNumber;
    request.place = all.size();
    all.add(request);
    if (request.needsLeader()) {
      needingLeader++;
    }
  }

  void enqueue(PendingRequest request) {
    queue.add(request);
    if (!request.isUrgent() && !request.waits()) {
      byDeadline.add(request);
    }
    if (request.request instanceof ClientRequest.Propose) {
      commands.add(request);
    } else if (request.isLocal()) {
      local.add(request);
    }
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean hasOtherThanKeepAlives() {
    return all.stream().anyMatch(pending -> !(pending.request instanceof ClientRequest.KeepAlive));
  }

  boolean needsLeader() {
    return needingLeader > 0;
  }

  /** Waiting queries do not count, because they may wait for long. */
  boolean isFull() {
    return requestBytes + (long) responseBytes * (inFlight.size() - waitingInFlight)
        >= WINDOW_BYTES;
  }

  boolean hasQueued() {
    return !queue.isEmpty();
  }

  /** Adapts the window, because a node disconnects a client with too many unread responses. */
  void onResult(ClientResponse response) {
    int bytes = Math.max(MIN_RESPONSE_BYTES, ClientCodec.payloadBytes(response));
    responseBytes = Math.max(bytes, responseBytes - responseBytes / 256);
  }

  boolean hasInFlight() {
    return !inFlight.isEmpty();
  }

  List<PendingRequest> all() {
    return sorted(request -> true);
  }

  private List<PendingRequest> sorted(Predicate<PendingRequest> filter) {
    return all.stream().filter(filter).sorted(PendingRequest.BY_DEADLINE).toList();
  }

  List<PendingRequest> statusRequests() {
    return sorted(pending -> pending.request instanceof ClientRequest.GetClusterStatus);
  }

  /** Returns the requests whose deadlines have passed. The caller removes them. */
  List<PendingRequest> expired(long now) {
    if (now - firstDeadline < 0) {
      return List.of();
    }
    firstDeadline = now + all.stream().mapToLong(request -> request.deadline - now).min().orElse(0);
    return sorted(request -> request.deadline - now <= 0);
  }

  /**
   * Removes the next request from the queue.
   *
   * @param onlyUrgent whether other requests must wait
   * @return the request, or null if none can be sent now
   */
  @Nullable PendingRequest poll(boolean onlyUrgent) {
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
      if (!isTurnOfOldest) {
        next = byDeadline.first();
      }
      if (next.request instanceof ClientRequest.Propose) {
        next = commands.first();
      }
    }
    dequeue(next);
    return next;
  }

  /** Like {@link #poll}, for a node without a leader. */
  @Nullable PendingRequest pollLocal() {
    if (local.isEmpty() || isFull()) {
      return null;
    }
    PendingRequest next = local.first();
    dequeue(next);
    return next;
  }

  private void dequeue(PendingRequest request) {
    commands.remove(request);
    local.remove(request);
    byDeadline.remove(request);
    queue.remove(request);
  }

  void sent(PendingRequest request, long messageId) {
    request.messageId = messageId;
    inFlight.put(messageId, request);
    count(request, 1);
  }

  private void count(PendingRequest request, int change) {
    if (request.waits()) {
      waitingInFlight += change;
    } else {
      requestBytes += (long) change * ClientCodec.payloadBytes(request.request);
    }
  }

  /** Returns the request that a response belongs to, which is then no longer in flight, or null. */
  @Nullable PendingRequest responded(long messageId) {
    PendingRequest request = inFlight.remove(messageId);
    if (request != null) {
      request.messageId = 0;
      count(request, -1);
    }
    return request;
  }

  /** Queues the requests in flight again; nodes may have executed them. */
  void connectionClosed() {
    for (long messageId : List.copyOf(inFlight.keySet())) {
      PendingRequest request = requireNonNull(responded(messageId));
      request.setMaybeExecuted();
      enqueue(request);
    }
  }

  /** Idempotent. */
  void remove(PendingRequest request) {
    if (request.place >= 0) {
      PendingRequest last = all.getLast();
      all.set(request.place, last);
      last.place = request.place;
      all.removeLast();
      request.place = -1;
      if (request.needsLeader()) {
        needingLeader--;
      }
      dequeue(request);
      responded(request.messageId);
    }
  }
}
