package io.balsa.raft.internal;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Raft;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.request.ReadRequest;
import io.balsa.raft.status.UnreachablePeer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The requests that the algorithm has received and not decided on: batches of reads, and
 * operations. Each belongs to one event, and has the id of the event.
 *
 * <ul>
 *   <li>A request is registered before the algorithm receives it, so that no request is lost after
 *       an exception.
 * </ul>
 */
final class UndecidedRequests {
  private static final byte[] NOTHING = {};

  /** Reads, with the time at which the algorithm received them. */
  record ReadBatch(List<ReadRequest<?>> reads, long startedAt) {}

  private final Raft raft;
  private final NodeContext context;
  private final ReadDispatcher dispatcher;
  private final Map<Long, ReadBatch> reads = new HashMap<>();
  private final Map<Long, LoopEvent.Execute> operations = new HashMap<>();
  private long lastId;

  UndecidedRequests(Raft raft, NodeContext context, ReadDispatcher dispatcher) {
    this.raft = raft;
    this.context = context;
    this.dispatcher = dispatcher;
  }

  boolean isEmpty() {
    return reads.isEmpty() && operations.isEmpty();
  }

  void read(List<ReadRequest<?>> batch, boolean byLease) {
    reads.put(++lastId, new ReadBatch(batch, context.settings().environment().nanoTime()));
    raft.step(new Event.Read(lastId, byLease));
  }

  void execute(LoopEvent.Execute request) {
    operations.put(++lastId, request);
    raft.step(new Event.Execute(lastId, request.operation()));
  }

  /** Returns the reads that a quorum or the lease has confirmed. */
  ReadBatch readable(long id) {
    return reads.remove(id);
  }

  /** Ends the operations that the algorithm has decided on. Failed reads wait for a leader. */
  void complete(Effects effects) {
    effects.unreadable().forEach(id -> dispatcher.waitForLeader(reads.remove(id).reads));
    effects.completed().forEach(this::complete);
  }

  private void complete(Effects.Completed completed) {
    LoopEvent.Execute request = operations.remove(completed.id());
    if (completed.failure() == null) {
      request.completion().executed(0, NOTHING);
    } else if (completed.mayBeExecuted()) {
      request.completion().failed(new OutcomeUnknownException(completed.failure()));
    } else {
      String reason = completed.failure() + missingConnections(request.operation());
      request.completion().failed(new NotExecutedException(reason));
    }
  }

  /** Tells why this leader cannot reach the new members of a refused change. */
  private String missingConnections(AdminOperation operation) {
    StringBuilder missing = new StringBuilder();
    if (operation instanceof AdminOperation.ChangeConfiguration change) {
      for (UnreachablePeer peer : context.link().unreachablePeers()) {
        if (change.target().member(peer.id()) != null
            && raft.configuration().member(peer.id()) == null) {
          missing.append("; no connection to " + peer.id() + ": " + peer.reason());
        }
      }
    }
    return missing.toString();
  }

  /**
   * Ends all requests, because the log is about to be closed. Reads have no effect, so they can
   * wait for the next leader.
   */
  void abandon(RaftException why) {
    reads.values().forEach(batch -> dispatcher.waitForLeader(batch.reads));
    operations.values().forEach(request -> request.completion().failed(why));
  }
}
