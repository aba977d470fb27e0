package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.NettyTransport;
import io.balsa.raft.transport.netty.Tls;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the security page, which need Bash and OpenSSL, against a running node. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class ReplaceAuthorityTest {
  private static final String PAGE = "security.md";

  @TempDir Path directory;
  private String address;

  @Test
  void runningNodeMovesToANewAuthority() throws Exception {
    createAuthorityAndCertificates("old");
    bash("cp -R old keys");
    Tls tls =
        Tls.builder()
            .clusterName("orders")
            .certificateChain(directory.resolve("keys/n1.pem"))
            .privateKey(directory.resolve("keys/n1.key"))
            .trustedAuthorities(directory.resolve("keys/authorities.pem"))
            .authorizer(Authorizer.administrators("ops"))
            .build();
    NettyTransport transport = NettyTransport.bind("127.0.0.1:0", tls);
    address = transport.address();
    try (RaftNode<?> node =
        RaftNode.builder("n1", new LocalCluster.Register())
            .members("n1=" + address)
            .storage(FileStorage.open(directory.resolve("data")))
            .transport(transport)
            .start()) {
      node.ready().join();
      LocalHosts.await(() -> connects("old", "old"), "the first certificates work");
      createAuthorityAndCertificates("new");
      bash("mkdir both; cat old/authorities.pem new/authorities.pem > both/authorities.pem");
      assertThat(connects("new", "both")).isFalse();
      List<String> steps = Procedure.blocks(PAGE, "Replace the certificate authority");
      assertThat(steps).hasSize(3);

      bash(steps.get(0));
      LocalHosts.await(() -> connects("new", "both"), "the node trusts the new authority");
      bash(steps.get(1));
      LocalHosts.await(() -> connects("new", "new"), "the node has its new certificate");
      assertThat(connects("old", "both")).isTrue();
      bash(steps.get(2));
      LocalHosts.await(() -> !connects("old", "both"), "the node refuses the old authority");
      assertThat(connects("new", "new")).isTrue();
    }
  }

  private void createAuthorityAndCertificates(String name) throws Exception {
    bash(
        String.join(
            "\n",
            "mkdir " + name,
            "cd " + name,
            Procedure.blocks(PAGE, "Create a CA").get(0),
            Procedure.blocks(PAGE, "Issue certificates").get(0)));
  }

  /** Runs the tool with the certificate from one directory, and the authorities of another. */
  private boolean connects(String certificate, String authorities) {
    PrintStream out = new PrintStream(OutputStream.nullOutputStream());
    return ExitCode.OK
        == Balsa.run(
            out,
            out,
            "leader",
            "--nodes=" + address,
            "--cluster-name=orders",
            "--certificate=" + directory.resolve(certificate).resolve("ops.pem"),
            "--key=" + directory.resolve(certificate).resolve("ops.key"),
            "--authorities=" + directory.resolve(authorities).resolve("authorities.pem"));
  }

  private void bash(String commands) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("bash", "-ec", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    List<String> output = shell.inputReader().lines().toList();
    assertThat(shell.waitFor()).as("%s%n%s", commands, output).isZero();
  }
}
