package io.balsa.raft.internal.host;

import io.balsa.raft.GroupSummary;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.UnreachablePeer;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Failure;
import io.balsa.raft.spi.HandshakeIdentity;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The connections of a host to the other hosts, which all its groups share.
 *
 * <ul>
 *   <li>Hosts connect as the members of a group of their own, {@link #HOSTS}.
 *   <li>Over these connections, the nodes of each group present their identities to each other:
 *       {@link Packet.HostedGroups}. After a loss, a host repeats them.
 *   <li>No packet is sent under the lock.
 * </ul>
 */
public final class HostLink implements Transport.Receiver {
  /** The name of the group of all hosts. No other group can have it. */
  public static final String HOSTS = "(hosts)";

  private static final BackgroundLogger LOG = new BackgroundLogger(HostLink.class);
  private static final UUID CLUSTER =
      UUID.nameUUIDFromBytes("balsa hosts".getBytes(StandardCharsets.UTF_8));

  /** The maximum number of identities in a packet. */
  private static final int MAX_IDENTITIES = 256;

  /** The time between two attempts to present identities. */
  private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

  /** The time after which a host repeats an identity that the other host has not accepted. */
  static final long REPEAT_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * The number of ticks of a host in an election timeout. At each tick, the host sends a heartbeat
   * to each other host, and the event loops catch up with their own ticks. So the tick is just
   * shorter than the interval between two heartbeats of a leader.
   */
  public static final int TICKS = 12;

  /** The ticks without a heartbeat after which a host counts as disconnected. */
  private static final int SILENT_TICKS = 2 * TICKS;

  /** The ticks for which a host tries one address of another host. */
  static final int ADDRESS_TICKS = 5 * TICKS;

  /** The sender and the receiver of the packets on a channel. */
  private record Channel(NodeId from, String group, Transport.Receiver to) {}

  private final NodeId self;
  private final Transport transport;
  private final Environment environment;
  private final Supplier<List<GroupSummary>> summaries;
  private final Map<Long, Channel> channels = new ConcurrentHashMap<>();
  private final Map<String, SharedLink> groups = new LinkedHashMap<>();

  /** For each host, the time at which all groups check whether it knows their identities. */
  private final Map<NodeId, Long> dueAt = new TreeMap<>();

  /** The groups whose identity or members have changed since the latest tick. */
  private final Set<SharedLink> changed = new LinkedHashSet<>();

  /** The connected hosts, with the ticks since their latest heartbeats. */
  private final Map<NodeId, Integer> silentTicks = new TreeMap<>();

  /** The processes of the connected hosts, each with a number of its own. */
  private final Map<NodeId, UUID> processes = new TreeMap<>();

  /**
   * For each host, the closed groups of which it does not know yet. Changed also without the lock.
   */
  private final Map<NodeId, Set<String>> unreported = new ConcurrentSkipListMap<>();

  private final Map<NodeId, Member> hosts = new TreeMap<>();
  private int addressTicks;

  final DownloadTurns downloads = new DownloadTurns();

  /** Carries the packets of all groups. Null until the first group has joined. */
  volatile Transport.Link link;

  /**
   * Creates the link. The first group opens the connections.
   *
   * @param self the id of this host
   * @param transport carries the packets of all groups, and the requests of clients
   * @param environment the source of the time
   * @param summaries returns the state of all groups, for operators
   */
  public HostLink(
      NodeId self,
      Transport transport,
      Environment environment,
      Supplier<List<GroupSummary>> summaries) {
    this.self = self;
    this.transport = transport;
    this.environment = environment;
    this.summaries = summaries;
  }

  /** Joins a group; see {@link Transport#join}. */
  Transport.Link join(
      String group, Identity identity, String address, boolean hasLog, Transport.Receiver receiver)
      throws IOException {
    connect(address);
    Transport.Link clients =
        transport.join(group, identity, address, hasLog, new ClientsOnly(receiver));
    SharedLink joined =
        new SharedLink(this, group, new HandshakeIdentity(identity, hasLog), receiver, clients);
    synchronized (this) {
      groups.put(group, joined);
    }
    return joined;
  }

  private synchronized void connect(String address) throws IOException {
    if (link == null) {
      RandomGenerator random = environment.random();
      UUID process = new UUID(random.nextLong(), random.nextLong());
      Identity identity = new Identity(CLUSTER, self, process);
      link = transport.join(HOSTS, identity, address, true, this);
    }
  }

  /**
   * Called at each tick. Sends heartbeats, and presents the identities that are due. During a pause
   * of this process, no host becomes silent, because there are no ticks.
   */
  public void tick(long now) {
    Map<NodeId, List<Packet.HostedGroup>> due = new TreeMap<>();
    List<NodeId> receivers;
    synchronized (this) {
      receivers = List.copyOf(hosts.keySet());
      if (!receivers.isEmpty() && ++addressTicks >= ADDRESS_TICKS) {
        addressTicks = 0;
        tryOtherAddresses();
      }
      silentTicks.replaceAll((host, silent) -> silent + 1);
      List.copyOf(silentTicks.keySet()).stream()
          .filter(host -> silentTicks.get(host) > SILENT_TICKS)
          .forEach(this::disconnected);
      Set<NodeId> others = new TreeSet<>(dueAt.keySet());
      others.addAll(receivers);
      others.forEach(host -> due.put(host, due(host, now)));
      changed.clear();
      unreported.entrySet().removeIf(e -> e.getValue().isEmpty() || !hosts.containsKey(e.getKey()));
    }
    reportClosedGroups();
    receivers.forEach(host -> link.send(host, new Packet.HostedGroups(List.of())));
    due.forEach(
        (host, identities) -> {
          if (!present(host, identities)) {
            dueSoon(host, now + RETRY_NANOS);
          }
        });
  }

  /** Followers at rest wake only by this report, so it is repeated until the transport takes it. */
  void reportClosedGroups() {
    for (Map.Entry<NodeId, Set<String>> host : unreported.entrySet()) {
      for (String group : host.getValue()) {
        if (!present(
            host.getKey(), List.of(new Packet.HostedGroup(group, null, null, false, null)))) {
          break;
        }
        host.getValue().remove(group);
      }
    }
  }

  /** Returns the identities to present now. They are checked again, because any can be lost. */
  private List<Packet.HostedGroup> due(NodeId to, long now) {
    boolean isDue = dueAt.containsKey(to) && now - dueAt.get(to) >= 0;
    List<Packet.HostedGroup> identities =
        (isDue ? groups.values() : changed)
            .stream().map(group -> group.due(to)).filter(Objects::nonNull).toList();
    if (isDue) {
      dueAt.remove(to);
    }
    if (!identities.isEmpty()) {
      dueSoon(to, now + REPEAT_NANOS);
    }
    return identities;
  }

  private synchronized void dueSoon(NodeId host, long at) {
    dueAt.merge(host, at, Math::min);
  }

  /** Sends identities to a host. Returns false if some of them were certainly dropped. */
  private boolean present(NodeId to, List<Packet.HostedGroup> identities) {
    boolean isSent = true;
    for (int i = 0; i < identities.size() && isSent; i += MAX_IDENTITIES) {
      int end = Math.min(identities.size(), i + MAX_IDENTITIES);
      isSent = link.send(to, new Packet.HostedGroups(identities.subList(i, end)));
    }
    return isSent;
  }

  // ---- called by the groups

  long nanoTime() {
    return environment.nanoTime();
  }

  /**
   * Called under the lock. A host first tries the address of the latest change.
   *
   * @param before the former peers of the group
   */
  void onPeersChanged(SharedLink group, Map<NodeId, Member> before) {
    changed.add(group);
    boolean isNew = false;
    for (Member peer : group.peers()) {
      Member known = hosts.get(peer.id());
      boolean hasMoved = !before.getOrDefault(peer.id(), peer).address().equals(peer.address());
      if (known == null || hasMoved && !known.address().equals(peer.address())) {
        hosts.put(peer.id(), peer.withIncarnation(null));
        addressTicks = 0;
        isNew = true;
      }
    }
    boolean isOld = hosts.keySet().removeIf(host -> members(host).findAny().isEmpty());
    if (isNew || isOld) {
      link.setPeers(List.copyOf(hosts.values()));
    }
  }

  /**
   * Tries the next address of each host that is not reached. Groups disagree about the address
   * after a mistake, or if the host has moved and only some groups were changed. Forgets such a
   * host if its groups were closed.
   */
  private void tryOtherAddresses() {
    Set<NodeId> missing = new TreeSet<>(hosts.keySet());
    missing.removeAll(silentTicks.keySet());
    link.unreachablePeers().forEach(peer -> missing.add(peer.id()));
    boolean isChanged =
        hosts
            .keySet()
            .removeIf(host -> missing.contains(host) && members(host).findAny().isEmpty());
    missing.retainAll(hosts.keySet());
    for (NodeId host : missing) {
      TreeSet<String> addresses = new TreeSet<>(members(host).map(Member::address).toList());
      String tried = hosts.get(host).address();
      addresses.remove(tried);
      if (!addresses.isEmpty()) {
        String next = Objects.requireNonNullElse(addresses.higher(tried), addresses.first());
        hosts.put(host, new Member(host, next));
        isChanged = true;
      }
    }
    if (isChanged) {
      link.setPeers(List.copyOf(hosts.values()));
    }
  }

  private Stream<Member> members(NodeId host) {
    return groups.values().stream().map(group -> group.peer(host)).filter(Objects::nonNull);
  }

  /** Returns whether a host has sent a heartbeat lately. Called under the lock. */
  boolean isConnected(NodeId other) {
    return silentTicks.containsKey(other);
  }

  /** Called under the lock. */
  void onClosed(SharedLink group) {
    for (NodeId host : group.remotes.keySet()) {
      unreported.putIfAbsent(host, new ConcurrentSkipListSet<>());
      unreported.get(host).add(group.group());
    }
    groups.remove(group.group(), group);
    changed.remove(group);
  }

  /** Opens the channels between a node of this host and a node of another host. */
  void addChannel(SharedLink group, RemoteNode remote, UUID own) {
    UUID other = remote.presented.incarnation();
    long inbound = channel(other, own);
    if (remote.inbound != inbound) {
      removeChannel(remote);
      channels.put(inbound, new Channel(remote.id, group.group(), group.receiver()));
      remote.inbound = inbound;
      remote.outbound = channel(own, other);
    }
  }

  void removeChannel(RemoteNode remote) {
    channels.remove(remote.inbound);
    remote.inbound = 0;
    remote.outbound = 0;
  }

  /** Returns the number of the channel from one node to another: 63 bits, and not 0. */
  private static long channel(UUID from, UUID to) {
    long sender = from.getMostSignificantBits() ^ from.getLeastSignificantBits();
    long receiver = to.getMostSignificantBits() ^ to.getLeastSignificantBits();
    long mixed = (sender * 0x9E3779B97F4A7C15L) ^ Long.rotateLeft(receiver, 32);
    return Math.max(1, mixed >>> 1);
  }

  String whyUnreachable(RemoteNode remote, String group) {
    for (UnreachablePeer host : link.unreachablePeers()) {
      if (host.id().equals(remote.id)) {
        return host.reason();
      }
    }
    if (!remote.refusal.isEmpty()) {
      return remote.refusal;
    }
    if (remote.outbound != 0) {
      return "node " + remote.id + " does not accept this node yet";
    }
    return remote.isLost
        ? "host " + remote.id + " has not announced group " + group + " since it reconnected"
        : "host " + remote.id + " does not run group " + group;
  }

  /** Returns the nodes that do not take part in a group although their hosts run. */
  public synchronized List<UnreachablePeer> missingNodes(String group) {
    SharedLink open = groups.get(group);
    return open == null
        ? List.of()
        : open.unreachablePeers().stream().filter(peer -> isConnected(peer.id())).toList();
  }

  // ---- called by the transport

  @Override
  public void received(long channel, NodeId from, Packet packet) {
    Channel open = channels.get(channel);
    if (open != null && open.from.equals(from)) {
      if (packet instanceof Packet.SnapshotPiece) {
        downloads.end(open.group);
      }
      open.to.received(from, packet);
    }
  }

  @Override
  public void received(NodeId from, Packet packet) {
    if (packet instanceof Packet.HostedGroups m) {
      List<Packet.HostedGroup> responses = new ArrayList<>();
      synchronized (this) {
        if (silentTicks.put(from, 0) == null) {
          dueAt.put(from, nanoTime());
        }
        for (Packet.HostedGroup identity : m.groups()) {
          SharedLink group = groups.get(identity.name());
          Packet.HostedGroup response = group == null ? null : group.onPresented(from, identity);
          if (response != null) {
            responses.add(response);
          }
        }
        if (!m.groups().isEmpty()) {
          dueAt.putIfAbsent(from, nanoTime() + REPEAT_NANOS); // if the responses are lost
        }
      }
      present(from, responses);
    }
  }

  @Override
  public void clientRequested(
      String client, ClientRequest request, Consumer<ClientResponse> reply) {
    reply.accept(
        request instanceof ClientRequest.Groups
            ? new ClientResponse.Groups(summaries.get())
            : new ClientResponse.Failed(Failure.REFUSED, "name one of the groups of this host"));
  }

  /** A restarted host knows no groups, even if this host has not noticed the end of the process. */
  @Override
  public synchronized void peerIdentified(NodeId host, UUID process, boolean hasLog) {
    if (!process.equals(processes.getOrDefault(host, process))) {
      disconnected(host);
    }
    processes.put(host, process);
    dueAt.put(host, nanoTime());
  }

  @Override
  public synchronized void disconnected(NodeId host) {
    groups.values().forEach(group -> group.onLost(host));
    processes.remove(host);
    silentTicks.remove(host);
    dueAt.put(host, nanoTime());
  }

  @Override
  public synchronized void stopped(String reason) {
    groups.values().forEach(group -> group.receiver().stopped(reason));
  }

  /**
   * Closes the connections. The groups are closed. Holds no lock, because the transport waits for
   * its thread, which may be in a method of this class.
   */
  public void close() {
    if (link != null) {
      link.close();
    }
  }

  /** Receives the requests of clients. The packets of the group have another way. */
  private record ClientsOnly(Transport.Receiver group) implements Transport.Receiver {
    @Override
    public void clientRequested(
        String client, ClientRequest request, Consumer<ClientResponse> reply) {
      group.clientRequested(client, request, reply);
    }

    @Override
    public void received(NodeId from, Packet packet) {}

    @Override
    public void peerIdentified(NodeId node, UUID incarnation, boolean hasLog) {
      LOG.warn(
          "node {} has connected without a RaftHost, so this host ignores it. Start the same group"
              + " with a RaftHost on all its members",
          node);
    }

    @Override
    public void disconnected(NodeId peer) {}
  }
}
