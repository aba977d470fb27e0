package io.balsa.raft.transport.netty;

import io.balsa.raft.Transport;
import io.balsa.raft.spi.Network;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.AccessRules;
import java.io.IOException;
import java.util.Objects;

/**
 * Creates transports that carry packets between processes over your own {@link Network}.
 *
 * <p>A transport has one thread, which also runs the event loop of the node. It keeps two
 * connections to each peer, and reconnects after the loss of a connection.
 */
public final class NetworkTransport {
  private NetworkTransport() {}

  /**
   * Creates a transport without authentication, and starts to listen. Any program that reaches the
   * network can act as any node or client.
   *
   * @param network the network, which the transport closes
   * @return the transport, for the builder of a node or host
   * @throws IOException if the network cannot listen
   */
  public static Transport of(Network network) throws IOException {
    return ReactorTransport.of(network, AccessRules.NONE, TransportLimits.DEFAULT);
  }

  /**
   * Creates a transport that checks the {@linkplain Network.Connection#principal principal} of each
   * connection, and starts to listen. A peer must be the {@link Principal.Node} with its node id.
   *
   * @param network the network, which the transport closes
   * @param cluster the name of the cluster that all principals must have
   * @param authorizer permits or refuses their actions, for example {@link Authorizer#DEFAULT}
   * @return the transport, for the builder of a node or host
   * @throws IOException if the network cannot listen
   */
  public static Transport of(Network network, String cluster, Authorizer authorizer)
      throws IOException {
    Objects.requireNonNull(cluster, "cluster");
    Objects.requireNonNull(authorizer, "authorizer");
    return ReactorTransport.of(
        network, new AccessRules(cluster, authorizer), TransportLimits.DEFAULT);
  }
}
