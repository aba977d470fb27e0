package io.balsa.raft.internal;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps a closing node open while other members may still take it for the leader. Otherwise, the
 * requests that they forward would have an unknown outcome. Confined to the event loop; times are
 * ticks.
 */
final class ClosingNotice {

  private final NodeContext context;

  /** The longest wait after the end of a leadership: half an election timeout. */
  private final long waitTicks;

  private final Set<NodeId> confirmed = new HashSet<>();
  private final Set<NodeId> awaited = new HashSet<>();
  private long waitsUntil;
  private long sentAt = -1;

  ClosingNotice(NodeContext context) {
    this.context = context;
    waitTicks = context.settings().raftOptions().electionTicks() / 2;
  }

  void onLeading(long now) {
    waitsUntil = now + waitTicks;
    confirmed.clear();
  }

  void onConfirmed(NodeId member) {
    confirmed.add(member);
  }

  /** Asks the connected members, at most once in a tick. Returns whether the node may close now. */
  boolean askMembers(Driver driver, long now) {
    if (driver.leads() || now >= waitsUntil) { // a leader has found no successor
      return true;
    }
    if (now != sentAt) {
      sentAt = now;
      awaited.clear();
      for (Member member : driver.configuration().members()) {
        NodeId id = member.id();
        boolean mayForward = !id.equals(context.settings().id()) && !confirmed.contains(id);
        if (mayForward && context.link().send(id, new Packet.Closing(false))) {
          awaited.add(id);
        }
      }
    }
    return confirmed.containsAll(awaited);
  }
}
