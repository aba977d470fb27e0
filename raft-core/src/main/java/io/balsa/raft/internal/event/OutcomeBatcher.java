package io.balsa.raft.internal.event;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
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
 *
 * <p>A result that is too large for one packet is sent in parts, which wait in the same queue. So
 * the response to a repetition of its command, which may say that the result was not kept, cannot
 * overtake them.
 */
public final class OutcomeBatcher {
  private final Link link;
  private final Limits limits;
  private final ByteBudget budget;

  /** The batches that still take outcomes. */
  private final Map<NodeId, Batch> byOrigin = new HashMap<>();

  /** The batches that wait for room in the link. No queue is empty. */
  private final Map<NodeId, Queue<Batch>> unsent = new HashMap<>();

  private volatile boolean hasOutcomes;

  public OutcomeBatcher(Link link, Limits limits, ByteBudget budget) {
    this.budget = budget;
    this.link = link;
    this.limits = limits;
  }

  /**
   * Sends the result of a command, or else the reason why it is lost.
   *
   * @param maxResultBytes see {@link Packet.Proposal#maxResultBytes}
   */
  void executed(NodeId origin, long id, long index, byte[] response, long maxResultBytes) {
    if (response.length <= limits.commandBytes()) {
      add(origin, Packet.Outcome.executed(id, index, response));
    } else if (response.length > maxResultBytes) {
      long most = Math.max(limits.commandBytes(), maxResultBytes);
      String why =
          "node %s accepts at most %d bytes. That memory limit is heap/16, and at most 64 MiB";
      lose(origin, id, index, response, why.formatted(origin, most));
    } else if (!addInParts(origin, id, index, response)) {
      String why =
          "the leader has dropped it for lack of memory: too many large results wait for the"
              + " network. Start fewer requests at a time";
      lose(origin, id, index, response, why);
    }
  }

  private void lose(NodeId origin, long id, long index, byte[] response, String why) {
    String reason =
        "the command was executed at index %d, but its result has %d bytes, and %s"
            .formatted(index, response.length, why);
    add(origin, Packet.Outcome.failed(id, Failure.RESPONSE_LOST, reason, ""));
  }

  /** Takes the budget for all parts at once, because some of them would be of no use. */
  private boolean addInParts(NodeId origin, long id, long index, byte[] response) {
    if (!budget.take(response.length)) {
      return false;
    }
    int partBytes = Math.min(ClientRequest.Propose.PART_BYTES, limits.commandBytes());
    List<Batch> parts = new ArrayList<>();
    for (int offset = 0; offset < response.length; offset += partBytes) {
      byte[] part =
          Arrays.copyOfRange(response, offset, Math.min(response.length, offset + partBytes));
      Batch batch = new Batch();
      batch.outcomes.add(new Packet.Outcome(id, null, index, part, offset, response.length, ""));
      batch.bytes = part.length;
      parts.add(batch);
    }
    synchronized (this) {
      Batch earlier = byOrigin.remove(origin);
      if (earlier != null) {
        send(origin, earlier);
      }
      unsent.computeIfAbsent(origin, first -> new ArrayDeque<>()).addAll(parts);
      hasOutcomes = true;
    }
    return true;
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
    if ((unsent.containsKey(origin) || !trySend(origin, batch))
        && budget.takeReserved(batch.bytes)) {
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
