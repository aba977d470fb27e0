package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.HandshakeIdentity;
import io.balsa.raft.spi.HandshakeResult;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.Comparator;
import java.util.UUID;

/** Decides which nodes may connect to one group of a node. Used on the loop's thread only. */
final class PeerAdmission {
  private final GroupLink link;
  private final DuplicateProcesses duplicates;

  PeerAdmission(GroupLink link, DuplicateProcesses duplicates) {
    this.link = link;
    this.duplicates = duplicates;
  }

  /**
   * Checks a handshake, and reports the identity of the caller to the receiver, unless the caller
   * belongs to another cluster or is a second process.
   *
   * @return the refusal of the connection, or null to accept it
   */
  Welcome check(Hello hello, SocketAddress remote) {
    HandshakeIdentity claimed = hello.sender();
    NodeId id = link.self();
    NodeId caller = hello.node();
    if (link.duplicateIdentity().isRefused()) {
      return Welcome.refused(
          Refusal.UNKNOWN_GROUP,
          "node " + id + " accepts no connections, because another process runs under the same id");
    } else if (!hello.target().equals(id)) {
      return Welcome.refused(
          Refusal.OTHER_NODE,
          "this address belongs to node " + id + ", not to node " + hello.target());
    } else if (caller.equals(id)) {
      return Welcome.refused(
          Refusal.SAME_NODE, "node id " + id + " is used twice; give each node a unique id");
    }
    HandshakeIdentity own = link.identity();
    Peer peer = link.peer(caller);
    UUID pinned = peer == null ? null : peer.pinned();
    UUID connected = link.connectedIncarnation(caller);
    HandshakeResult result = own.check(claimed, peer != null, pinned, connected);
    if (result == HandshakeResult.OTHER_CLUSTER) {
      return Welcome.refused(
          Refusal.OTHER_CLUSTER,
          own.hasLog()
              ? "this node belongs to cluster "
                  + own.identity().clusterId()
                  + ", not "
                  + claimed.identity().clusterId()
              : "the nodes of a new cluster must all have the same digest() of their initial state,"
                  + " and the same list of members: "
                  + link.membersForLog());
    }
    String duplicate = result == HandshakeResult.GRANTED ? duplicateReason(hello, remote) : null;
    if (duplicate != null) {
      if (peer != null) {
        peer.warn(duplicate);
      }
      return refusedWithIdentity(Refusal.OTHER_PROCESS, duplicate);
    }
    link.reportIdentity(caller, claimed.identity().incarnation(), claimed.hasLog());
    if (result == HandshakeResult.OTHER_INCARNATION) {
      String reason =
          claimed.matches(pinned)
              ? "a node %s with another data directory is connected; give each node a unique id"
                  .formatted(caller)
              : peer.refuse(claimed.identity().incarnation());
      return refusedWithIdentity(Refusal.OTHER_INCARNATION, reason);
    } else if (result == HandshakeResult.UNKNOWN_NODE) {
      return refusedWithIdentity(
          Refusal.UNKNOWN_NODE, caller + " is not among the members that " + id + " knows");
    }
    return null;
  }

  private Welcome refusedWithIdentity(Refusal refusal, String reason) {
    return Welcome.refused(link.identity(), refusal, reason);
  }

  /** Returns why a process must not connect beside another one with its identity, or null. */
  private String duplicateReason(Hello hello, SocketAddress remote) {
    InboundConnection other =
        link.connectionsFrom(hello.node()).stream()
            .filter(c -> c.hello().process() != hello.process())
            .max(Comparator.comparingLong(InboundConnection::receivedAt))
            .orElse(null);
    boolean refused =
        other == null
            ? duplicates.isExcluded(hello.process())
            : duplicates.isDuplicate(hello.process(), other.hello().process(), other.receivedAt());
    if (!refused) {
      return null;
    }
    String reason =
        "two processes use the id of node %s; refused the process at %s, started at %s"
            .formatted(hello.node(), remote, startOf(hello.process()));
    String older =
        other == null
            ? ""
            : ", because the process at %s, started at %s, is connected"
                .formatted(other.remoteAddress(), startOf(other.hello().process()));
    return reason
        + older
        + ". Stop one of them: a data directory and its copies must not be used at the same time";
  }

  private static Instant startOf(long process) {
    return Instant.ofEpochMilli(process >>> Reactor.RANDOM_BITS);
  }
}
