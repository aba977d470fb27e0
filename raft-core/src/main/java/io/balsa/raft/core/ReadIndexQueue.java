package io.balsa.raft.core;

import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads on a leader without a log entry (section 6.4). One round of heartbeats
 * confirms many reads.
 *
 * <ul>
 *   <li>Each round has a unique number and confirms only the reads that arrived before it was sent.
 *   <li>At most one round for reads is in flight; later reads wait for the next one.
 *   <li>Lease reads wait only until the driver has checked its clock. If the lease has expired,
 *       they need a round, too.
 *   <li>No round starts before the leader has committed an entry of its term, because it does not
 *       know the commit index until then.
 * </ul>
 */
final class ReadIndexQueue {
  /** A read of this node if {@code from} is null, otherwise of another node. */
  private record Request(@Nullable NodeId from, long id) {}

  private final Raft raft;
  private List<Request> arrived = new ArrayList<>();
  private List<Request> byLease = new ArrayList<>();
  private List<Request> confirming = List.of();

  /** The round that confirms the reads in {@link #confirming}. */
  private long round;

  /** The commit index at the start of {@link #round}. */
  private long readIndex;

  ReadIndexQueue(Raft raft) {
    this.raft = raft;
  }

  void add(@Nullable NodeId from, long id) {
    arrived.add(new Request(from, id));
  }

  void addByLease(@Nullable NodeId from, long id) {
    byLease.add(new Request(from, id));
  }

  boolean needsLeaseCheck() {
    return !byLease.isEmpty();
  }

  void leaseIsOver() {
    arrived.addAll(byLease);
    byLease = new ArrayList<>();
  }

  /** Completes the lease reads. Returns the nodes that were sent an index. */
  List<NodeId> leaseHolds() {
    List<Request> requests = byLease;
    byLease = new ArrayList<>();
    return respond(requests, raft.log.commitIndex(), true);
  }

  boolean needsRound() {
    return confirming.isEmpty() && !arrived.isEmpty();
  }

  boolean isConfirming() {
    return !confirming.isEmpty();
  }

  void start(long newRound) {
    round = newRound;
    readIndex = raft.log.commitIndex();
    confirming = arrived;
    arrived = new ArrayList<>();
  }

  /** Completes the reads of an acknowledged round. Returns the nodes that were sent an index. */
  List<NodeId> confirmed(long confirmedRound) {
    if (confirmedRound < round) {
      return List.of();
    }
    List<Request> requests = confirming;
    confirming = List.of();
    return respond(requests, readIndex, false);
  }

  private List<NodeId> respond(List<Request> requests, long index, boolean leased) {
    List<NodeId> nodes = new ArrayList<>();
    for (Request request : requests) {
      if (request.from == null) {
        raft.output.readable(request.id, index, leased);
      } else {
        raft.output.send(request.from, new Message.ReadIndexReply(raft.term(), request.id, index));
        nodes.add(request.from);
      }
    }
    return nodes;
  }

  void fail() {
    fail(confirming);
    fail(arrived);
    fail(byLease);
  }

  private void fail(List<Request> requests) {
    for (Request request : requests) {
      if (request.from == null) {
        raft.output.unreadable(request.id);
      }
    }
  }
}
