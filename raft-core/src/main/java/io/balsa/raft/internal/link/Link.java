package io.balsa.raft.internal.link;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.LinkUsage;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.UnreachablePeer;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** The connections of one node to the other nodes of its group. Thread-safe. */
public interface Link {
  /** Tells the other nodes that this node now has the log of a cluster. */
  void setCluster(UUID clusterId);

  /**
   * Sets the nodes to which this node connects.
   *
   * @param peers the other members; a member without an incarnation may have any
   */
  void setPeers(Collection<Member> peers);

  /**
   * Sets what this node tells other hosts about their membership.
   *
   * @param latest the latest configuration
   * @param finalIndex its index if it is simple and committed, otherwise 0
   * @param leads whether this node is the leader
   */
  void setMembership(Configuration latest, long finalIndex, boolean leads);

  /** Sends a packet, and never blocks. Returns false if it was certainly dropped. */
  boolean send(NodeId to, Packet packet);

  /**
   * Sends a request for a chunk of a snapshot, unless too many other chunks are on their way to
   * this process. Returns false if the request was certainly not sent.
   *
   * @param bytes the expected size of the chunk
   */
  boolean requestChunk(NodeId to, Packet.SnapshotRequest request, long bytes);

  /** Returns whether this node and another one accept each other, on any connection. */
  boolean isOpen(NodeId other);

  /**
   * Returns the index of a committed configuration that does not contain this node, according to a
   * member that is up to date. Returns 0 without such a report.
   */
  long removalIndex();

  /** Returns the peers that are not open, or to which this process cannot connect, sorted by id. */
  List<UnreachablePeer> unreachablePeers();

  /** Returns at most one problem for each condition that holds now. Cheap. */
  List<NodeStatus.Problem> problems();

  LinkUsage usage();

  /**
   * Leaves the group. Idempotent.
   *
   * @param reason the response to clients, until the node is closed
   */
  void close(String reason);

  /** Receives packets and events on any thread. The methods return quickly. */
  interface Receiver {
    void received(NodeId from, Packet packet);

    /**
     * Reports the identity of a node of this cluster, or of a node without a cluster. The link also
     * reports a node that it refuses, so that a leader can add it.
     */
    void peerIdentified(NodeId node, UUID incarnation, boolean hasLog);

    /** Reports that packets from and to a node may be lost. */
    void disconnected(NodeId peer);

    /** Reports why this node and another one refuse each other, for the log. */
    void refused(String reason);

    /** Returns whether the node is {@linkplain NodeStatus#ready() ready} now. */
    boolean isReady();

    /** Reports that the transport has ended. */
    void stopped(String reason);

    /** Receives an authorized request. {@code reply} gets exactly one response, on any thread. */
    void clientRequested(String client, ClientRequest request, Consumer<ClientResponse> reply);
  }
}
