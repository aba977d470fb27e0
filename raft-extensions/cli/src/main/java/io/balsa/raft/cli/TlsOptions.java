package io.balsa.raft.cli;

import io.balsa.raft.internal.support.Secrets;
import io.balsa.raft.transport.netty.IdentityMapper;
import io.balsa.raft.transport.netty.Tls;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * The tool's TLS identity. Each setting comes from its option, or else from its environment
 * variable. The variables are named {@code BALSA_TOOL_*} because the tool often runs in the
 * container of a Spring node, where {@code BALSA_TLS_*} holds that node's identity.
 */
final class TlsOptions {
  @Option(
      names = "--cluster-name",
      paramLabel = "NAME",
      description =
          "Name of the cluster in the certificates (default: the variable"
              + " BALSA_TOOL_CLUSTER_NAME).")
  private String clusterName;

  @Option(
      names = "--certificate",
      paramLabel = "FILE",
      description =
          "Certificate chain of this client, in PEM format (default: the variable"
              + " BALSA_TOOL_CERTIFICATE).")
  private String certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "Private key of this client, in PEM format (default: the variable BALSA_TOOL_KEY).")
  private String key;

  @Option(
      names = "--authorities",
      paramLabel = "FILE",
      description =
          "Certificates of the trusted authorities, in PEM format (default: the variable"
              + " BALSA_TOOL_AUTHORITIES).")
  private String authorities;

  @Option(
      names = "--node-name",
      paramLabel = "REGEX",
      description =
          "For certificates without a raft:// name: matches an alternative name or the"
              + " subject of each node. The first group is the node id (default: the variable"
              + " BALSA_TOOL_NODE_NAME).")
  private String nodeName;

  /**
   * Returns the TLS settings, or null if none of the options and variables is set.
   *
   * @throws IllegalArgumentException if the settings are incomplete, so that a forgotten variable
   *     never results in a plaintext connection
   */
  Tls resolve() {
    Setting cluster = new Setting("--cluster-name", clusterName);
    Setting chain = new Setting("--certificate", certificate);
    Setting privateKey = new Setting("--key", key);
    Setting trusted = new Setting("--authorities", authorities);
    Setting nodes = new Setting("--node-name", nodeName);
    if (Stream.of(cluster, chain, privateKey, trusted, nodes)
        .map(Setting::value)
        .allMatch(Objects::isNull)) {
      return null;
    }
    return Tls.builder()
        .clusterName(cluster.required())
        .certificateChain(chain.path())
        .privateKey(privateKey.path())
        .trustedAuthorities(trusted.path())
        .identities(
            nodes.value() == null ? IdentityMapper.RAFT_URI : new NodeNames(nodes.pattern()))
        .build();
  }

  /** An option with its argument, which is null if the command line omits the option. */
  private record Setting(String option, String argument) {
    String variable() {
      return "BALSA_TOOL_" + option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    String value() {
      if (argument != null) {
        return argument;
      }
      String value = System.getenv(variable());
      return value == null || value.isEmpty() ? null : value;
    }

    Pattern pattern() {
      try {
        return Pattern.compile(value());
      } catch (PatternSyntaxException e) {
        throw new IllegalArgumentException(
            "%s or %s must be a regular expression: %s"
                .formatted(option, variable(), e.getMessage()));
      }
    }

    Path path() {
      Secrets.checkIsPath(argument == null ? variable() : option, required());
      return Path.of(required());
    }

    String required() {
      if (value() == null) {
        throw new IllegalArgumentException(
            ("the TLS settings are incomplete: add %s or set %s. To connect without TLS,"
                    + " remove all TLS options and BALSA_TOOL_* variables")
                .formatted(option, variable()));
      }
      return value();
    }
  }
}
