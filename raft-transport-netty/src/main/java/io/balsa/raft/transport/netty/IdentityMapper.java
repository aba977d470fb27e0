package io.balsa.raft.transport.netty;

import io.balsa.raft.spi.Principal;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps a certificate to the node or client that it identifies. Set a mapper with {@link
 * Tls.Builder#identities}.
 *
 * <p>The transport calls the mapper for the trusted certificate at the other end of each new
 * connection, and for its own certificate. The mapper must be thread-safe and must not block. If it
 * returns null or throws an exception, the transport refuses the certificate and logs its names.
 *
 * <p>A certificate that maps to a node can read and change the whole state, even if that node is no
 * member.
 */
@FunctionalInterface
public interface IdentityMapper {
  /**
   * The default mapper. A certificate needs exactly one URI with the scheme {@code raft} among its
   * subject alternative names: {@code raft://<cluster>/node/<node id>} or {@code
   * raft://<cluster>/client/<name>}.
   */
  IdentityMapper RAFT_URI = (certificate, cluster) -> AlternativeNames.byUri(certificate);

  /**
   * Returns a mapper for the DNS names among the subject alternative names of a certificate.
   *
   * <p>A pattern is a DNS name whose first label may contain a {@code *}, such as {@code
   * orders-*.example.com}. The {@code *} stands for one or more characters, but no dot. Case is
   * ignored.
   *
   * <ul>
   *   <li>A name that matches a node pattern identifies a node. Its id is the first label in lower
   *       case, such as {@code orders-1}.
   *   <li>Without such a name, a name that matches a client pattern identifies a client. Its name
   *       is the whole DNS name in lower case.
   *   <li>A certificate for several nodes, or else for several clients, is refused.
   *   <li>Wildcard names in a certificate and its common name identify no node or client.
   * </ul>
   *
   * @param nodes the patterns of the nodes. They must match no client, other service or cluster
   *     that has a certificate of a trusted authority
   * @param clients the patterns of the clients; may be empty
   * @return the mapper
   * @throws IllegalArgumentException if there is no node pattern, a pattern is invalid or only
   *     {@code *}, or a node pattern includes a client pattern
   */
  static IdentityMapper dnsNames(List<String> nodes, List<String> clients) {
    return AlternativeNames.byDnsName(nodes, clients);
  }

  /**
   * Returns the identity in a certificate.
   *
   * @param certificate the first certificate of a chain
   * @param cluster the cluster name of this process. An identity of another cluster is refused
   * @return a {@link Principal.Node} or {@link Principal.Client}, or null to refuse the certificate
   * @throws CertificateException to refuse the certificate with a reason, which the other side also
   *     receives
   */
  @Nullable Principal identify(X509Certificate certificate, String cluster)
      throws CertificateException;
}
