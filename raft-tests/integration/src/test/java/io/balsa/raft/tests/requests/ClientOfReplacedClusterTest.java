package io.balsa.raft.tests.requests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.Balsa;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.ClusterMap;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running client follows a successor of its cluster, but no unrelated one at its address. */
@NullMarked
class ClientOfReplacedClusterTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
  private static final String GROUP = "default";

  @TempDir Path directory;

  private final String address = "127.0.0.1:" + FreePorts.find(1).get(0);
  private final RaftClient client =
      RaftClient.builder(address).insecure().requestTimeout(Duration.ofMinutes(1)).open();
  private final Coordination coordination = Coordination.connect(client);
  private final ClusterMap settings = coordination.map("settings");

  ClientOfReplacedClusterTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    coordination.close();
  }

  private RaftNode<CoordinationState> startNode(String name) throws IOException {
    return RaftNode.builder("n1", new CoordinationState())
        .members("n1=" + address)
        .storage(FileStorage.open(directory.resolve(name)))
        .transport(NettyTransport.insecure(address))
        .electionTimeout(ELECTION_TIMEOUT)
        .start();
  }

  private RaftHost<CoordinationState> startHost() throws IOException {
    return RaftHost.builder("h1", group -> new CoordinationState())
        .storage(FileHostStorage.open(directory.resolve("host")))
        .transport(NettyTransport.insecure(address))
        .electionTimeout(ELECTION_TIMEOUT)
        .start();
  }

  private static void balsa(String... arguments) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    assertThat(Balsa.run(out, out, arguments)).as(() -> bytes.toString(UTF_8)).isZero();
  }

  private static void put(RaftNode<CoordinationState> node, String key, String value) {
    try (Coordination local = Coordination.of(node)) {
      local.map("settings").put(key, value).join();
    }
  }

  private String tenant() {
    var entry = settings.get("tenant").join();
    return entry == null ? "none" : entry.value();
  }

  @Test
  void refusesAnUnrelatedClusterAndFollowsARestore() throws IOException {
    String backup = directory.resolve("own.backup").toString();
    try (RaftNode<CoordinationState> own = startNode("own")) {
      put(own, "tenant", "own");
      assertThat(tenant()).isEqualTo("own");
      balsa("backup", backup, "--nodes=" + address);
    }

    try (RaftNode<CoordinationState> other = startNode("other")) {
      put(other, "tenant", "other");
      assertThatThrownBy(client.withTimeout(Duration.ofSeconds(3)).clusterStatus()::join)
          .cause()
          .isInstanceOf(NotExecutedException.class)
          .hasMessageContainingAll(address, "unrelated", "restart this client");
    }

    Path restored = directory.resolve("restored");
    balsa("restore", backup, "--data=" + restored, "--node=n1", "--address=" + address);
    try (RaftNode<CoordinationState> node = startNode("restored")) {
      node.ready().join();
      assertThat(tenant()).isEqualTo("own");
    }
  }

  @Test
  void followsARecoveryWithHigherTokensAndVersions() throws Exception {
    long version;
    try (RaftNode<CoordinationState> own = startNode("own")) {
      own.ready().join();
      version = settings.put("tenant", "own").join();
    }

    balsa("recover", "--take=" + directory.resolve("own"), "--accept-data-loss");

    try (RaftNode<CoordinationState> node = startNode("own")) {
      node.ready().join();
      assertThat(tenant()).isEqualTo("own");
      long beyondLostNodes = version + 1_000_000;
      assertThat(settings.put("tenant", "next").join()).isGreaterThan(beyondLostNodes);
      try (Grant grant = coordination.lock("printer").acquire()) {
        assertThat(grant.token()).isGreaterThan(beyondLostNodes);
      }
    }
  }

  /** The new group has passed the index of the copy, and has used the same versions. */
  @Test
  void copyOfAMapFollowsAGroupThatWasCreatedAgain() throws Exception {
    Map<String, String> copy;
    try (RaftHost<CoordinationState> host = startHost()) {
      RaftNode<CoordinationState> old = host.createGroup(GROUP, "h1=" + address);
      try (Coordination local = Coordination.of(old)) {
        local.map("settings").update().put("a", "old").put("b", "old").execute().join();
      }
      copy = settings.localCopy().join();
      assertThat(copy).containsOnlyKeys("a", "b");
      host.deleteGroup(GROUP);
    }

    try (RaftHost<CoordinationState> host = startHost()) {
      put(host.createGroup(GROUP, "h1=" + address), "a", "new");
      Await.until("the copy follows the new cluster", () -> copy.equals(Map.of("a", "new")));
    }
  }
}
