package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Network;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.Authorizer;
import java.security.GeneralSecurityException;

/**
 * Decides which principals a transport accepts.
 *
 * @param cluster the name of the cluster that all principals must have, or null without
 *     authentication. Then everything is permitted, because any program could act as a node
 * @param authorizer permits the actions of these principals
 */
public record AccessRules(String cluster, Authorizer authorizer) {
  public static final AccessRules NONE = new AccessRules(null, (principal, action, group) -> true);

  public boolean authenticates() {
    return cluster != null;
  }

  /** Returns the identity that a node of this cluster must have. */
  public Principal principalOf(NodeId node) {
    return authenticates() ? new Principal.Node(cluster, node) : new Principal.Anonymous();
  }

  /**
   * Returns the identity at the other end of a connection.
   *
   * @param claimed the node that the other side must be, or null for any principal of the cluster
   * @throws GeneralSecurityException if the other side has another identity
   */
  public Principal check(Network.Connection connection, NodeId claimed)
      throws GeneralSecurityException {
    if (!authenticates()) {
      return new Principal.Anonymous();
    }
    Principal actual = connection.principal();
    String expected = claimed == null ? "raft://" + cluster + "/" : principalOf(claimed).toString();
    if (claimed == null ? !isOfCluster(actual) : !actual.equals(principalOf(claimed))) {
      throw new GeneralSecurityException(
          "expected a certificate for %s, got one for %s".formatted(expected, actual));
    }
    return actual;
  }

  private boolean isOfCluster(Principal principal) {
    return (principal instanceof Principal.Node node && node.cluster().equals(cluster))
        || (principal instanceof Principal.Client client && client.cluster().equals(cluster));
  }
}
