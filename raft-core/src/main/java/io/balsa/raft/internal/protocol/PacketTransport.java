package io.balsa.raft.internal.protocol;

import io.balsa.raft.Transport;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.support.Handles;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Network;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.UnreachablePeer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Carries packets between processes, and brings the requests of clients. Each {@link Transport} is
 * one of these. It is not an extension point, because the packets change with the runtime.
 */
public interface PacketTransport extends Transport {
  /**
   * Returns the implementation behind a handle.
   *
   * @throws IllegalArgumentException if the application has implemented the handle itself
   */
  static PacketTransport of(Transport transport) {
    return Handles.unwrap(
        transport, PacketTransport.class, Network.class, "NetworkTransport.of(network)");
  }

  /**
   * Begins to accept connections of other processes and of clients. Called once, before the other
   * methods except {@link #isLocal}, {@link #runner} and {@link #close}. All methods are
   * thread-safe.
   *
   * <ul>
   *   <li>A transport knows neither groups nor clusters. The nodes check each other's identities
   *       themselves, and keep their packets apart by channels.
   *   <li>A transport may drop, delay and reorder packets. It never blocks its caller, and limits
   *       the memory that it uses.
   *   <li>A {@link Packet.Raft} may arrive more than once. A packet of any other type must arrive
   *       at most once, because the cluster would execute a duplicate proposal twice.
   * </ul>
   *
   * @param self this process
   * @param scope the group for which peers, and operators that list the groups, need a permission:
   *     the group of a standalone node, or {@link io.balsa.raft.RaftHost#HOSTS}
   * @param receiver receives packets and events, possibly before this method returns
   * @throws IllegalArgumentException if the transport cannot act as this node
   * @throws IllegalStateException if the transport has been started before, or is closed
   * @throws IOException if the network fails
   */
  void start(ProcessId self, String scope, Receiver receiver) throws IOException;

  /**
   * Sets the addresses to which this process stays connected. The transport opens the connections
   * in the background, and closes those that it has opened to other addresses. It also accepts
   * processes that are not in the list, and sends on their connections.
   *
   * @param peers ids and addresses. An id occurs several times if groups disagree about its
   *     address. The transport does not connect to its own id
   * @throws IllegalArgumentException if the transport does not support an address
   */
  void setPeers(Collection<Member> peers);

  /**
   * Sends or drops a packet, and never blocks. Small control packets (votes, heartbeats,
   * acknowledgements) do not wait behind packets with entries.
   *
   * @param to a connected process
   * @param channel any number, which the receiver gets with the packet
   * @param packet the packet; neither side modifies it afterwards. The entries, proposals or
   *     outcomes of a packet have at most 1 MiB together. A packet with a single larger item is
   *     allowed, up to {@link Limits#commandBytes} plus metadata
   * @return false if the packet was certainly dropped: no connection, queue full, or closed. True
   *     does not mean that the packet arrives
   */
  boolean send(ProcessId to, long channel, Packet packet);

  /**
   * Returns the peers that this process reaches at none of their addresses, sorted by id. If such a
   * peer has connected to this process, they can still exchange packets.
   *
   * @return the peers without an outbound connection; empty if the transport does not know them
   */
  default List<UnreachablePeer> unreachablePeers() {
    return List.of();
  }

  /**
   * Returns the conditions of the transport that hold now, for the health of the nodes. Must not
   * block, because the event loops call it at each tick.
   *
   * @return at most one problem for each condition; by default none
   */
  default List<NodeStatus.Problem> problems() {
    return List.of();
  }

  /**
   * Returns whether it is certain that a cluster of this process involves no other machine. Such a
   * cluster needs no permission to bootstrap.
   *
   * @param members the members of the cluster
   * @return by default false
   */
  default boolean isLocal(Collection<Member> members) {
    return false;
  }

  /**
   * Returns measurements of the connections.
   *
   * @return the current usage
   */
  default LinkUsage usage() {
    return LinkUsage.UNKNOWN;
  }

  /**
   * Creates the runner for the event loops. A transport that calls its receiver on one thread can
   * run them there, which saves a context switch for each packet. An event loop never blocks.
   *
   * @param environment creates runners with threads of their own
   * @param name the name of a runner with its own thread
   * @param period the longest time between two polls
   * @return a runner that has not been started; by default, a runner of the environment
   */
  default Runner runner(Environment environment, String name, Duration period) {
    return environment.runner(name, period.toNanos());
  }

  /**
   * Receives packets and events on threads of the transport. The methods return quickly and throw
   * no exceptions. For each process, {@link #connected} and {@link #disconnected} alternate, and
   * its packets arrive only in between.
   */
  interface Receiver {
    /**
     * Reports that packets of all kinds can be sent to a process.
     *
     * @param peer the process, whose {@link NodeId} the transport has authenticated if it can
     */
    void connected(ProcessId peer);

    /**
     * Receives a packet.
     *
     * @param from the sender
     * @param channel the channel on which the packet was sent
     * @param packet the packet
     */
    void received(ProcessId from, long channel, Packet packet);

    /**
     * Reports that a connection to a process has ended, so that packets may be lost. If other
     * connections can replace it, {@link #connected} follows at once.
     *
     * @param peer the process
     */
    void disconnected(ProcessId peer);

    /**
     * Reports that the transport has ended, after an error or because it was closed. It never sends
     * or receives again.
     *
     * @param reason the reason, for the operator
     */
    void stopped(String reason);

    /**
     * Receives a request of a client. The transport has already authorized the request.
     *
     * @param client the authenticated identity or the address of the client. The clients share the
     *     limits of the node
     * @param group the group that the client has named. If no node of it runs here, the response is
     *     a failure of the kind {@link Failure#UNAVAILABLE}
     * @param request the request
     * @param reply receives the response, exactly once: before this method returns, or later on any
     *     thread. This callback must not block.
     */
    void clientRequested(
        String client, String group, ClientRequest request, Consumer<ClientResponse> reply);
  }
}
