package io.balsa.raft.spi;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.UnreachablePeer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Delivers packets between nodes. A service creates a transport and passes it to the builder of the
 * node. Only the node calls the methods of its transport.
 *
 * <ul>
 *   <li>A transport may drop, delay and reorder packets. A transport never blocks its caller, and
 *       limits the memory that it uses.
 *   <li>A {@link Packet.Raft} may arrive more than once. A packet of any other type must arrive at
 *       most once, because the cluster would execute a duplicate proposal twice.
 * </ul>
 */
public interface Transport extends AutoCloseable {

  /**
   * Joins a group. The transport then sends and receives the packets of the group under the given
   * identity.
   *
   * @param group the name of the group
   * @param identity the identity of this node; packets of other clusters or for other nodes are
   *     refused
   * @param address the address for connections of other nodes, as in a {@link Member}
   * @param hasLog whether the node has the log of a cluster; see {@link Link#introduce}
   * @param receiver receives the packets of this group, possibly before this method returns
   * @return the link for this group
   * @throws IllegalArgumentException if the transport does not support the name of the group or the
   *     address
   * @throws IllegalStateException if the transport has already joined the group, or is closed
   * @throws IOException if the network fails
   */
  Link join(String group, Identity identity, String address, boolean hasLog, Receiver receiver)
      throws IOException;

  /**
   * Creates the runner for the event loop of the node. A transport that calls its receivers on one
   * thread can run the event loop there, which saves a thread switch for each packet. The event
   * loop never blocks.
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
   * Closes all links and releases the port, in bounded time. Idempotent.
   *
   * @throws IOException if the network fails; the port is released nevertheless
   */
  @Override
  void close() throws IOException;

  /** The connections of one group. Thread-safe. */
  interface Link extends AutoCloseable {

    /**
     * Sets the identity of this node for new connections. Open connections stay open.
     *
     * <p>A node that has the log of a cluster accepts:
     *
     * <ul>
     *   <li>nodes of the same cluster, even if they are not peers, because they may have a later
     *       configuration (dissertation section 4.1)
     *   <li>peers that have no log yet
     * </ul>
     *
     * <p>The node refuses a peer whose incarnation differs from the incarnation in {@link
     * #setPeers}. A node without a log accepts all nodes that have a log, because this log
     * determines the cluster. A node without a log also accepts other nodes without a log if they
     * have the same cluster id. {@link HandshakeIdentity#check} implements these rules.
     *
     * @param identity the identity of this node, with its cluster
     * @param hasLog whether the node has the log of a cluster
     * @throws IllegalArgumentException if the identity is that of another node
     */
    void introduce(Identity identity, boolean hasLog);

    /**
     * Sets the peers and their addresses. The transport closes connections to former peers, and to
     * peers with a new incarnation or address. The transport opens new connections in the
     * background. If the peer cannot be reached, this node sends its packets on the connections
     * that the peer has opened.
     *
     * @param peers the other members; a member without an incarnation may connect with any
     *     incarnation
     * @throws IllegalArgumentException if the transport does not support an address
     */
    void setPeers(Collection<Member> peers);

    /**
     * Sends or drops a packet, and never blocks. Small control packets (votes, heartbeats,
     * acknowledgements) do not wait behind packets with entries.
     *
     * @param to a peer, or another node with an open inbound connection
     * @param packet the packet; neither side modifies it afterwards. The entries, proposals or
     *     outcomes of a packet have at most 1 MiB together. A packet with a single larger item is
     *     allowed, up to {@link Limits#commandBytes} plus metadata
     * @return false if the packet was certainly dropped: unknown peer, no connection, queue full,
     *     link closed, or no connection back for a packet that {@linkplain Packet#expectsOutcome
     *     expects an outcome}. True does not mean that the packet arrives
     */
    boolean send(NodeId to, Packet packet);

    /**
     * Sends or drops a packet on a channel, like {@link #send(NodeId, Packet)}. The groups of a
     * {@link io.balsa.raft.RaftHost} share the connections of one link, and use channels to keep
     * their packets apart.
     *
     * @param channel the number that {@link Receiver#received(long, NodeId, Packet)} gets, not 0
     * @param to a peer, or another node with an open inbound connection
     * @param packet the packet; neither side modifies it afterwards
     * @return false if the packet was certainly dropped
     * @throws UnsupportedOperationException if the transport has no channels
     */
    default boolean send(long channel, NodeId to, Packet packet) {
      throw new UnsupportedOperationException("this transport cannot carry the groups of a host");
    }

    /**
     * Returns the peers to which this node cannot connect now, sorted by id. If such a peer has
     * connected to this node, they can still exchange packets.
     *
     * @return the peers without an outbound connection; empty if the transport does not know them
     */
    default List<UnreachablePeer> unreachablePeers() {
      return List.of();
    }

    /**
     * Sends a request for a piece of a snapshot, unless too many other pieces are on their way to
     * this process. Never blocks.
     *
     * @param to the receiver
     * @param request the request
     * @param bytes the expected size of the piece
     * @return false if the request was certainly not sent; the caller tries again soon
     */
    default boolean requestPiece(NodeId to, Packet.SnapshotRequest request, long bytes) {
      return send(to, request);
    }

    /**
     * Returns whether this link reports a peer as {@linkplain Receiver#disconnected disconnected}
     * soon after its process has stopped to respond, even if the group sends no packets. Only then
     * can an idle group do without heartbeats.
     *
     * @return false, unless overridden
     */
    default boolean reportsSilence() {
      return false;
    }

    /**
     * Returns the conditions of the transport that hold now, for the health of the node.
     * Thread-safe. Must not block, because the event loop calls it at each tick.
     *
     * @return at most one problem for each condition; by default none
     */
    default List<NodeStatus.Problem> problems() {
      return List.of();
    }

    /**
     * Returns measurements of the connections. Any thread may call this method.
     *
     * @return the present usage
     */
    default LinkUsage usage() {
      return LinkUsage.UNKNOWN;
    }

    /**
     * Leaves the group. After this method has returned, the transport no longer calls the receiver.
     */
    @Override
    void close();

    /**
     * Leaves the group, because the node has failed. A call of {@link #close()} follows when the
     * node is closed.
     *
     * @param reason the reason, for nodes, clients and operators that connect in between
     */
    default void close(String reason) {
      close();
    }
  }

  /**
   * Receives packets and events on threads of the transport. The methods of a receiver return
   * quickly and throw no exceptions.
   */
  interface Receiver {

    /**
     * Receives a packet.
     *
     * @param from the sender, as identified in the handshake
     * @param packet the packet
     */
    void received(NodeId from, Packet packet);

    /**
     * Receives a packet that was sent on a channel. By default, the receiver ignores such packets.
     *
     * @param channel the number of the channel
     * @param from the sender, as identified in the handshake
     * @param packet the packet
     */
    default void received(long channel, NodeId from, Packet packet) {}

    /**
     * Reports the identity of a node of this cluster, or of a node without a cluster. The transport
     * reports the identity in each handshake, even if it then refuses the connection because of the
     * identity. While another incarnation of the node is connected, the transport reports nothing,
     * because a connected node has not lost its disk.
     *
     * @param node the node
     * @param incarnation its incarnation
     * @param hasLog whether the node has the log of a cluster
     */
    void peerIdentified(NodeId node, UUID incarnation, boolean hasLog);

    /**
     * Reports that a connection from or to a node was closed. Packets that were sent on the closed
     * connection may be lost.
     *
     * @param peer the node
     */
    void disconnected(NodeId peer);

    /**
     * Reports that an error has ended the transport, which never sends or receives again.
     *
     * @param reason the reason, for the operator
     */
    default void stopped(String reason) {}

    /**
     * Receives a request of a client that is not a member. The transport has already authorized the
     * request.
     *
     * @param client the authenticated identity or the address of the client. The clients share the
     *     limits of the node
     * @param request the request
     * @param reply receives the response, exactly once: before this method returns, or later on any
     *     thread. This callback must not block.
     */
    default void clientRequested(
        String client, ClientRequest request, Consumer<ClientResponse> reply) {
      reply.accept(
          new ClientResponse.Failed(
              Failure.UNAVAILABLE, "this node does not accept requests of clients"));
    }
  }
}
