package io.balsa.raft.internal.event;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the outcomes of forwarded requests and sends them in packets of at most one batch.
 * Thread-safe.
 *
 * <p>If a packet is lost, the other node reports an unknown outcome.
 */
public final class OutcomeBatcher {
  private final Link link;
  private final Limits limits;
  private Map<NodeId, Batch> byOrigin = new HashMap<>();
  private volatile boolean hasOutcomes;

  public OutcomeBatcher(Link link, Limits limits) {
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

  public void add(NodeId origin, Packet.Outcome outcome) {
    Batch full = null;
    synchronized (this) {
      Batch batch = byOrigin.get(origin);
      if (batch == null || batch.bytes + outcome.size() > limits.batchBytes()) {
        full = batch;
        batch = new Batch();
        byOrigin.put(origin, batch);
      }
      batch.outcomes.add(outcome);
      batch.bytes += outcome.size();
      hasOutcomes = true;
    }
    if (full != null) {
      link.send(origin, new Packet.Outcomes(full.outcomes));
    }
  }

  /** Sends the collected outcomes. */
  public void send() {
    if (!hasOutcomes) {
      return;
    }
    Map<NodeId, Batch> ready;
    synchronized (this) {
      ready = byOrigin;
      byOrigin = new HashMap<>();
      hasOutcomes = false;
    }
    ready.forEach((origin, batch) -> link.send(origin, new Packet.Outcomes(batch.outcomes)));
  }

  private static final class Batch {
    private final List<Packet.Outcome> outcomes = new ArrayList<>();
    private long bytes;
  }
}
