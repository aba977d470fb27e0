package io.balsa.raft.core;

import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The last acknowledgement that this node has received from each peer, as a leader.
 *
 * <p>A peer that connects may have an old copy of its data directory. The peer cannot know that its
 * copy is old, so this node repeats the acknowledgement to the peer for an election timeout. The
 * peer grants no vote for that long after its start.
 */
final class EarlierAcknowledgements {
  private record Acknowledged(UUID incarnation, long term, long index) {}

  private final Raft raft;
  private final Map<NodeId, Acknowledged> latest = new TreeMap<>();
  private final Map<NodeId, Integer> ticksLeft = new TreeMap<>();

  EarlierAcknowledgements(Raft raft) {
    this.raft = raft;
  }

  /**
   * Records the acknowledgements of a peer to this leader.
   *
   * @param term the term of the leadership; this node may be in a later one already
   * @param index the last index that the peer acknowledged in this term, or 0
   */
  void record(NodeId peer, long term, long index) {
    UUID incarnation = incarnation(peer);
    if (index > 0 && incarnation != null) {
      latest.put(peer, new Acknowledged(incarnation, term, index));
    }
  }

  private @Nullable UUID incarnation(NodeId peer) {
    Member member = raft.configuration().member(peer);
    return member == null ? null : member.incarnation();
  }

  void onPeerIdentified(NodeId peer) {
    latest.keySet().removeIf(id -> raft.configuration().member(id) == null);
    if (latest.containsKey(peer)) {
      ticksLeft.put(peer, raft.options.electionTicks());
    }
  }

  /** Returns whether a peer may still need an acknowledgement. */
  boolean areNeeded() {
    return !ticksLeft.isEmpty();
  }

  void onTick() {
    if (!ticksLeft.isEmpty()) {
      ticksLeft.replaceAll((peer, ticks) -> ticks - 1);
      ticksLeft.forEach(this::repeat);
      ticksLeft.values().removeIf(ticks -> ticks <= 0);
    }
  }

  private void repeat(NodeId peer, int ticks) {
    Acknowledged last = latest.get(peer);
    if (last != null
        && last.incarnation.equals(incarnation(peer))
        && !raft.hasOtherIncarnation(peer)
        && ticks % raft.options.heartbeatTicks() == 0) {
      raft.output.send(peer, new Message.EarlierAcknowledgement(last.term, last.index));
    }
  }
}
