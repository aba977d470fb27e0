package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.UnreachablePeer;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.OutboundPacket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections to and from other processes. Only the loop's thread changes them, and any thread
 * reads them.
 *
 * <p>Each connection carries packets in both directions. So two processes can exchange packets if
 * only one of them can reach the other one, or knows it.
 */
public final class Peers {
  /** The connections on which a process is sent packets. */
  private record Route(PeerConnection consensus, PeerConnection bulk) {}

  private final LocalProcess local;
  private final Map<ProcessId, List<PeerConnection>> connections = new HashMap<>();

  /** The processes that the receiver knows as connected. */
  private final Map<ProcessId, Route> routes = new ConcurrentHashMap<>();

  private volatile Map<Member, PeerDialer> dialers = Map.of();
  private boolean isClosed;

  Peers(LocalProcess local) {
    this.local = local;
  }

  /** See {@link PacketTransport#setPeers}. */
  public void connectTo(List<Member> members) {
    Map<Member, PeerDialer> before = dialers;
    Map<Member, PeerDialer> after = new LinkedHashMap<>();
    for (Member member : members) {
      if (!isClosed
          && local.context.reactor().isRunning()
          && !member.id().equals(local.id().node())) {
        after.computeIfAbsent(
            new Member(member.id(), member.address()),
            peer -> before.containsKey(peer) ? before.get(peer) : new PeerDialer(local, peer));
      }
    }
    dialers = after;
    before.keySet().stream()
        .filter(peer -> !after.containsKey(peer))
        .map(before::get)
        .forEach(PeerDialer::close);
  }

  void close() {
    isClosed = true;
    connectTo(List.of());
  }

  /** Adds an inbound connection. It replaces its predecessor, which the peer has abandoned. */
  void accept(MessageStream stream, Hello hello) {
    ProcessId peer = hello.sender();
    for (PeerConnection earlier : List.copyOf(connections.getOrDefault(peer, List.of()))) {
      if (earlier.isInbound() && earlier.hello.equals(hello)) {
        earlier.stream.close("the peer has opened another connection", false);
      }
    }
    add(new PeerConnection(local, stream, peer, hello, null));
    dialers.values().forEach(dialer -> dialer.onInbound(peer));
  }

  void add(PeerConnection connection) {
    connections.computeIfAbsent(connection.peer, peer -> new ArrayList<>()).add(connection);
    connection.stream.establish(
        connection, local.context.reactor().limits().messageBytes(), PeerConnection.KEPT_BYTES);
    updateRoute(connection.peer);
  }

  /** Reports the loss of any connection, because either side may have sent packets on it. */
  void remove(PeerConnection connection) {
    ProcessId peer = connection.peer;
    connections.get(peer).remove(connection);
    connections.remove(peer, List.of());
    if (routes.remove(peer) != null) {
      local.tell(receiver -> receiver.disconnected(peer));
      updateRoute(peer);
    }
  }

  private void updateRoute(ProcessId peer) {
    Route route = new Route(choose(peer, Lane.CONSENSUS), choose(peer, Lane.BULK));
    if (route.consensus != null && route.bulk != null && routes.put(peer, route) == null) {
      local.tell(receiver -> receiver.connected(peer));
    }
  }

  /** Prefers the connection that this process has opened. Returns null without any connection. */
  private PeerConnection choose(ProcessId peer, Lane lane) {
    return connections.getOrDefault(peer, List.of()).stream()
        .filter(connection -> connection.hello.lane() == lane)
        .min(Comparator.comparing(PeerConnection::isInbound))
        .orElse(null);
  }

  void onPacket(ProcessId from, long channel, Packet packet) {
    if (routes.containsKey(from)) {
      local.tell(receiver -> receiver.received(from, channel, packet));
    }
  }

  /** See {@link PacketTransport#send}. */
  public boolean send(ProcessId to, long channel, Packet packet) {
    Route route = routes.get(to);
    if (route == null) {
      return false;
    }
    OutboundPacket outbound = new OutboundPacket(channel, packet);
    return (outbound.lane() == Lane.BULK ? route.bulk : route.consensus).offer(outbound);
  }

  /** See {@link PacketTransport#unreachablePeers}. */
  public List<UnreachablePeer> unreachable() {
    Map<NodeId, UnreachablePeer> outages = new TreeMap<>(); // null for a peer that is reached
    for (Map.Entry<Member, PeerDialer> dialer : dialers.entrySet()) {
      NodeId id = dialer.getKey().id();
      if (!outages.containsKey(id) || outages.get(id) != null) {
        outages.put(id, dialer.getValue().unreachable());
      }
    }
    return outages.values().stream().filter(Objects::nonNull).toList();
  }

  /** Returns the size of the packets that wait for the network, for each peer. */
  public Map<NodeId, Long> queuedBytes() {
    Map<NodeId, Long> queued = new TreeMap<>();
    dialers.keySet().forEach(peer -> queued.put(peer.id(), 0L));
    routes.forEach((peer, route) ->
        queued.merge(
            peer.node(), route.consensus.queuedBytes() + route.bulk.queuedBytes(), Long::sum));
    return queued;
  }
}
