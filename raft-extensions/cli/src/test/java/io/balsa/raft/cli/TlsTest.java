package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.IdentityMapper;
import io.balsa.raft.transport.netty.NettyTransport;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.certificates.Authority;
import io.balsa.raft.transport.netty.certificates.PastedKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The tool administers a node with TLS. */
@Tag("slow")
class TlsTest {
  private static final Authority AUTHORITY = new Authority("authority");

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @TempDir Path directory;

  private Path file(String name) {
    return directory.resolve(name);
  }

  private Tls tls(String uri, String name) throws IOException {
    return settings(uri, name).build();
  }

  private Tls.Builder settings(String uri, String name) throws IOException {
    AUTHORITY.issue(uri).writeTo(directory, name);
    Files.writeString(file("authorities.pem"), AUTHORITY.certificate());
    return Tls.builder()
        .clusterName("orders")
        .certificateChain(file(name + ".pem"))
        .privateKey(file(name + ".key"))
        .trustedAuthorities(file("authorities.pem"))
        .authorizer(Authorizer.administrators("ops"));
  }

  private RaftNode<?> start(NettyTransport transport) throws IOException {
    RaftNode<?> node =
        RaftNode.builder("n1", new LocalCluster.Register())
            .members("n1=" + transport.address())
            .storage(FileStorage.open(file("data")))
            .transport(transport)
            .start();
    node.ready().join();
    node.proposeAtMostOnce(new byte[1]).join();
    return node;
  }

  /** Runs a command as a client, and returns its exit code. */
  private int balsa(String client, String address, String... command) throws IOException {
    AUTHORITY.issue("raft://orders/client/" + client).writeTo(directory, client);
    return balsa(client, "authorities.pem", address, command);
  }

  private int balsa(String client, String authorities, String address, String[] command) {
    List<String> args = new ArrayList<>(List.of(command));
    args.addAll(List.of("--nodes", address, "--cluster-name", "orders"));
    args.addAll(List.of("--authorities", file(authorities).toString()));
    args.addAll(List.of("--certificate", file(client + ".pem").toString()));
    args.addAll(List.of("--key", file(client + ".key").toString()));
    output.reset();
    PrintStream out = new PrintStream(output);
    return Balsa.run(out, out, args.toArray(String[]::new));
  }

  @Test
  void onlyAnAdministratorCanBackUp() throws IOException {
    NettyTransport transport =
        NettyTransport.bind("127.0.0.1:0", tls("raft://orders/node/n1", "n1"));
    String address = transport.address();
    try (RaftNode<?> node = start(transport)) {
      String file = file("orders.backup").toString();
      assertThat(balsa("shop", address, "backup", file)).isEqualTo(ExitCode.NOT_EXECUTED);
      assertThat(output.toString(UTF_8)).contains("has no permission for");
      assertThat(file("orders.backup")).doesNotExist();
      assertThat(balsa("shop", address, "status", "--wait=9999")).isEqualTo(ExitCode.NOT_EXECUTED);
      assertThat(output.toString(UTF_8)).contains("--group");
      assertThat(balsa("shop", address, "can-stop", "n1", "--wait=9999"))
          .isEqualTo(ExitCode.NOT_EXECUTED);
      assertThat(balsa("ops", address, "backup", file)).as("%s", output).isEqualTo(ExitCode.OK);
      assertThat(file("orders.backup")).isNotEmptyFile();
      assertThat(node.metrics().certificateExpiry()).isAfter(Instant.now());
    }
  }

  private NettyTransport transportWithDnsNames() throws IOException {
    Tls tls =
        settings("DNS:N1.example.com", "n1")
            .identities(
                IdentityMapper.dnsNames(List.of("n*.example.com"), List.of("ops.example.com")))
            .authorizer(Authorizer.administrators("ops.example.com"))
            .build();
    AUTHORITY.issue("DNS:ops.example.com").writeTo(directory, "ops");
    return NettyTransport.bind("127.0.0.1:0", tls);
  }

  @Test
  void administersNodesWithDnsNames() throws IOException {
    NettyTransport transport = transportWithDnsNames();
    try (RaftNode<?> node = start(transport)) {
      String[] right = {"backup", file("backup").toString(), "--node-name=(n\\d)\\.example\\.com"};
      assertThat(balsa("ops", "authorities.pem", transport.address(), right))
          .as("%s", output)
          .isEqualTo(ExitCode.OK);
      String[] wrong = {"status", "--node-name=(n\\d)\\.example\\.org"};
      assertThat(balsa("ops", "authorities.pem", transport.address(), wrong))
          .isEqualTo(ExitCode.NOT_EXECUTED);
      assertThat(output.toString(UTF_8)).contains(node.status().id() + ".example.com");
    }
  }

  /** Runs the tool as a process with environment variables, and returns its exit code. */
  private int balsaWith(Map<String, String> variables, String... command) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder tool =
        new ProcessBuilder(
            java, "-cp", System.getProperty("java.class.path"), Balsa.class.getName());
    tool.command().addAll(List.of(command));
    tool.environment().putAll(variables);
    Process process = tool.directory(directory.toFile()).redirectErrorStream(true).start();
    output.reset();
    process.getInputStream().transferTo(output);
    return process.waitFor();
  }

  @Test
  void variablesSupplyTheSettingsThatNoOptionGives() throws Exception {
    NettyTransport transport = transportWithDnsNames();
    Map<String, String> variables = new HashMap<>();
    variables.put("BALSA_NODES", transport.address());
    variables.put("BALSA_TOOL_CLUSTER_NAME", "orders");
    variables.put("BALSA_TOOL_CERTIFICATE", "ops.pem");
    variables.put("BALSA_TOOL_KEY", "ops.key");
    variables.put("BALSA_TOOL_AUTHORITIES", "authorities.pem");
    variables.put("BALSA_TOOL_NODE_NAME", "(n1)[.]example[.]com");
    try (RaftNode<?> node = start(transport)) {
      assertThat(balsaWith(variables, "members")).as("%s", output).isZero();
      assertThat(output.toString(UTF_8)).contains(node.status().id().value());

      variables.put("BALSA_TOOL_KEY", "missing.key");
      assertThat(balsaWith(variables, "members", "--key=ops.key")).as("%s", output).isZero();
    }
  }

  @Test
  void incompleteSettingsNeverConnectInPlaintext() throws Exception {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    String nodes = "--nodes=" + transport.address();
    Map<String, String> incomplete = Map.of("BALSA_TOOL_NODE_NAME", "(n1)");
    try (RaftNode<?> node = start(transport)) {
      String id = node.status().id().value();
      assertThat(balsaWith(incomplete, "can-stop", id, nodes)).isEqualTo(ExitCode.USAGE);
      assertThat(output.toString(UTF_8)).contains("BALSA_TOOL_CLUSTER_NAME");
      assertThat(balsaWith(Map.of(), "status", nodes, "--key=ops.key")).isEqualTo(ExitCode.USAGE);
      assertThat(balsaWith(Map.of("BALSA_TOOL_KEY", ""), "backup", "backup", nodes))
          .as("an empty variable is unset")
          .isZero();
    }
    assertThat(balsaWith(incomplete, "restore", "backup")).as("an offline command").isZero();
  }

  @ParameterizedTest
  @MethodSource("io.balsa.raft.transport.netty.certificates.PastedKey#forms")
  void neverRepeatsAKeyThatWasGivenAsAPath(PastedKey key) throws IOException {
    settings("raft://orders/client/ops", "ops");
    Files.writeString(file("pasted"), key.text());
    List<List<String>> mistakes =
        List.of(
            List.of("--key=" + key.text()),
            List.of("--key", key.text()),
            List.of(("--key " + key.text()).split("\\s+")), // a shell variable without quotes
            List.of("--key", "@" + file("pasted"))); // picocli reads arguments from this file
    for (List<String> mistake : mistakes) {
      List<String> args = new ArrayList<>(List.of("status", "--cluster-name=orders"));
      args.add("--certificate=" + file("ops.pem"));
      args.add("--authorities=" + file("authorities.pem"));
      args.addAll(mistake);
      output.reset();
      PrintStream out = new PrintStream(output);
      int exitCode = Balsa.run(out, out, args.toArray(String[]::new));
      assertThat(output.toString(UTF_8)).doesNotContain(key.excerpt()).contains("path");
      assertThat(exitCode).isEqualTo(ExitCode.USAGE);
    }
  }

  @Test
  void namesTheMissingOptionsForTls() throws IOException {
    try (NettyTransport secure =
            NettyTransport.bind("127.0.0.1:0", tls("raft://orders/node/n1", "n1"));
        NettyTransport insecure = NettyTransport.insecure("127.0.0.1:0")) {
      PrintStream out = new PrintStream(output);
      assertThat(Balsa.run(out, out, "status", "--nodes", secure.address()))
          .isEqualTo(ExitCode.NOT_EXECUTED);
      assertThat(output.toString(UTF_8)).contains("Check whether the node requires TLS");
      assertThat(balsa("ops", insecure.address(), "status")).isEqualTo(ExitCode.NOT_EXECUTED);
      assertThat(output.toString(UTF_8)).contains("check that it uses TLS");
    }
  }

  /** The certificate may have expired, or the clock of the node may be wrong. */
  @Test
  void tellsWhereTheReasonIsWhenTheNodeRefusesTheCertificate() throws IOException {
    Authority unknown = new Authority("unknown");
    unknown.issue("raft://orders/client/ops").writeTo(directory, "ops");
    Files.writeString(file("both.pem"), AUTHORITY.certificate() + unknown.certificate());
    try (NettyTransport node =
        NettyTransport.bind("127.0.0.1:0", tls("raft://orders/node/n1", "n1"))) {
      String[] command = {"status"};
      assertThat(balsa("ops", "both.pem", node.address(), command))
          .isEqualTo(ExitCode.NOT_EXECUTED);
      assertThat(output.toString(UTF_8))
          .contains("refused the certificate of this process. Its log names the reason")
          .doesNotContain("Check ");
    }
  }

  private NettyTransport transportWithOldCertificate() throws IOException {
    Tls tls = tls("raft://orders/node/n1", "n1");
    Instant now = Instant.now();
    AUTHORITY
        .issue(
            now.minus(Duration.ofHours(23)), now.plus(Duration.ofHours(1)), "raft://orders/node/n1")
        .writeTo(directory, "n1");
    return NettyTransport.bind("127.0.0.1:0", tls);
  }

  @Test
  void statusOfHostsNamesTheirWarnings() throws IOException {
    NettyTransport transport = transportWithOldCertificate();
    try (RaftHost<?> host =
        RaftHost.builder("n1", name -> new LocalCluster.Register())
            .storage(FileHostStorage.open(file("data")))
            .transport(transport)
            .start()) {
      for (String group : List.of("a", "b")) {
        host.createGroup(group, "n1=" + transport.address()).ready().join();
      }
      assertThat(balsa("ops", transport.address(), "status", "--wait=200")).isEqualTo(ExitCode.OK);
      assertThat(output.toString(UTF_8)).containsOnlyOnce("- warning: n1: CERTIFICATE: ");
    }
  }

  @Test
  void certificateThatExpiresSoonIsNoProblem() throws IOException {
    NettyTransport transport = transportWithOldCertificate();
    try (RaftNode<?> node = start(transport)) {
      assertThat(balsa("ops", transport.address(), "status", "--wait=200"))
          .as("%s", output)
          .isEqualTo(ExitCode.OK);
      assertThat(output.toString(UTF_8))
          .contains("the cluster works")
          .contains("- warning: n1: CERTIFICATE: ", " expires at ");
      assertThat(node.status().health().problem()).isEmpty();
    }
  }
}
