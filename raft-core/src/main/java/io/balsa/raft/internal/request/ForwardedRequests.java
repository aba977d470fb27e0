package io.balsa.raft.internal.request;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.session.SessionResponse;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.NodeId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Requests of this node that were forwarded to the leader. They wait here for their outcome, the
 * end of the connection, or their deadline.
 *
 * <ul>
 *   <li>A leader may respond to a request that this node forwarded before a restart. Numbers begin
 *       at random, so that such a response does not match a later request.
 * </ul>
 */
public final class ForwardedRequests {
  private static final long FIRST_IDS = 1L << 48;

  /** The request is a {@link Proposal}, or the completion of an operation. */
  private record Sent(Completion request, NodeId leader, long deadline) {}

  private final Link link;
  private final long batchBytes;
  private final long maxResultBytes;
  private final IncompleteResults incomplete;
  private final Measurements measurements;
  private final Map<Long, Sent> sent = new LinkedHashMap<>();
  private long lastId;

  /**
   * Creates the requests of a node.
   *
   * @param maxCommandBytes the size of the largest command, which a result may have too
   * @param results limits the results that arrive in parts
   */
  public ForwardedRequests(
      Link link,
      long batchBytes,
      int maxCommandBytes,
      ByteBudget results,
      RandomGenerator random,
      Measurements measurements) {
    this.link = link;
    this.batchBytes = batchBytes;
    maxResultBytes = (long) maxCommandBytes + SessionResponse.OVERHEAD;
    incomplete = new IncompleteResults(results);
    this.measurements = measurements;
    lastId = random.nextLong(FIRST_IDS);
  }

  /** Forwards an operation, or fails it if there is no connection. */
  public void send(NodeId leader, LoopEvent.Execute request, long deadline) {
    long id = ++lastId;
    if (link.send(leader, new Packet.Execute(id, request.operation()))) {
      sent.put(id, new Sent(request.completion(), leader, deadline));
    } else {
      request
          .completion()
          .failed(new NotExecutedException(Reason.NO_LEADER, "no connection to leader " + leader));
    }
  }

  /**
   * Forwards proposals in packets of one batch, until the transport has no more room. Returns the
   * number of forwarded proposals.
   */
  public int send(NodeId leader, List<Proposal> proposals) {
    int count = 0;
    while (count < proposals.size()) {
      int end = endOfBatch(proposals, count);
      if (!sendBatch(leader, proposals.subList(count, end))) {
        break;
      }
      count = end;
    }
    return count;
  }

  /** A batch has at least one proposal, even a large one. */
  private int endOfBatch(List<Proposal> proposals, int start) {
    long bytes = 0;
    int end = start;
    do {
      bytes += Packet.Proposal.size(proposals.get(end++).command);
    } while (end < proposals.size()
        && bytes + Packet.Proposal.size(proposals.get(end).command) <= batchBytes);
    return end;
  }

  private boolean sendBatch(NodeId leader, List<Proposal> batch) {
    List<Packet.Proposal> packets = new ArrayList<>(batch.size());
    long id = lastId;
    for (Proposal proposal : batch) {
      packets.add(new Packet.Proposal(++id, proposal.type, proposal.command, maxResultBytes));
    }
    if (!link.send(leader, new Packet.Proposals(packets))) {
      return false;
    }
    for (Proposal proposal : batch) {
      sent.put(++lastId, new Sent(proposal, leader, proposal.deadline));
    }
    return true;
  }

  /**
   * Completes the requests whose outcomes the leader has sent. Returns the proposals that were not
   * executed and may be sent to another leader.
   */
  public List<Proposal> settle(List<Packet.Outcome> outcomes) {
    List<Proposal> retryable = new ArrayList<>();
    ResultRun results = new ResultRun();
    for (Packet.Outcome received : outcomes) {
      boolean isPart = received.resultBytes() != 0 && sent.containsKey(received.id());
      Packet.Outcome outcome = isPart ? incomplete.add(received) : received;
      Sent of = outcome == null ? null : sent.remove(outcome.id());
      if (of == null) {
        continue; // it has timed out, or further parts follow
      }
      incomplete.remove(outcome.id());
      if (outcome.failure() == null) {
        if (of.request instanceof Proposal proposal && proposal.isResult(outcome.response())) {
          measurements.executedBy(of.leader, proposal.startedAt, outcome.index());
        }
        results.executed(of.request, outcome.index(), outcome.response());
      } else if (outcome.failure() == Failure.NOT_EXECUTED
          && of.request instanceof Proposal proposal) {
        retryable.add(proposal);
      } else {
        RaftException why = outcome.exception(of.leader);
        if (of.request instanceof Proposal && !(why instanceof CommandRejectedException)) {
          measurements.failed(why.getMessage());
        }
        of.request.failed(why);
      }
    }
    results.end();
    return retryable;
  }

  /**
   * Sets a later deadline for all operations that were forwarded to the leader, because the leader
   * is still working on one of them. Proposals keep the deadline of their caller.
   */
  public void extendOperations(NodeId leader, long deadline) {
    sent.replaceAll((id, s) ->
        s.leader.equals(leader) && !(s.request instanceof Proposal)
            ? new Sent(s.request, leader, deadline)
            : s);
  }

  /**
   * Sets an earlier deadline for requests at a former leader, which responds soon or is
   * unreachable.
   */
  public void onLeaderChanged(NodeId leader, long deadline) {
    sent.replaceAll((id, s) ->
        s.leader.equals(leader) || s.deadline - deadline <= 0
            ? s
            : new Sent(s.request, s.leader, deadline));
  }

  public boolean waitsFor(NodeId leader) {
    return sent.values().stream().anyMatch(s -> s.leader.equals(leader));
  }

  public void onDisconnected(NodeId peer) {
    int count = abandon(s -> s.leader.equals(peer), "the connection was lost");
    measurements.lostResponses(count, peer);
  }

  public void expire(long nanoTime) {
    abandon(s -> s.deadline - nanoTime <= 0, "the leader did not respond in time");
  }

  public void close(String reason) {
    abandon(s -> true, reason);
  }

  private int abandon(Predicate<Sent> which, String reason) {
    int count = sent.size();
    for (Iterator<Map.Entry<Long, Sent>> i = sent.entrySet().iterator(); i.hasNext(); ) {
      Map.Entry<Long, Sent> entry = i.next();
      Sent s = entry.getValue();
      if (which.test(s)) {
        incomplete.remove(entry.getKey());
        i.remove();
        s.request.failed(
            new OutcomeUnknownException(
                "the request was forwarded to leader " + s.leader + ", but " + reason));
      }
    }
    return count - sent.size();
  }
}
