package io.balsa.raft.internal.event;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Collects the outcomes of forwarded requests and sends them in packets of at most one batch.
 * Thread-safe.
 *
 * <p>A burst of large results can exceed the send queue. Its packets then wait here in their order,
 * within a budget. If a packet is lost, the other node repeats the request or reports an unknown
 * outcome.
 */
public final class OutcomeBatcher {
  private final Link link;
  private final Limits limits;
  private final ByteBudget budget;

  /** The batches that still take outcomes. */
  private final Map<NodeId, Batch> byOrigin = new HashMap<>();

  /** The batches that the link has refused. No queue is empty. */
  private final Map<NodeId, Queue<Batch>> unsent = new HashMap<>();

  private volatile boolean hasOutcomes;

  public OutcomeBatcher(Link link, Limits limits, ByteBudget budget) {
    this.budget = budget;
    this.link = link;
    this.limits = limits;
  }

  /** The result is included unless it is larger than the largest command. */
  void executed(NodeId origin, long id, long index, byte[] response) {
    boolean fits = response.length <= limits.commandBytes();
    add(
        origin,
        fits
            ? Packet.Outcome.executed(id, index, response)
            : Packet.Outcome.failed(id, Failure.RESPONSE_LOST, tooLarge(index, response)));
  }

  private String tooLarge(long index, byte[] response) {
    return ("the command was executed at index %d, but its result has %d bytes; the leader sends"
            + " at most %d bytes to another node")
        .formatted(index, response.length, limits.commandBytes());
  }

  public synchronized void add(NodeId origin, Packet.Outcome outcome) {
    Batch batch = byOrigin.get(origin);
    if (batch == null || batch.bytes + outcome.size() > limits.batchBytes()) {
      if (batch != null) {
        send(origin, batch);
      }
      batch = new Batch();
      byOrigin.put(origin, batch);
    }
    batch.outcomes.add(outcome);
    batch.bytes += outcome.size();
    hasOutcomes = true;
  }

  public boolean isEmpty() {
    return !hasOutcomes;
  }

  /** Sends the collected outcomes. */
  public void send() {
    if (hasOutcomes) {
      synchronized (this) {
        unsent.entrySet().removeIf(queue -> sendAgain(queue.getKey(), queue.getValue()));
        byOrigin.forEach(this::send);
        byOrigin.clear();
        hasOutcomes = !unsent.isEmpty();
      }
    }
  }

  private void send(NodeId origin, Batch batch) {
    if ((unsent.containsKey(origin) || !trySend(origin, batch)) && budget.take(batch.bytes)) {
      unsent.computeIfAbsent(origin, first -> new ArrayDeque<>()).add(batch);
    }
  }

  /** Returns whether the queue is now empty. */
  private boolean sendAgain(NodeId origin, Queue<Batch> queue) {
    while (!queue.isEmpty() && trySend(origin, queue.element())) {
      budget.release(queue.remove().bytes);
    }
    return queue.isEmpty();
  }

  /** Returns false if the batch must wait. Without a connection, it is dropped. */
  private boolean trySend(NodeId origin, Batch batch) {
    return link.send(origin, new Packet.Outcomes(batch.outcomes)) || !link.isOpen(origin);
  }

  private static final class Batch {
    private final List<Packet.Outcome> outcomes = new ArrayList<>();
    private long bytes;
  }
}
