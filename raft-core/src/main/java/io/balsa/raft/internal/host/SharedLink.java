package io.balsa.raft.internal.host;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.UnreachablePeer;
import io.balsa.raft.spi.HandshakeIdentity;
import io.balsa.raft.spi.HandshakeResult;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.LinkUsage;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The link of one group on the connections that all groups of a host share.
 *
 * <ul>
 *   <li>Two nodes accept each other under the same rules as on connections of their own: {@link
 *       HandshakeIdentity#check}.
 *   <li>The number of a channel depends on the incarnations of both nodes. A packet for an earlier
 *       node of the same group, or from one, therefore has no receiver.
 *   <li>The methods without a modifier are called under the lock of the {@link HostLink}.
 * </ul>
 */
final class SharedLink implements Transport.Link {
  /** The time after which the link forgets a former member that is gone. */
  static final Duration MEMORY = Duration.ofMinutes(10);

  private final HostLink host;
  private final String group;
  private final Transport.Receiver receiver;

  /** Carries the requests of clients, and no packets. */
  private final Transport.Link clients;

  private HandshakeIdentity self;
  private boolean closed;
  private volatile Map<NodeId, Member> peers = Map.of();

  /** The peers, and other nodes that have presented themselves. */
  volatile Map<NodeId, RemoteNode> remotes = new TreeMap<>();

  SharedLink(
      HostLink host,
      String group,
      HandshakeIdentity self,
      Transport.Receiver receiver,
      Transport.Link clients) {
    this.host = host;
    this.group = group;
    this.self = self;
    this.receiver = receiver;
    this.clients = clients;
  }

  String group() {
    return group;
  }

  Transport.Receiver receiver() {
    return receiver;
  }

  private boolean has(NodeId peer) {
    return peers.containsKey(peer);
  }

  /** Returns the member on another host, or null. */
  Member peer(NodeId id) {
    return peers.get(id);
  }

  Collection<Member> peers() {
    return peers.values();
  }

  // ---- called by the node

  @Override
  public void introduce(Identity identity, boolean hasLog) {
    clients.introduce(identity, hasLog);
    synchronized (host) {
      self = new HandshakeIdentity(identity, hasLog);
    }
  }

  @Override
  public void setPeers(Collection<Member> members) {
    synchronized (host) {
      if (closed) {
        return;
      }
      Map<NodeId, Member> next = new TreeMap<>();
      members.stream().filter(m -> !m.id().equals(id())).forEach(m -> next.put(m.id(), m));
      next.keySet().forEach(this::remote);
      Map<NodeId, Member> before = peers;
      peers = next;
      forgetFormerPeers();
      for (RemoteNode remote : remotes.values()) {
        if (remote.presented != null) {
          decide(remote);
        }
      }
      host.onPeersChanged(this, before);
    }
  }

  private void forgetFormerPeers() {
    long now = host.nanoTime();
    Map<NodeId, RemoteNode> known = new TreeMap<>(remotes);
    known
        .values()
        .removeIf(
            remote ->
                !has(remote.id)
                    && remote.presented == null
                    && now - remote.closedSince >= MEMORY.toNanos());
    remotes = known;
  }

  @Override
  public boolean send(NodeId to, Packet packet) {
    RemoteNode remote = remotes.get(to);
    return remote != null
        && remote.outbound != 0
        && (remote.isOpen || !packet.expectsOutcome())
        && host.link.send(remote.outbound, to, packet);
  }

  @Override
  public boolean requestPiece(NodeId to, Packet.SnapshotRequest request, long bytes) {
    RemoteNode remote = remotes.get(to);
    return remote != null
        && remote.outbound != 0
        && host.downloads.tryBegin(group, bytes, host.nanoTime())
        && send(to, request);
  }

  @Override
  public List<UnreachablePeer> unreachablePeers() {
    List<UnreachablePeer> unreachable = List.of();
    for (NodeId peer : peers.keySet()) {
      RemoteNode remote = remotes.get(peer);
      if (!remote.isOpen) {
        unreachable = unreachable.isEmpty() ? new ArrayList<>() : unreachable;
        Duration duration = Duration.ofNanos(host.nanoTime() - remote.closedSince);
        unreachable.add(new UnreachablePeer(peer, host.whyUnreachable(remote, group), duration));
      }
    }
    return unreachable;
  }

  @Override
  public boolean reportsSilence() {
    return true;
  }

  @Override
  public List<NodeStatus.Problem> problems() {
    return clients.problems();
  }

  @Override
  public LinkUsage usage() {
    LinkUsage own = clients.usage();
    return new LinkUsage(host.link.usage().queuedBytes(), own.clients(), own.certificateExpiry());
  }

  @Override
  public void close(String reason) {
    leave();
    clients.close(reason);
  }

  @Override
  public void close() {
    leave();
    clients.close();
  }

  /** Can be repeated after an error in any step. */
  private void leave() {
    synchronized (host) {
      closed = true;
      host.onClosed(this);
      for (RemoteNode remote : remotes.values()) {
        host.removeChannel(remote);
      }
      peers = Map.of();
      remotes = new TreeMap<>();
    }
    host.reportClosedGroups();
  }

  // ---- called by the host

  private NodeId id() {
    return self.identity().nodeId();
  }

  private UUID incarnation() {
    return self.identity().incarnation();
  }

  private RemoteNode remote(NodeId id) {
    RemoteNode known = remotes.get(id);
    if (known == null) {
      known = new RemoteNode(id, host.nanoTime());
      Map<NodeId, RemoteNode> more = new TreeMap<>(remotes);
      more.put(id, known);
      remotes = more;
    }
    return known;
  }

  /**
   * Returns the identity that this node must present to another host, or null if the other host
   * knows it, or has nothing to do with this group.
   */
  Packet.HostedGroup due(NodeId to) {
    RemoteNode remote = remotes.get(to);
    if (remote == null
        || remote.presented == null && !peers.containsKey(to) && !mustReconnect(remote)
        || remote.isOpen && identity(remote).equals(remote.sent)) {
      return null;
    }
    return send(remote, host.nanoTime());
  }

  /**
   * Returns whether this node tells another one about a lost connection. A removed node has no
   * peers, but the leader that adds it again must reach it.
   */
  private boolean mustReconnect(RemoteNode remote) {
    return remote.isLost && host.isConnected(remote.id);
  }

  private Packet.HostedGroup send(RemoteNode to, long now) {
    to.sent = identity(to);
    to.sentAt = now;
    return to.sent;
  }

  private Packet.HostedGroup identity(RemoteNode to) {
    Identity own = self.identity();
    UUID accepted = to.inbound == 0 ? null : to.presented.incarnation();
    return new Packet.HostedGroup(
        group, own.clusterId(), own.incarnation(), self.hasLog(), accepted);
  }

  /** Returns the response to the identity of a node, or null if that node needs none. */
  Packet.HostedGroup onPresented(NodeId from, Packet.HostedGroup identity) {
    RemoteNode remote = remote(from);
    Packet.HostedGroup before = remote.presented;
    remote.isLost = false;
    if (identity.incarnation() == null || identity.clusterId() == null) {
      onDisconnected(from);
      return null;
    } else if (identity.accepted() != null && !identity.accepted().equals(incarnation())) {
      return response(remote); // it was sent to an earlier node, perhaps by an earlier node
    }
    boolean isNew =
        before == null
            || !before.incarnation().equals(identity.incarnation())
            || !before.clusterId().equals(identity.clusterId())
            || before.hasLog() != identity.hasLog();
    if (before != null && !before.incarnation().equals(identity.incarnation())) {
      onDisconnected(from);
    }
    remote.presented = identity;
    boolean wasOpen = remote.isOpen;
    HandshakeResult result = decide(remote);
    if (wasOpen && !remote.isOpen && result == HandshakeResult.GRANTED) {
      receiver.disconnected(from); // the other host has lost the connection, and dropped packets
    }
    // A node that is not accepted presents itself again and again, until a leader adds it. The
    // acceptance is an event, too: it wakes a leader at rest, which can now reach the other node.
    if ((isNew || !wasOpen || !remote.isOpen) && result != HandshakeResult.OTHER_CLUSTER) {
      receiver.peerIdentified(from, identity.incarnation(), identity.hasLog());
    }
    return response(remote);
  }

  /**
   * Returns the identity of this node if the other node may not know it. That node may have lost
   * the connection, or missed an earlier response.
   */
  private Packet.HostedGroup response(RemoteNode to) {
    long now = host.nanoTime();
    boolean isRecent = now - to.sentAt < HostLink.REPEAT_NANOS / 2;
    return isRecent && identity(to).equals(to.sent) ? null : send(to, now);
  }

  /** Decides whether this node accepts the packets of another one. */
  private HandshakeResult decide(RemoteNode remote) {
    Packet.HostedGroup other = remote.presented;
    Identity identity = new Identity(other.clusterId(), remote.id, other.incarnation());
    Member peer = peers.get(remote.id);
    HandshakeResult result =
        self.check(
            new HandshakeIdentity(identity, other.hasLog()),
            peer != null,
            peer == null ? null : peer.incarnation(),
            null);
    boolean wasAccepted = remote.inbound != 0;
    if (result == HandshakeResult.GRANTED) {
      host.addChannel(this, remote, incarnation());
      remote.refusal = "";
    } else {
      host.removeChannel(remote);
      remote.refusal = describe(result, other);
      if (wasAccepted && peer != null) {
        receiver.disconnected(remote.id);
      }
    }
    remote.setOpen(
        result == HandshakeResult.GRANTED && incarnation().equals(other.accepted()),
        host.nanoTime());
    return result;
  }

  private String describe(HandshakeResult refusal, Packet.HostedGroup other) {
    return switch (refusal) {
      case OTHER_CLUSTER ->
          self.hasLog()
              ? "it belongs to cluster "
                  + other.clusterId()
                  + ", not "
                  + self.identity().clusterId()
              : "it was started with another list of members, or another digest() of its state";
      case OTHER_INCARNATION ->
          "it has lost its data, or uses another directory. Wait: the leader will add it again";
      default -> "it is not among the members that this node knows";
    };
  }

  /** The connection to a host is lost. */
  void onLost(NodeId other) {
    RemoteNode remote = remotes.get(other);
    if (remote != null && remote.presented != null) {
      remote.isLost = true;
    }
    onDisconnected(other);
  }

  private void onDisconnected(NodeId other) {
    RemoteNode remote = remotes.get(other);
    if (remote != null) {
      host.removeChannel(remote);
      remote.sent = null;
      remote.setOpen(false, host.nanoTime());
      if (remote.presented != null) {
        receiver.disconnected(other);
        remote.presented = null; // last, so that the call can be repeated after an error
      }
    }
  }
}
