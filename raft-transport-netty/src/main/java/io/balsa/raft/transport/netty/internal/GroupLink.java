package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.NodeStatus.Problem;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.UnreachablePeer;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.Failure;
import io.balsa.raft.spi.HandshakeIdentity;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.LinkUsage;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.transport.netty.codec.FrameDecoder;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.MalformedFrameException;
import io.balsa.raft.transport.netty.codec.OutboundFrame;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.codec.Wire;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The connections and peers of one group of a transport. Nodes connect to each other in both
 * directions, and each connection carries packets in both directions. So two nodes can exchange
 * packets if only one of them can reach the other one, or knows it.
 *
 * <ul>
 *   <li>The transport calls the receiver on the thread of the event loop only, and never after
 *       {@code closed} is set.
 *   <li>In {@code inbound}, each node has at most one connection per lane. All connections from and
 *       to a node belong to the same incarnation. Some of these nodes are not in {@code peers}:
 *       former members, or members that this node does not know yet.
 *   <li>{@code peers} and {@code inbound} change on the thread of the event loop only.
 * </ul>
 */
public final class GroupLink implements Transport.Link {
  private static final BackgroundLogger LOG = new BackgroundLogger(GroupLink.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final String group;
  private final NodeId id;
  private final Transport.Receiver receiver;
  final GroupRegistry groups;
  private final Reactor reactor;
  private final List<InboundConnection> inbound = new CopyOnWriteArrayList<>();
  private final Set<ClientConnection> clients = ConcurrentHashMap.newKeySet();
  private final DuplicateIdentity duplicateIdentity;
  private final PeerAdmission admission;
  private final String address;
  private volatile HandshakeIdentity identity;
  private volatile Map<NodeId, Peer> peers = Map.of();
  private volatile boolean closed;

  public GroupLink(
      String group,
      Identity identity,
      String address,
      boolean hasLog,
      Transport.Receiver receiver,
      GroupRegistry groups,
      Reactor reactor) {
    this.group = group;
    this.id = identity.nodeId();
    this.identity = new HandshakeIdentity(identity, hasLog);
    this.address = address;
    this.receiver = receiver;
    this.groups = groups;
    this.reactor = reactor;
    TransportLimits limits = reactor.limits();
    long aliveNanos = 2 * limits.keepAlive().toNanos();
    long exclusionNanos = 2 * limits.silence().toNanos();
    var duplicates = new DuplicateProcesses(System::nanoTime, aliveNanos, exclusionNanos);
    this.admission = new PeerAdmission(this, duplicates);
    this.duplicateIdentity = new DuplicateIdentity(exclusionNanos);
  }

  String group() {
    return group;
  }

  /** Returns the beginning of each log line: the name of the group and the id of the node. */
  String name() {
    return group + "/" + id;
  }

  NodeId self() {
    return id;
  }

  BackgroundLogger rateLimitedLog() {
    return groups.rateLimitedLog();
  }

  @Override
  public void introduce(Identity newIdentity, boolean hasLog) {
    if (!newIdentity.nodeId().equals(id)) {
      throw new IllegalArgumentException(
          "node " + id + " cannot change its id to " + newIdentity.nodeId());
    }
    identity = new HandshakeIdentity(newIdentity, hasLog);
  }

  // ---- outbound connections

  @Override
  public void setPeers(Collection<Member> members) {
    List<Member> others = members.stream().filter(member -> !member.id().equals(id)).toList();
    others.forEach(member -> HostPort.parse(member.address())); // throws if it is invalid
    reactor.execute(() -> changePeers(others));
  }

  private void changePeers(List<Member> members) {
    if (closed) {
      return;
    }
    Map<NodeId, Peer> before = peers;
    Map<NodeId, Peer> after = new HashMap<>();
    List<Peer> added = new ArrayList<>();
    for (Member member : members) {
      HostPort address = HostPort.parse(member.address());
      Peer peer = before.get(member.id());
      if (peer == null || !peer.address().equals(address)) {
        peer = new Peer(this, member.id(), address, reactor);
        added.add(peer);
      }
      peer.pin(member.incarnation());
      after.put(member.id(), peer);
    }
    peers = after;
    before.values().stream().filter(peer -> after.get(peer.id()) != peer).forEach(Peer::close);
    for (InboundConnection connection : inbound) {
      Peer peer = after.get(connection.from());
      boolean isRemoved = peer == null && before.containsKey(connection.from());
      if (isRemoved || peer != null && !peer.mayBe(connection.incarnation())) {
        connection.close();
      }
    }
    added.forEach(Peer::connect);
  }

  @Override
  public boolean send(NodeId to, Packet packet) {
    return send(0, to, packet);
  }

  @Override
  public boolean send(long channel, NodeId to, Packet packet) {
    if (closed || duplicateIdentity.isRefused()) {
      return false;
    }
    OutboundFrame frame = new OutboundFrame(channel, packet);
    PacketSender sender = sender(to, frame.lane());
    return sender != null && sender.offer(frame);
  }

  /** Prefers the connection that this node has opened. Returns null without any connection. */
  private PacketSender sender(NodeId to, Lane lane) {
    Peer peer = peers.get(to);
    PacketSender own = peer == null ? null : peer.sender(lane);
    if (own != null) {
      return own;
    }
    return connectionsFrom(to).stream()
        .filter(connection -> connection.hello().lane() == lane)
        .map(InboundConnection::sender)
        .findFirst()
        .orElse(null);
  }

  @Override
  public List<UnreachablePeer> unreachablePeers() {
    return peers.values().stream()
        .map(Peer::unreachable)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(UnreachablePeer::id))
        .toList();
  }

  @Override
  public List<Problem> problems() {
    List<Problem> problems = new ArrayList<>(reactor.security().problems());
    problems.addAll(reactor.problems.current());
    return List.copyOf(problems);
  }

  @Override
  public LinkUsage usage() {
    Map<NodeId, Long> queued = new TreeMap<>();
    peers.values().forEach(peer -> queued.put(peer.id(), peer.queuedBytes()));
    return new LinkUsage(queued, clients.size(), reactor.security().certificateExpiry());
  }

  Hello helloTo(NodeId target, Lane lane) {
    return new Hello(
        Wire.MIN_VERSION,
        Wire.MAX_VERSION,
        Hello.PEER,
        lane,
        target,
        reactor.process(),
        group,
        identity);
  }

  /** Describes the members with which this node was started, as long as it has no log. */
  String membersForLog() {
    Map<NodeId, String> members = new TreeMap<>(Map.of(id, address));
    peers.values().forEach(peer -> members.put(peer.id(), peer.address().toString()));
    return "node " + id + " has " + members.entrySet();
  }

  // ---- inbound connections

  HandshakeIdentity identity() {
    return identity;
  }

  /** Called when a peer is connected to another process with this node's identity. */
  void refusedAsDuplicate(NodeId peer, String reason) {
    if (duplicateIdentity.refusedBy(peer)) {
      LOG.error("{}: this node neither votes nor acknowledges entries: {}", name(), reason);
      inbound.forEach(InboundConnection::close);
      peers.values().forEach(Peer::reconnect);
    }
  }

  DuplicateIdentity duplicateIdentity() {
    return duplicateIdentity;
  }

  PeerAdmission admission() {
    return admission;
  }

  /** Returns the peer with this id, or null if the node is not in the configuration. */
  Peer peer(NodeId node) {
    return peers.get(node);
  }

  /** Returns the open inbound connections of a node. */
  List<InboundConnection> connectionsFrom(NodeId node) {
    return inbound.stream().filter(c -> c.from().equals(node)).toList();
  }

  /** Returns the incarnation of a node's open connections, or null without any. */
  UUID connectedIncarnation(NodeId node) {
    List<InboundConnection> connections = connectionsFrom(node);
    Peer peer = peers.get(node);
    if (!connections.isEmpty()) {
      return connections.get(0).incarnation();
    }
    return peer == null ? null : peer.connectedIncarnation();
  }

  /**
   * Adds an open connection. It replaces an earlier one of the same lane, which the peer has
   * abandoned.
   */
  void accepted(InboundConnection added) {
    boolean replacesProcess = false;
    for (InboundConnection previous : connectionsFrom(added.from())) {
      boolean isOtherProcess = previous.hello().process() != added.hello().process();
      if (previous.hello().lane() == added.hello().lane() || isOtherProcess) {
        previous.close();
        replacesProcess |= isOtherProcess;
      }
    }
    inbound.add(added);
    Peer peer = peers.get(added.from());
    if (replacesProcess && peer != null) {
      peer.reconnect();
    }
  }

  void closed(InboundConnection connection) {
    if (inbound.remove(connection)) {
      disconnected(connection.from());
    }
  }

  /**
   * Continues attempts to connect that an error has ended, and forgets the connections whose end an
   * error has hidden. Called periodically.
   */
  public void checkConnections() {
    inbound.forEach(AcceptedConnection::endIfClosed);
    clients.forEach(AcceptedConnection::endIfClosed);
    peers.values().forEach(Peer::checkAttempts);
  }

  // ---- clients

  void addClient(ClientConnection client) {
    if (closed) {
      client.close();
    } else {
      clients.add(client);
    }
  }

  void removeClient(ClientConnection client) {
    clients.remove(client);
  }

  void onRequest(String client, ClientRequest request, Consumer<ClientResponse> reply) {
    if (closed) {
      reply.accept(
          new ClientResponse.Failed(
              Failure.UNAVAILABLE, "node " + id + " has left group " + group));
      return;
    }
    try {
      receiver.clientRequested(client, request, reply);
    } catch (RuntimeException e) {
      LOG.error("{}: internal error while processing a client's request, please report", name(), e);
      reply.accept(new ClientResponse.Failed(Failure.UNKNOWN, "internal error on node " + id));
    }
  }

  // ---- calls to the receiver

  /** Processes a frame of an open connection, whichever side has opened it. */
  void onFrame(NodeId from, ByteBuf frame) throws MalformedFrameException {
    if (frame.isReadable() && !duplicateIdentity.isRefused()) {
      FrameDecoder.Frame decoded = FrameDecoder.decode(frame);
      Packet packet = decoded.packet();
      if (packet != null && decoded.channel() == 0) {
        tell(from, node -> node.received(from, packet));
      } else if (packet != null) {
        tell(from, node -> node.received(decoded.channel(), from, packet));
      }
    }
  }

  /**
   * Reports the incarnation of a node. Another incarnation is ignored while the old one is
   * connected.
   */
  void reportIdentity(NodeId node, UUID incarnation, boolean hasLog) {
    UUID connected = connectedIncarnation(node);
    if (connected == null || connected.equals(incarnation)) {
      tell(node, own -> own.peerIdentified(node, incarnation, hasLog));
    }
  }

  void disconnected(NodeId peer) {
    tell(peer, node -> node.disconnected(peer));
  }

  /** Calls the receiver. An exception of the receiver does not end the connection. */
  private void tell(NodeId peer, Consumer<Transport.Receiver> call) {
    if (!closed) {
      try {
        call.accept(receiver);
      } catch (RuntimeException e) {
        LOG.error("{}: internal error after an event of {}, please report", name(), peer, e);
      }
    }
  }

  /** Called when the thread of the transport has ended. */
  public void stopped() {
    if (!closed) {
      receiver.stopped(failure());
    }
  }

  private String failure() {
    return "an error has ended the transport: " + reactor.failure() + ". Restart the process";
  }

  /** Called when the transport is closed. A node has usually closed its link before. */
  public void onTransportClosed() {
    if (!closed) {
      receiver.stopped(
          "the transport was closed while this node was running. Give each node or host its own"
              + " transport, which it closes itself");
    }
    close();
  }

  @Override
  public void close(String reason) {
    closed = true;
    groups.remove(this, reason);
    disconnect();
  }

  @Override
  public void close() {
    close(null);
  }

  private void disconnect() {
    if (!reactor.isRunning() && !reactor.isClosed()) {
      reactor.execute(this::closeConnections); // Netty may throw, which would hide the first fault
    } else if (peers.isEmpty() && inbound.isEmpty() && clients.isEmpty()) {
      reactor.execute(this::closeConnections); // a host has thousands of such groups
    } else if (!reactor.call(this::closeConnections, CLOSE_TIMEOUT)) {
      LOG.warn(
          "{}: closing the connections of this node takes long, because the thread of the"
              + " transport is busy",
          name());
    }
  }

  private void closeConnections() {
    closed = true;
    peers.values().forEach(Peer::close);
    peers = Map.of();
    inbound.forEach(connection -> connection.sender().finish());
    inbound.forEach(InboundConnection::close);
    inbound.clear();
    List.copyOf(clients).forEach(ClientConnection::close);
  }
}
