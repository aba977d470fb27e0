package io.balsa.raft.transport.netty;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bundled identity mappers, which read the subject alternative names of a certificate. */
final class AlternativeNames {
  private static final int DNS = 2;
  private static final int URI = 6;
  private static final String PART = "[A-Za-z0-9._-]{1,64}";
  private static final Pattern RAFT_URI =
      Pattern.compile("raft://(" + PART + ")/(node|client)/(" + PART + ")");
  private static final Pattern DNS_PATTERN =
      Pattern.compile("(?!\\*$)(?:[\\w-]*\\*[\\w-]*|[\\w-]+)(?:\\.[\\w-]+)*");

  private AlternativeNames() {}

  static Principal byUri(X509Certificate certificate) throws CertificateException {
    String uri = only(names(certificate, URI).filter(name -> name.startsWith("raft://")));
    Matcher parts = RAFT_URI.matcher(uri == null ? "" : uri);
    if (!parts.matches()) {
      throw new CertificateException(
          "it needs the subject alternative name raft://<cluster>/node/<id> or"
              + " raft://<cluster>/client/<name>, or this process needs another IdentityMapper");
    }
    return parts.group(2).equals("node")
        ? new Principal.Node(parts.group(1), new NodeId(parts.group(3)))
        : new Principal.Client(parts.group(1), parts.group(3));
  }

  static IdentityMapper byDnsName(List<String> nodes, List<String> clients) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("the DNS names of the nodes need at least one pattern");
    }
    Pattern ofNodes = compile(nodes);
    Pattern ofClients = compile(clients);
    for (String client : clients) {
      if (ofNodes.matcher(client.replace('*', '_')).matches()) {
        throw new IllegalArgumentException(
            "client %s also matches the node patterns %s, and would get all rights of a node. Narrow the node patterns, or list the nodes by name"
                .formatted(client, nodes));
      }
    }
    return (certificate, cluster) -> {
      String node = only(matching(certificate, ofNodes).map(name -> name.split("\\.")[0]));
      if (node != null) {
        return new Principal.Node(cluster, new NodeId(node));
      }
      String client = only(matching(certificate, ofClients));
      return client == null ? null : new Principal.Client(cluster, client);
    };
  }

  private static Pattern compile(List<String> patterns) {
    for (String pattern : patterns) {
      if (!DNS_PATTERN.matcher(pattern).matches()) {
        throw new IllegalArgumentException(
            "pattern must be a DNS name with at most one *, in its first label, such as"
                + " orders-*.example.com: \"%s\"".formatted(pattern));
      }
    }
    String regex = String.join("|", patterns).replace(".", "\\.").replace("*", "[\\w-]+");
    return Pattern.compile(patterns.isEmpty() ? "(?!)" : regex, Pattern.CASE_INSENSITIVE);
  }

  private static Stream<String> matching(X509Certificate certificate, Pattern pattern)
      throws CertificateException {
    return names(certificate, DNS)
        .filter(pattern.asMatchPredicate())
        .map(name -> name.toLowerCase(Locale.ROOT));
  }

  private static Stream<String> names(X509Certificate certificate, int type)
      throws CertificateException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    return Stream.ofNullable(all)
        .flatMap(Collection::stream)
        .filter(entry -> entry.get(0).equals(type))
        .map(entry -> (String) entry.get(1));
  }

  private static @Nullable String only(Stream<String> names) throws CertificateException {
    List<String> distinct = names.distinct().toList();
    if (distinct.size() > 1) {
      throw new CertificateException("it has several identities: " + distinct);
    }
    return distinct.isEmpty() ? null : distinct.get(0);
  }
}
