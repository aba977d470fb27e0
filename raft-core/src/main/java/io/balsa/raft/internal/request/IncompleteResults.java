package io.balsa.raft.internal.request;

import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ResultParts;
import io.balsa.raft.internal.support.ByteBudget;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The results of forwarded commands of which only some parts have arrived. Each counts towards a
 * budget with its whole size until it is removed. Confined to the event loop.
 */
@NullMarked
final class IncompleteResults {
  private final ByteBudget budget;
  private final Map<Long, ResultParts> byRequest = new HashMap<>();

  IncompleteResults(ByteBudget budget) {
    this.budget = budget;
  }

  /** Adds a part. Returns the outcome of its request, or null while other parts are missing. */
  Packet.@Nullable Outcome add(Packet.Outcome part) {
    ResultParts parts = byRequest.get(part.id());
    if (parts == null) {
      long size = part.resultBytes();
      if (size < 0 || size > budget.limit() || !budget.take(size)) {
        return lost(
            part,
            ("this node has dropped its result of %d bytes for lack of memory. Start fewer requests"
                    + " at a time")
                .formatted(size));
      }
      parts = new ResultParts((int) size);
      byRequest.put(part.id(), parts);
    }
    if (!parts.add(part.offset(), part.response())) {
      return lost(part, "the leader has sent an invalid part of its result");
    }
    return parts.isComplete()
        ? Packet.Outcome.executed(part.id(), part.index(), parts.result())
        : null;
  }

  private static Packet.Outcome lost(Packet.Outcome part, String why) {
    String reason = "the command was executed at index " + part.index() + ", but " + why;
    return Packet.Outcome.failed(part.id(), Failure.RESPONSE_LOST, reason, "");
  }

  /** Frees the memory of a request that has ended. */
  void remove(long id) {
    ResultParts parts = byRequest.isEmpty() ? null : byRequest.remove(id);
    if (parts != null) {
      budget.release(parts.result().length);
    }
  }
}
