package io.balsa.raft.cli;

import io.balsa.raft.internal.support.Secrets;
import io.balsa.raft.transport.netty.IdentityMapper;
import io.balsa.raft.transport.netty.Tls;
import java.nio.file.Path;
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
      defaultValue = "${env:BALSA_TOOL_CLUSTER_NAME}",
      paramLabel = "NAME",
      description =
          "Name of the cluster in the certificates (default: the variable"
              + " BALSA_TOOL_CLUSTER_NAME).")
  private String clusterName;

  @Option(
      names = "--certificate",
      defaultValue = "${env:BALSA_TOOL_CERTIFICATE}",
      paramLabel = "FILE",
      description =
          "Certificate chain of this client, in PEM format (default: the variable"
              + " BALSA_TOOL_CERTIFICATE).")
  private String certificate;

  @Option(
      names = "--key",
      defaultValue = "${env:BALSA_TOOL_KEY}",
      paramLabel = "FILE",
      description =
          "Private key of this client, in PEM format (default: the variable BALSA_TOOL_KEY).")
  private String key;

  @Option(
      names = "--authorities",
      defaultValue = "${env:BALSA_TOOL_AUTHORITIES}",
      paramLabel = "FILE",
      description =
          "Certificates of the trusted authorities, in PEM format (default: the variable"
              + " BALSA_TOOL_AUTHORITIES).")
  private String authorities;

  @Option(
      names = "--node-name",
      defaultValue = "${env:BALSA_TOOL_NODE_NAME}",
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
    if (Stream.of(clusterName, certificate, key, authorities, nodeName)
        .noneMatch(TlsOptions::isSet)) {
      return null;
    }
    return Tls.builder()
        .clusterName(required("--cluster-name or BALSA_TOOL_CLUSTER_NAME", clusterName))
        .certificateChain(path("--certificate or BALSA_TOOL_CERTIFICATE", certificate))
        .privateKey(path("--key or BALSA_TOOL_KEY", key))
        .trustedAuthorities(path("--authorities or BALSA_TOOL_AUTHORITIES", authorities))
        .identities(isSet(nodeName) ? new NodeNames(nodePattern()) : IdentityMapper.RAFT_URI)
        .build();
  }

  private Pattern nodePattern() {
    try {
      return Pattern.compile(nodeName.strip());
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "--node-name or BALSA_TOOL_NODE_NAME must be a regular expression: " + e.getMessage());
    }
  }

  private static Path path(String setting, String value) {
    Secrets.checkIsPath(setting, required(setting, value));
    return Path.of(value.strip());
  }

  private static String required(String setting, String value) {
    if (!isSet(value)) {
      throw new IllegalArgumentException(
          ("the TLS settings are incomplete: set %s. To connect without TLS, remove all TLS options"
                  + " and BALSA_TOOL_* variables")
              .formatted(setting));
    }
    return value.strip();
  }

  private static boolean isSet(String value) {
    return value != null && !value.isBlank();
  }
}
