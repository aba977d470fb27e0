package io.balsa.raft.internal.fakes;

import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.protocol.LinkUsage;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.UnreachablePeer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** A link that records packets, up to a limit. */
public class KeptPackets implements Link {
  public final List<Packet> packets = new ArrayList<>();
  public int room = Integer.MAX_VALUE;

  public List<List<Packet.Proposal>> proposals() {
    return packets.stream().map(p -> ((Packet.Proposals) p).proposals()).toList();
  }

  public List<List<Packet.Outcome>> outcomes() {
    return packets.stream().map(p -> ((Packet.Outcomes) p).outcomes()).toList();
  }

  @Override
  public void setCluster(UUID clusterId) {}

  @Override
  public void setMembership(Configuration inForce, long finalIndex, boolean leads) {}

  @Override
  public void setPeers(Collection<Member> peers) {}

  @Override
  public boolean send(NodeId to, Packet packet) {
    return packets.size() < room && packets.add(packet);
  }

  @Override
  public boolean requestChunk(NodeId to, Packet.SnapshotRequest request, long bytes) {
    return send(to, request);
  }

  @Override
  public boolean isOpen(NodeId other) {
    return true;
  }

  @Override
  public long removalIndex() {
    return 0;
  }

  @Override
  public List<UnreachablePeer> unreachablePeers() {
    return List.of();
  }

  @Override
  public List<NodeStatus.Problem> problems() {
    return List.of();
  }

  @Override
  public LinkUsage usage() {
    return LinkUsage.UNKNOWN;
  }

  @Override
  public void close(String reason) {}
}
