package io.balsa.raft.internal.link;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.Packet.HostedGroup;
import io.balsa.raft.internal.protocol.Packet.Standing;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The connections of a process to the other processes, which all its groups share. A standalone
 * node has one, too.
 *
 * <ul>
 *   <li>The nodes of each group announce their <i>identities</i> to each other: a {@link
 *       HostedGroup} with the ids of the sender's cluster and data. They resend them until they
 *       accept each other; {@link GroupLink} has the handshake.
 *   <li>The packets from one node to another carry the number of a <i>channel</i>, by which this
 *       class finds the receiving group.
 *   <li>An <i>absence</i> is an identity which says that this process runs no node of a cluster,
 *       for example because the node has closed.
 *   <li>A host sends heartbeats, because its idle groups send none. A standalone node only replies.
 *   <li>The transport is never called under the lock: see {@link #flush}.
 * </ul>
 */
public final class HostLink implements PacketTransport.Receiver {
  /** The name under which hosts are authorized. No group can have it. */
  public static final String HOSTS = "(hosts)";

  /**
   * The number of ticks of a host in an election timeout. At each tick, the host sends a heartbeat
   * to each other host, and the event loops catch up with their own ticks. So the tick is just
   * shorter than the interval between two heartbeats of a leader.
   */
  public static final int TICKS = 12;

  /** The ticks without a heartbeat after which a process counts as disconnected. */
  private static final int SILENT_TICKS = 2 * TICKS;

  /**
   * How long a host keeps the absence of a closed node, to resend it. A quiescent node that has
   * missed it wakes much sooner, and then sends to the closed channel.
   */
  private static final long ABSENCE_NANOS = Duration.ofHours(1).toNanos();

  /** The maximum number of identities in a packet. */
  private static final int MAX_IDENTITIES = 256;

  /** The random bits of a process number. The bits above them are its start time. */
  private static final int RANDOM_BITS = 20;

  /** Starts and deletes the groups of a host. The methods return quickly. */
  public interface Lifecycle {
    /** Another process has reported this host's membership status in a cluster. */
    void onStanding(HostedGroup report);

    boolean isDeleted(String group, UUID clusterId);

    /** Returns the cluster with this name that has left the host, or null. */
    UUID movedCluster(String group);

    /** Serves a request and returns true, unless the request is for a node that runs. */
    boolean serve(String group, ClientRequest request, Consumer<ClientResponse> reply);
  }

  /** The sender and the receiver of the packets on a channel. */
  private record Channel(ProcessId from, String group, Link.Receiver to) {}

  /** The report that a node has closed, and its time. */
  private record Absence(HostedGroup report, long at) {}

  private final NodeId self;
  private final Environment environment;

  /** Null for a standalone node. */
  private final Lifecycle lifecycle;

  final PacketTransport transport;
  final long electionNanos;

  /** The time after which a node resends an identity that the other node has not accepted. */
  final long resendNanos;

  final DownloadLimiter downloads = new DownloadLimiter();

  private final Map<Long, Channel> channels = new ConcurrentHashMap<>();

  /**
   * The absences by the number of the closed channel. They outlive the connections, because a
   * delayed identity can, too.
   */
  private final Map<Long, Absence> absences = new HashMap<>();

  /**
   * The links by group. That of a failed node stays until the node is closed, to tell clients why
   * it has failed.
   */
  private final Map<String, GroupLink> groups = new ConcurrentSkipListMap<>();

  private final NavigableMap<ProcessId, RemoteProcess> processes = new TreeMap<>();

  /** The ids and addresses of all members, with the number of groups that use each. */
  private final Map<Member, Integer> addresses = new LinkedHashMap<>();

  private boolean haveAddressesChanged;
  private boolean isFlushing;

  /** Creates the link. {@code lifecycle} is null for a standalone node. */
  public HostLink(
      NodeId self,
      PacketTransport transport,
      Environment environment,
      Duration electionTimeout,
      Lifecycle lifecycle) {
    this.self = self;
    this.transport = transport;
    this.environment = environment;
    this.lifecycle = lifecycle;
    electionNanos = electionTimeout.toNanos();
    resendNanos = Math.min(electionNanos, Duration.ofSeconds(1).toNanos());
  }

  /** Starts the transport; see {@link PacketTransport#start}. */
  public void start(String scope) throws IOException {
    long millis = Math.max(1, environment.wallClock().toEpochMilli());
    long number = (millis << RANDOM_BITS) | environment.random().nextInt(1 << RANDOM_BITS);
    transport.start(new ProcessId(self, number), scope, this);
  }

  synchronized GroupLink register(
      String group,
      Identity identity,
      String address,
      boolean hasLog,
      UUID invitedBy,
      Link.Receiver receiver) {
    Member own = address == null ? null : new Member(self, address);
    GroupLink link = new GroupLink(this, group, identity, own, hasLog, invitedBy, receiver);
    groups.put(group, link);
    return link;
  }

  void forget(GroupLink closed) {
    groups.remove(closed.group, closed);
  }

  // ---- time

  /**
   * Called at each tick of a host. Silence is counted in ticks, so that a pause of this process
   * does not make the others seem disconnected.
   */
  public void tick(long now) {
    synchronized (this) {
      absences.values().removeIf(absence -> now - absence.at >= ABSENCE_NANOS);
      processes.forEach((id, process) -> {
        process.needsPacket = true;
        if (process.isAlive && ++process.silentTicks > SILENT_TICKS) {
          process.isAlive = false;
          onLost(id);
        }
      });
    }
    resendIdentities(now);
  }

  /** Announces the identities that other processes may have missed. */
  void resendIdentities(long now) {
    synchronized (this) {
      processes.forEach((id, process) -> {
        process.isCongested = false;
        if (process.dueAt != null && now - process.dueAt >= 0) {
          process.dueAt = null;
          process.needsPacket |= !process.isAlive;
          announceAll(id.node());
        }
      });
    }
    flush();
  }

  private void announceAll(NodeId to) {
    groups.values().forEach(group -> group.announceIfDue(to));
  }

  // ---- called by the groups, under the lock

  long nanoTime() {
    return environment.nanoTime();
  }

  /** Queues an identity for all processes with an id. */
  void announce(NodeId to, HostedGroup identity) {
    processesOf(to).keySet().forEach(process -> announce(process, identity));
  }

  /** Queues an identity, which the group checks again later, because it can be lost. */
  void announce(ProcessId to, HostedGroup identity) {
    RemoteProcess process = processes.get(to);
    if (process != null) {
      process.unsent.put(identity.name(), identity);
      checkLater(process);
    }
  }

  private void checkLater(RemoteProcess process) {
    if (process.dueAt == null) {
      process.dueAt = nanoTime() + resendNanos;
    }
  }

  private Map<ProcessId, RemoteProcess> processesOf(NodeId id) {
    return processes.subMap(new ProcessId(id, 1), true, new ProcessId(id, Long.MAX_VALUE), true);
  }

  boolean isDeleted(String group, UUID clusterId) {
    return lifecycle != null && lifecycle.isDeleted(group, clusterId);
  }

  private boolean isConnected(NodeId other) {
    return processesOf(other).values().stream().anyMatch(process -> process.isAlive);
  }

  /** Adds or removes the members that a group needs connections to. */
  void countAddresses(Collection<Member> members, int change) {
    int before = addresses.size();
    for (Member member : members) {
      addresses.merge(
          new Member(member.id(), member.address()), change, (a, b) -> a + b == 0 ? null : a + b);
    }
    haveAddressesChanged |= addresses.size() != before;
  }

  /** Opens the channels between a node of this process and a node of another one. */
  void addChannel(GroupLink group, RemoteNode remote, UUID own) {
    UUID other = remote.announced.incarnation();
    remote.inbound = channel(other, own);
    remote.lastInbound = remote.inbound;
    channels.put(remote.inbound, new Channel(remote.process, group.group, group.receiver));
    remote.route = new RemoteNode.Route(remote.process, channel(own, other));
  }

  /** Closes the channels of a node that ends, and tells the other node. */
  void reportAbsence(RemoteNode remote, HostedGroup absence) {
    if (remote.lastInbound != 0) {
      absences.put(remote.lastInbound, new Absence(absence, nanoTime()));
    }
    removeChannel(remote);
    announce(remote.id, absence);
  }

  void removeChannel(RemoteNode remote) {
    channels.remove(remote.inbound);
    remote.inbound = 0;
    remote.route = null;
  }

  /** Returns the number of the channel from one node to another: 63 bits, and not 0. */
  private static long channel(UUID from, UUID to) {
    long sender = from.getMostSignificantBits() ^ from.getLeastSignificantBits();
    long receiver = to.getMostSignificantBits() ^ to.getLeastSignificantBits();
    long mixed = (sender * 0x9E3779B97F4A7C15L) ^ Long.rotateLeft(receiver, 32);
    return Math.max(1, mixed >>> 1);
  }

  // ---- sending

  /**
   * Passes the queued identities and addresses to the transport. One thread at a time does so, to
   * keep their order. It holds no lock meanwhile, because a transport may call the link of another
   * process on the same thread.
   */
  void flush() {
    Runnable call = nextCall(false);
    try {
      while (call != null) {
        call.run();
        call = nextCall(true);
      }
    } finally {
      if (call != null) {
        synchronized (this) {
          isFlushing = false;
        }
      }
    }
  }

  private synchronized Runnable nextCall(boolean isFlusher) {
    if (isFlushing && !isFlusher) {
      return null;
    }
    isFlushing = true;
    for (Map.Entry<ProcessId, RemoteProcess> process : processes.entrySet()) {
      if (process.getValue().hasWork()) {
        return nextPacket(process.getKey(), process.getValue());
      }
    }
    if (haveAddressesChanged) { // last, because the packets may need the former connections
      haveAddressesChanged = false;
      List<Member> all = List.copyOf(addresses.keySet());
      return () -> transport.setPeers(all);
    }
    isFlushing = false;
    return null;
  }

  private Runnable nextPacket(ProcessId to, RemoteProcess process) {
    List<HostedGroup> batch = process.unsent.values().stream().limit(MAX_IDENTITIES).toList();
    batch.forEach(identity -> process.unsent.remove(identity.name()));
    process.needsPacket = false;
    return () -> {
      if (!transport.send(to, 0, new Packet.HostedGroups(batch, lifecycle != null))) {
        requeue(process, batch);
      }
    };
  }

  /**
   * Requeues identities that the transport has refused. None may be dropped, because quiescent
   * followers learn only from its absence that their leader has closed.
   */
  private synchronized void requeue(RemoteProcess process, List<HostedGroup> batch) {
    process.isCongested = true;
    batch.forEach(identity -> process.unsent.putIfAbsent(identity.name(), identity));
  }

  // ---- called by the transport

  @Override
  public void connected(ProcessId peer) {
    synchronized (this) {
      RemoteProcess process = new RemoteProcess();
      processes.put(peer, process);
      checkLater(process);
    }
    flush();
  }

  @Override
  public void received(ProcessId from, long channel, Packet packet) {
    if (packet instanceof Packet.HostedGroups m) {
      onIdentities(from, m);
      flush();
      return;
    }
    Channel open = channels.get(channel);
    if (open != null && open.from.equals(from)) {
      if (packet instanceof Packet.SnapshotChunk) {
        downloads.release(open.group);
      }
      open.to.received(from.node(), packet);
    } else {
      resendAbsence(from, channel);
      flush();
    }
  }

  /** Resends an absence, because a process that still sends to a closed node has missed it. */
  private synchronized void resendAbsence(ProcessId to, long channel) {
    Absence absence = absences.get(channel);
    if (absence == null) {
      return;
    }
    GroupLink successor = groups.get(absence.report.name());
    if (successor == null || successor.closedBecause != null) {
      announce(to, absence.report);
    } else {
      successor.onPacketForPredecessor(to);
    }
  }

  private synchronized void onIdentities(ProcessId from, Packet.HostedGroups packet) {
    RemoteProcess process = processes.get(from);
    if (process == null) {
      return;
    }
    process.silentTicks = 0;
    process.needsPacket |= !process.isAlive || (packet.needsReply() && lifecycle == null);
    if (!process.isAlive) {
      process.isAlive = true;
      announceAll(from.node());
    }
    for (HostedGroup identity : packet.groups()) {
      onIdentity(from, identity);
      checkLater(process);
    }
  }

  private void onIdentity(ProcessId from, HostedGroup identity) {
    String name = identity.name();
    if (lifecycle != null && identity.clusterId() != null) {
      boolean claimsName =
          identity.incarnation() != null || identity.standing() == Standing.NAME_TAKEN;
      if (claimsName && lifecycle.isDeleted(name, identity.clusterId())) {
        announce(from, absence(name, identity.clusterId(), Standing.DELETED));
        return;
      } else if (identity.standing() != Standing.UNKNOWN) {
        lifecycle.onStanding(identity);
      }
    }
    GroupLink group = groups.get(name);
    if (group != null) {
      group.onAnnounced(from, identity);
    } else if (lifecycle != null && identity.standing() == Standing.FOUNDING_MEMBER) {
      UUID moved = lifecycle.movedCluster(name);
      if (moved != null && !moved.equals(identity.clusterId())) {
        announce(from, absence(name, moved, Standing.NAME_TAKEN));
      }
    }
  }

  /** Returns the report that this process runs no node of a cluster. */
  static HostedGroup absence(String group, UUID clusterId, Standing standing) {
    return new HostedGroup(group, clusterId, null, false, null, standing, 0);
  }

  @Override
  public void disconnected(ProcessId peer) {
    synchronized (this) {
      processes.remove(peer);
      onLost(peer);
    }
    flush();
  }

  private void onLost(ProcessId peer) {
    groups.values().forEach(group -> group.onLost(peer));
    if (isConnected(peer.node())) {
      announceAll(peer.node()); // another process with this id, after a restart, can take over now
    }
  }

  @Override
  public void clientRequested(
      String client, String group, ClientRequest request, Consumer<ClientResponse> reply) {
    if (lifecycle != null && lifecycle.serve(group, request, reply)) {
      return;
    }
    GroupLink link =
        request instanceof ClientRequest.Groups
            ? groups.values().stream().findAny().orElse(null)
            : groups.get(group);
    String absence = link == null ? self + " does not run group " + group : link.closedBecause;
    if (absence == null || (link != null && request instanceof ClientRequest.Groups)) {
      link.receiver.clientRequested(client, request, reply);
    } else {
      reply.accept(new ClientResponse.Failed(Failure.UNAVAILABLE, absence));
    }
  }

  @Override
  public void stopped(String reason) {
    groups.values().stream()
        .filter(group -> group.closedBecause == null)
        .forEach(group -> group.receiver.stopped(reason));
  }
}
