package io.balsa.raft.cli;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.IdentityMapper;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes the nodes by a regular expression, because the tool cannot run their own mapper. Every
 * other certificate counts as a client: the tool connects to no client, and the nodes decide on the
 * certificate of the tool.
 *
 * @param pattern matches a whole name; its first group is the node id
 */
record NodeNames(Pattern pattern) implements IdentityMapper {
  private static final int DNS = 2;

  NodeNames {
    if (pattern.matcher("").groupCount() == 0) {
      throw new IllegalArgumentException(
          "--node-name must have the node id in parentheses: " + pattern);
    }
  }

  @Override
  public Principal identify(X509Certificate certificate, String cluster)
      throws CertificateException {
    List<String> names = names(certificate);
    List<String> ids =
        names.stream()
            .map(pattern::matcher)
            .filter(Matcher::matches)
            .map(name -> name.group(1))
            .distinct()
            .toList();
    return ids.size() == 1
        ? new Principal.Node(cluster, new NodeId(ids.get(0)))
        : new Principal.Client(cluster, names.toString());
  }

  private static List<String> names(X509Certificate certificate) throws CertificateException {
    Stream<String> alternatives =
        Stream.ofNullable(certificate.getSubjectAlternativeNames())
            .flatMap(Collection::stream)
            .filter(name -> name.get(1) instanceof String)
            .map(name ->
                name.get(0).equals(DNS)
                    ? name.get(1).toString().toLowerCase(Locale.ROOT)
                    : name.get(1).toString());
    return Stream.concat(Stream.of(certificate.getSubjectX500Principal().getName()), alternatives)
        .toList();
  }
}
