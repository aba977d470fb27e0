package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.LocalCluster.Register;
import io.balsa.raft.cli.output.ExitCode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.FreePort;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes listen on all interfaces, as in production, so only a date lets them bootstrap. */
class ReachableClusterTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");
  private static final LocalDate EXPIRED = LocalDate.of(2020, 1, 1);
  private static final byte[] VALUE = {42};

  @TempDir Path directory;
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, RaftNode<Register>> nodes = new TreeMap<>();

  @AfterEach
  void stopAll() {
    nodes.values().forEach(RaftNode::close);
    nodes.clear();
  }

  private String address(String id) {
    return "127.0.0.1:" + ports.get(id);
  }

  private String member(String id) {
    return id + "=" + address(id);
  }

  private String allNodes() {
    return "--nodes=" + String.join(",", THREE.stream().map(this::address).toList());
  }

  private Path data(String disk, String id) {
    return directory.resolve(disk).resolve(id);
  }

  /** Starts a node, without a date if {@code lastDay} is null. */
  private void start(String id, String disk, LocalDate lastDay) throws IOException {
    while (ports.size() < THREE.size()) {
      ports.put(THREE.get(ports.size()), FreePort.find());
    }
    RaftNode.Builder<Register> node =
        RaftNode.builder(id, LocalCluster.registerOf(id))
            .members(THREE.stream().map(this::member).toList())
            .storage(FileStorage.open(data(disk, id)))
            .transport(NettyTransport.insecure("0.0.0.0:" + ports.get(id)))
            .electionTimeout(Duration.ofMillis(500))
            .requestTimeout(Duration.ofMinutes(2));
    nodes.put(id, (lastDay == null ? node : node.bootstrapUntil(lastDay)).start());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void startAll(String disk, LocalDate lastDay) throws IOException {
    for (String id : THREE) {
      start(id, disk, lastDay);
    }
  }

  private void bootstrapWith(byte[] command) throws IOException {
    startAll("old", LocalDate.MAX);
    nodes.values().forEach(node -> node.ready().join());
    nodes.get("n1").propose(command).join();
    nodes.values().forEach(node -> node.readBarrier().join());
  }

  private static String balsa(int exitCode, String... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream print = new PrintStream(out);
    assertThat(Balsa.run(print, print, args)).as(out::toString).isEqualTo(exitCode);
    return out.toString();
  }

  private void assertAllHave(byte[] value) {
    balsa(ExitCode.OK, "status", "--wait=120", allNodes());
    for (RaftNode<Register> node : nodes.values()) {
      assertThat(node.read(Register::value).join()).isEqualTo(value);
    }
  }

  @Test
  void statusOfEmptyNodesNamesTheirDirectoriesAndTheSetting() throws IOException {
    startAll("wrong", null);
    assertThat(balsa(ExitCode.NO, "status", allNodes()))
        .containsSubsequence(data("wrong", "n1").toString(), "balsa.bootstrap-until")
        .contains(data("wrong", "n3").toString());
  }

  @Tag("slow")
  @Test
  void clientLearnsThatTheNodesHaveNoData() throws IOException {
    start("n1", "wrong", null);
    try (RaftClient client = RaftClient.builder(address("n1")).insecure().open()) {
      assertThatThrownBy(() -> client.propose(VALUE).join()).hasMessageContaining("no data");
    }
  }

  @Test
  void recoveryNeedsNoDate() throws IOException {
    bootstrapWith(VALUE);
    stopAll();
    balsa(ExitCode.OK, "recover", "--take=" + data("old", "n1"), "--accept-data-loss");
    start("n1", "old", EXPIRED);
    nodes.get("n1").ready().join();
    for (String id : List.of("n2", "n3")) {
      start(id, "new", EXPIRED);
      balsa(ExitCode.OK, "members", "add", member(id), "--nodes=" + address("n1"));
    }
    assertAllHave(VALUE);
  }

  /** Follows the runbook "The replicas differ", whose restore needs no date. */
  @Test
  void backupOfOneReplicaMakesAllAgreeAgain() throws IOException {
    bootstrapWith(LocalCluster.NONDETERMINISTIC);
    balsa(ExitCode.OK, "leader", "transfer", "n1", allNodes());
    LocalHosts.await(
        () -> nodes.get("n1").status().health().has(Condition.STATES_DIFFER),
        "the leader has compared the replicas");
    assertThat(balsa(ExitCode.NO, "status", allNodes())).contains("STATES_DIFFER");
    balsa(ExitCode.OK, "can-stop", "n3", "--wait=120", allNodes());

    balsa(ExitCode.OK, "leader", "transfer", "n3", allNodes());
    String backup = directory.resolve("chosen.backup").toString();
    balsa(ExitCode.OK, "backup", backup, "--nodes=" + address("n3"));
    stopAll();
    balsa(
        ExitCode.OK,
        "restore",
        backup,
        "--data=" + data("new", "n1"),
        "--node=n1",
        "--address=" + address("n1"),
        "--members=" + member("n2") + "," + member("n3"));
    startAll("new", EXPIRED);
    assertAllHave(bytes("n3"));
  }
}
