package io.balsa.raft.spi;

import io.balsa.raft.model.NodeId;

/**
 * The authenticated identity at the other end of a connection. An {@code IdentityMapper} finds it
 * in the certificate.
 */
public sealed interface Principal {
  /**
   * A node, printed as {@code raft://<cluster>/node/<id>}.
   *
   * @param cluster the name of its cluster
   * @param id its node id
   */
  record Node(String cluster, NodeId id) implements Principal {
    @Override
    public String toString() {
      return "raft://" + cluster + "/node/" + id;
    }
  }

  /**
   * A program that is not a member of the cluster, printed as {@code
   * raft://<cluster>/client/<name>}.
   *
   * @param cluster the name of the cluster that it may use
   * @param name its name
   */
  record Client(String cluster, String name) implements Principal {
    @Override
    public String toString() {
      return "raft://" + cluster + "/client/" + name;
    }
  }

  /** An unauthenticated peer or client, on a transport without TLS. */
  record Anonymous() implements Principal {
    @Override
    public String toString() {
      return "an unauthenticated client";
    }
  }
}
