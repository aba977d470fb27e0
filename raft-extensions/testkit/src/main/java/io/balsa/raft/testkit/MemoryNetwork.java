package io.balsa.raft.testkit;

import io.balsa.raft.Transport;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An in-memory network for tests of nodes and hosts. Packets arrive immediately, in order, on the
 * thread of the sender, unless the link is cut. Nodes find each other by their ids, whatever their
 * addresses are. Thread-safe.
 *
 * <pre>{@code
 * MemoryNetwork network = new MemoryNetwork();
 * RaftNode.builder("n1", counter).transport(network.transport()) // …
 * network.cut("n1", "n2");
 * network.heal();
 * }</pre>
 */
public final class MemoryNetwork {
  private record Cut(NodeId from, NodeId to) {}

  /** The started transports. Its monitor guards the changes of all connections. */
  private final List<MemoryTransport> transports = new CopyOnWriteArrayList<>();

  private final Set<Cut> cuts = ConcurrentHashMap.newKeySet();

  /** Creates a network without nodes. */
  public MemoryNetwork() {}

  /**
   * Creates a transport in this network.
   *
   * @return a transport for one node or host
   */
  public Transport transport() {
    return new MemoryTransport();
  }

  /**
   * Cuts the link between two nodes, in both directions. The network notifies both nodes that their
   * connection is closed.
   *
   * @param a the id of a node
   * @param b the id of another node
   */
  public void cut(String a, String b) {
    synchronized (transports) {
      cutOneWay(a, b);
      cutOneWay(b, a);
      for (MemoryTransport one : transports) {
        for (MemoryTransport other : List.copyOf(one.connected.values())) {
          if (one.id().value().equals(a) && other.id().value().equals(b)) {
            disconnect(one, other);
          }
        }
      }
    }
  }

  /**
   * Drops all packets in one direction. Neither node is notified.
   *
   * @param from the id of the sender
   * @param to the id of the receiver
   */
  public void cutOneWay(String from, String to) {
    cuts.add(new Cut(new NodeId(from), new NodeId(to)));
  }

  /** Restores all links. */
  public void heal() {
    cuts.clear();
    updateConnections();
  }

  private void updateConnections() {
    synchronized (transports) {
      for (MemoryTransport one : transports) {
        for (MemoryTransport other : transports) {
          if (!one.dials(other) && !other.dials(one)) {
            disconnect(one, other);
          } else if (!isCut(one, other) && !isCut(other, one)) {
            one.onConnected(other);
          }
        }
      }
    }
  }

  private static void disconnect(MemoryTransport one, MemoryTransport other) {
    one.onDisconnected(other);
    other.onDisconnected(one);
  }

  private boolean isCut(MemoryTransport from, MemoryTransport to) {
    return !cuts.isEmpty() && cuts.contains(new Cut(from.id(), to.id()));
  }

  private final class MemoryTransport implements PacketTransport {
    private final Map<ProcessId, MemoryTransport> connected = new ConcurrentHashMap<>();
    private volatile List<NodeId> peers = List.of();

    @SuppressWarnings("NullAway.Init") // set by start
    private ProcessId self;

    @SuppressWarnings("NullAway.Init") // set by start
    private Receiver receiver;

    private volatile boolean closed;

    NodeId id() {
      return self.node();
    }

    boolean dials(MemoryTransport other) {
      return !other.id().equals(id()) && peers.contains(other.id());
    }

    void onConnected(MemoryTransport other) {
      if (!closed && !other.closed && connected.putIfAbsent(other.self, other) == null) {
        receiver.connected(other.self);
      }
    }

    void onDisconnected(MemoryTransport other) {
      if (connected.remove(other.self, other) && !closed) {
        receiver.disconnected(other.self);
      }
    }

    @Override
    public void start(ProcessId process, String scope, Receiver listener) {
      synchronized (transports) {
        if (closed || self != null) {
          throw new IllegalStateException(
              "the transport is closed or in use: give each node or host its own transport");
        }
        self = process;
        receiver = listener;
        transports.add(this);
      }
      updateConnections();
    }

    @Override
    public boolean isLocal(Collection<Member> members) {
      return true;
    }

    @Override
    public void setPeers(Collection<Member> members) {
      peers = members.stream().map(Member::id).toList();
      updateConnections();
    }

    @Override
    public boolean send(ProcessId to, long channel, Packet packet) {
      MemoryTransport other = closed ? null : connected.get(to);
      if (other != null && !isCut(this, other) && other.connected.containsKey(self)) {
        other.receiver.received(self, channel, packet);
      }
      return other != null;
    }

    @Override
    public void close() {
      synchronized (transports) {
        closed = true;
        if (transports.remove(this)) {
          transports.forEach(other -> disconnect(this, other));
          receiver.stopped("the transport was closed while this node was running");
        }
      }
    }
  }
}
