package io.balsa.raft.internal;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.UnreachablePeer;
import io.balsa.raft.spi.LinkUsage;
import io.balsa.raft.spi.Packet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** A link that records packets, up to a limit. */
class KeptPackets implements Link {
  final List<Packet> packets = new ArrayList<>();
  int room = Integer.MAX_VALUE;

  List<List<Packet.Proposal>> proposals() {
    return packets.stream().map(p -> ((Packet.Proposals) p).proposals()).toList();
  }

  List<List<Packet.Outcome>> outcomes() {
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
