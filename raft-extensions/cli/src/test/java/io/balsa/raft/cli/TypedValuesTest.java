package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.InvalidInputException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.cli.view.HostsView;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists, paths and names as people type them for the client and the tool. */
class TypedValuesTest {
  @TempDir private Path directory;
  private RaftNode<CoordinationState> node;
  private String address;

  @BeforeEach
  void start() throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    address = transport.address();
    node =
        RaftNode.builder("n1", new CoordinationState())
            .members("n1=" + address)
            .storage(FileStorage.open(directory.resolve("my data")))
            .transport(transport)
            .start();
    node.ready().join();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static String balsa(int exitCode, String... args) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    assertThat(Balsa.run(out, out, args)).as("%s", bytes).isEqualTo(exitCode);
    return bytes.toString(UTF_8);
  }

  @Test
  void clientAndToolReadTheSameLists() throws IOException {
    for (String list : List.of("n1=" + address + "\n", address + " " + address, address + ";")) {
      try (RaftClient client = RaftClient.builder(list).insecure().open()) {
        client.requireVersion(1).join();
      }
      assertThat(balsa(ExitCode.OK, "leader", "--nodes=" + list, "--group=default\r"))
          .contains("n1");
    }
    assertThat(balsa(ExitCode.USAGE, "leader", "--nodes=,")).contains("is empty");
  }

  @Test
  void clientRefusesWhatNoNodeAccepts() throws IOException {
    assertThatIllegalArgumentException().isThrownBy(() -> RaftClient.builder("${HOST}:7001"));
    RaftClient.Builder builder = RaftClient.builder(address).insecure();
    assertThatIllegalArgumentException().isThrownBy(() -> builder.group("g".repeat(65)));
    try (RaftClient client = builder.open();
        Coordination coordination = Coordination.connect(client)) {
      assertThatThrownBy(() -> coordination.locks("x".repeat(70_000)))
          .isInstanceOf(InvalidInputException.class);
    }
  }

  @Test
  void restoreReadsAListAndRefusesAMistakenPath() {
    String backup = directory.resolve("backup").toString();
    balsa(ExitCode.OK, "backup", backup, "--nodes=" + address);
    String[] restore = {
      "restore", backup, "--node=n1", "--address=a:1 ", "--members=n1=a:1, n2=b:2", "--data", ""
    };
    restore[6] = directory.resolve("restored").toString();
    assertThat(balsa(ExitCode.OK, restore)).contains("become voters automatically");
    restore[6] = directory.resolve("~/data").toString();
    assertThat(balsa(ExitCode.NOT_EXECUTED, restore)).contains("looks like a mistake");
    assertThat(directory.resolve("~")).doesNotExist();
  }

  @Test
  void storedAddressIsNotChecked() {
    assertThat(HostsView.address("$(POD_IP):7001")).isEqualTo("$(POD_IP):7001");
  }

  @Test
  void suggestedOptionsCanBePasted() {
    node.close();
    Path data = directory.resolve("my data");
    assertThat(balsa(ExitCode.OK, "recover", data.toString()))
        .contains("--take '" + data + "' --address " + address);
  }

  @Tag("slow")
  @Test
  void outputDoesNotDependOnTheLocale() throws Exception {
    ProcessBuilder tool =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Duser.language=ar",
            "-Duser.country=EG",
            "-cp",
            System.getProperty("java.class.path"),
            Balsa.class.getName(),
            "locks",
            "--nodes=" + address);
    tool.environment().put("LC_ALL", "C");
    try (Coordination coordination = Coordination.of(node);
        Grant grant = coordination.lock("drücker\u001b[2J\nx").acquire()) {
      assertThat(new String(tool.start().getInputStream().readAllBytes(), UTF_8))
          .containsPattern("lock/drücker \\[2J x .* " + grant.token() + " +0:[0-9]{2}:[0-9]{2}");
    }
  }
}
