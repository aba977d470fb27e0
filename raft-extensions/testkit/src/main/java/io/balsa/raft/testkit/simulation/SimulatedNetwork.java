package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.StateMachine;
import io.balsa.raft.core.Message;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.testkit.schedule.DurationDistribution;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The simulated network: one link in each direction between any two hosts.
 *
 * <ul>
 *   <li>Messages of the algorithm are lost, delayed, reordered or duplicated. They may reach a
 *       later process of the receiver.
 *   <li>Other packets are lost or delayed, but never duplicated. They reach only the process that
 *       they were sent to, as on a connection.
 *   <li>Each side of a connection has its own view of it. The connection to a process that has lost
 *       its power stays open for some seconds, even after the restarted process has connected.
 * </ul>
 */
final class SimulatedNetwork<M extends StateMachine> {
  /** One direction between two hosts. */
  private static final class OneWayLink {
    long cutUntil;
    long silentUntil;
    long slowUntil;
    long lastArrival;
    Runnable lastAppend = () -> {};
  }

  /** Pause between attempts to connect to an unreachable host. */
  private static final long RETRY = RunParameters.SECOND;

  /** The number of attempts after which a connection to an ended process is closed. */
  private static final int SILENT_RETRIES = 4;

  private final SimulatedCluster<M> cluster;

  /** The end of the faults; before it, every message is delivered. */
  private long healedAt;

  private final SplittableRandom random;
  private final TreeMap<NodeId, Endpoint> endpoints = new TreeMap<>();
  private final TreeMap<NodeId, TreeMap<NodeId, OneWayLink>> network = new TreeMap<>();

  SimulatedNetwork(SimulatedCluster<M> cluster) {
    this.cluster = cluster;
    random = cluster.random().split();
  }

  PacketTransport transport(SimulatedProcess<M> process) {
    return new Endpoint(process);
  }

  private OneWayLink link(NodeId from, NodeId to) {
    return network
        .computeIfAbsent(from, id -> new TreeMap<>())
        .computeIfAbsent(to, id -> new OneWayLink());
  }

  // ---- faults of connections

  void cut(NodeId from, NodeId to, long until) {
    link(from, to).cutUntil = until;
  }

  /** Drops all messages, although the connection looks open. */
  void silence(NodeId from, NodeId to, long until) {
    link(from, to).silentUntil = until;
  }

  void slow(NodeId from, NodeId to, long until) {
    link(from, to).slowUntil = until;
  }

  /** Resets a connection; both ends notice. */
  void reset(NodeId a, NodeId b) {
    notifyDisconnect(a, b);
    notifyDisconnect(b, a);
  }

  /** Notifies most peers of the end of a process. */
  void notifyPeersOfEnd(NodeId gone) {
    for (NodeId id : endpoints.keySet()) {
      if (!id.equals(gone) && random.nextInt(4) > 0) {
        notifyDisconnect(id, gone);
      }
    }
  }

  void heal() {
    healedAt = cluster.timeline().now();
    network.clear();
  }

  /** Notifies a node that its connection to a peer is closed. */
  void notifyDisconnect(NodeId node, NodeId peer) {
    Endpoint endpoint = endpoints.get(node);
    Endpoint other = endpoints.get(peer);
    if (endpoint != null && other != null) {
      cluster.timeline().after(delay(), () -> endpoint.lose(other.self));
    }
  }

  private long delay() {
    return DurationDistribution.draw(
        random, cluster.parameters().messageDelay(), cluster.parameters().messageDelayTail());
  }

  /** Returns an action that delivers the leader's last AppendEntries messages once more. */
  Runnable lastAppends(NodeId leader) {
    List<Runnable> appends = new ArrayList<>();
    network
        .getOrDefault(leader, new TreeMap<>())
        .values()
        .forEach(link -> appends.add(link.lastAppend));
    return () -> appends.forEach(Runnable::run);
  }

  // ---- traffic

  private boolean send(Endpoint from, Endpoint receiver, long channel, Packet packet) {
    NodeId to = receiver.id();
    OneWayLink link = link(from.id(), to);
    long now = cluster.timeline().now();
    if (receiver.isClosed() || link.cutUntil > now) {
      return random.nextInt(4) == 0; // some connections still look open
    }
    from.process.queues().onSend(packet);
    if (link.silentUntil > now || random.nextDouble() < cluster.parameters().messageLoss()) {
      return true;
    }
    long delay = link.slowUntil > now ? 200 * delay() : delay();
    long arrival = now + delay;
    if (cluster.parameters().inOrder()) {
      arrival = Math.max(arrival, link.lastArrival);
      link.lastArrival = arrival;
    }
    Packet delivered = cluster.encodeAndDecode(from.convert(packet));
    cluster.timeline().at(arrival, () -> deliver(from, receiver, channel, delivered, now));
    if (delivered instanceof Packet.Raft raft && raft.message() instanceof Message.AppendEntries) {
      link.lastAppend = () -> repeat(from, to, channel, delivered);
    }
    if (delivered instanceof Packet.Raft
        && random.nextDouble() < cluster.parameters().duplicates()) {
      long again = arrival + random.nextLong(1 + longestReplay());
      cluster.timeline().at(again, () -> repeat(from, to, channel, delivered));
    }
    return true;
  }

  /** Messages on a slow link are lost some time after the faults have ended. */
  private void deliver(Endpoint from, Endpoint receiver, long channel, Packet packet, long sentAt) {
    if (sentAt >= healedAt || cluster.timeline().now() <= healedAt + RunParameters.LONGEST) {
      receiver.received(from, channel, packet);
    }
  }

  /** Duplicates arrive soon, or several terms later. */
  private long longestReplay() {
    long electionTimeout = cluster.parameters().electionTimeout().toNanos();
    return switch (random.nextInt(4)) {
      case 0, 1 -> 20 * cluster.parameters().messageDelay();
      case 2 -> 3 * electionTimeout;
      default -> 20 * electionTimeout;
    };
  }

  /** The channel decides whether a later process of the receiver takes the packet. */
  private void repeat(Endpoint from, NodeId to, long channel, Packet packet) {
    if (cluster.parameters().duplicates() > 0) {
      requireNonNull(endpoints.get(to)).received(from, channel, packet);
    }
  }

  /** Lets a process from outside connect to a host, present a node, and wait for the response. */
  void presentFromOutside(
      ProcessId foreigner, NodeId to, Packet identity, Consumer<Packet> responses) {
    Endpoint endpoint = requireNonNull(endpoints.get(to));
    if (endpoint.foreigners.putIfAbsent(foreigner, responses) == null) {
      endpoint.receiver.connected(foreigner);
      endpoint.receiver.received(foreigner, 0, cluster.encodeAndDecode(identity));
      cluster.counts().refused();
      cluster.timeline().after(RETRY / 2, () -> endpoint.loseForeigner(foreigner));
    }
  }

  /** Sends a request of a client to the main group on a host. */
  void request(NodeId node, ClientRequest request, Consumer<ClientResponse> reply) {
    requireNonNull(endpoints.get(node))
        .receiver
        .clientRequested("client", SimulatedProcess.MAIN_GROUP, request, reply);
  }

  private final class Endpoint implements PacketTransport {
    private final SimulatedProcess<M> process;
    private final TreeMap<ProcessId, Endpoint> connected = new TreeMap<>();
    private final TreeMap<ProcessId, Integer> silentRetries = new TreeMap<>();
    private final TreeMap<ProcessId, Consumer<Packet>> foreigners = new TreeMap<>();
    private List<NodeId> peers = List.of();

    @SuppressWarnings("NullAway.Init") // set by start
    private ProcessId self;

    @SuppressWarnings("NullAway.Init") // set by start
    private Receiver receiver;

    private boolean closed;

    private Endpoint(SimulatedProcess<M> process) {
      this.process = process;
    }

    private NodeId id() {
      return process.host().id();
    }

    boolean isClosed() {
      return closed || process.hasEnded();
    }

    @Override
    public void start(ProcessId id, String scope, Receiver listener) {
      self = id;
      receiver = listener;
      endpoints.put(id(), this);
      cluster.timeline().after(RETRY, this::retry);
    }

    void received(Endpoint from, long channel, Packet packet) {
      if (isClosed() || !connected.containsKey(from.self)) {
        return;
      }
      cluster.counts().delivered();
      if (packet instanceof Packet.SnapshotRequest m) {
        Endpoint loading =
            m.receiver() == null ? from : requireNonNull(endpoints.get(m.receiver()));
        cluster.faultInjector().onRequest(process.host(), loading.process.host());
      }
      receiver.received(from.self, channel, convert(packet));
    }

    private Packet convert(Packet packet) {
      return process.hasLaterRelease() ? LaterRelease.convert(packet) : packet;
    }

    private void retry() {
      if (!isClosed()) {
        for (Endpoint other : List.copyOf(connected.values())) {
          boolean isGone = other.isClosed() || !other.connected.containsKey(self);
          if (isGone && silentRetries.merge(other.self, 1, Integer::sum) >= SILENT_RETRIES) {
            lose(other.self);
          }
        }
        dialAll();
        cluster.timeline().after(RETRY, this::retry);
      }
    }

    private void dialAll() {
      for (Endpoint other : List.copyOf(endpoints.values())) {
        if (other != this && peers.contains(other.id())) {
          dial(other);
        }
      }
    }

    /** A new connection replaces what is left of an earlier one, on both sides. */
    private void dial(Endpoint other) {
      boolean isOpen = connected.containsKey(other.self) && other.connected.containsKey(self);
      if (isOpen
          || isClosed()
          || other.isClosed()
          || link(id(), other.id()).cutUntil > cluster.timeline().now()) {
        return;
      }
      List.copyOf(connected.keySet()).stream()
          .filter(former -> former.node().equals(other.id()))
          .forEach(this::lose);
      other.lose(self);
      other.open(this);
      open(other);
    }

    private void open(Endpoint other) {
      if (!isClosed()) {
        connected.put(other.self, other);
        receiver.connected(other.self);
      }
    }

    /** Closes this side of a connection. The first attempt to connect again follows soon. */
    void lose(ProcessId other) {
      silentRetries.remove(other);
      if (!isClosed() && connected.remove(other) != null) {
        receiver.disconnected(other);
        cluster.timeline().after(RETRY / 20 + delay(), this::dialAll);
      }
    }

    void loseForeigner(ProcessId foreigner) {
      foreigners.remove(foreigner);
      if (!isClosed()) {
        receiver.disconnected(foreigner);
      }
    }

    @Override
    public boolean isLocal(Collection<Member> members) {
      return true;
    }

    @Override
    public void setPeers(Collection<Member> members) {
      List<NodeId> before = peers;
      peers = members.stream().map(Member::id).toList();
      for (NodeId former : before) {
        if (!peers.contains(former) && !former.equals(id())) {
          reset(id(), former);
        }
      }
      cluster.timeline().after(cluster.parameters().messageDelay(), this::dialAll);
    }

    @Override
    public boolean send(ProcessId to, long channel, Packet packet) {
      if (foreigners.containsKey(to)) {
        foreigners.get(to).accept(packet);
        return true;
      }
      process.host().countOperation();
      Endpoint other = isClosed() ? null : connected.get(to);
      return other != null && SimulatedNetwork.this.send(this, other, channel, packet);
    }

    @Override
    public void close() {
      if (!isClosed()) {
        closed = true;
        notifyPeersOfEnd(id());
      }
    }
  }
}
