package io.balsa.raft.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the node in an application.
 *
 * @param members The nodes, as host:port or id=host:port, the same on all replicas. Without an id,
 *     the id of a node is its host name up to the first dot. A node listens on all interfaces,
 *     unless its host is localhost or an IP address of its machine. Without members, a packaged
 *     application does not start, while one that an IDE or a build tool has started runs a single
 *     node in a temporary directory.
 * @param id The id of this process. The default is its host name up to the first dot. If members do
 *     not contain the id, the process is a client of the nodes.
 * @param data The directory of the node. It must survive a restart of the process.
 * @param bootstrapUntil The last day, in UTC and as yyyy-mm-dd, on which empty nodes may create a
 *     new cluster. Set it to a fixed day shortly after the first start; it then expires by itself.
 *     It is not needed on localhost.
 * @param insecure Whether connections use neither encryption nor authentication. Use it only on one
 *     machine or in a trusted network.
 * @param tls The keys for encrypted and authenticated connections.
 */
@ConfigurationProperties("balsa")
public record BalsaProperties(
    @DefaultValue List<String> members,
    @Nullable String id,
    @Nullable String data,
    @Nullable String bootstrapUntil,
    boolean insecure,
    @Nullable Keys tls) {

  /**
   * The settings for TLS. The keys come from an SSL bundle or from three PEM files.
   *
   * @param cluster The name of the cluster. Without node-names, it is part of all certificates:
   *     raft://CLUSTER/node/ID.
   * @param bundle The name of an SSL bundle with a key store and a trust store, instead of the
   *     files.
   * @param certificate The file with the certificate of this process.
   * @param key The file with the private key of the certificate.
   * @param authorities The file with the trusted certificate authorities.
   * @param nodeNames The DNS names in the certificates of the nodes, such as orders-*.example.com.
   *     The first label is the node id. They must match no other service.
   * @param clientNames The DNS names in the certificates of the clients, in the same form.
   * @param administrators The clients that may change the members and make backups, for example
   *     with the command-line tool: their DNS names, or the NAME in raft://CLUSTER/client/NAME.
   */
  public record Keys(
      @Nullable String cluster,
      @Nullable String bundle,
      @Nullable String certificate,
      @Nullable String key,
      @Nullable String authorities,
      @DefaultValue List<String> nodeNames,
      @DefaultValue List<String> clientNames,
      @DefaultValue List<String> administrators) {}
}
