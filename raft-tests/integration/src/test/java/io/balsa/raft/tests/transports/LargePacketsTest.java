package io.balsa.raft.tests.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands and responses that are too large for one frame, together or alone. */
class LargePacketsTest {
  private static final int MIB = 1 << 20;
  private static final int PERIOD = 251;

  /** A command of four bytes is a number n, and its response has n bytes. */
  private static final class SizedResponses implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return command.length == Integer.BYTES
          ? query(command)
          : ByteBuffer.allocate(Integer.BYTES).putInt(command.length).array();
    }

    @Override
    public byte[] query(byte[] query) {
      return content(ByteBuffer.wrap(query).getInt());
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @TempDir private Path dir;
  private final List<NettyTransport> transports = new ArrayList<>();
  private final List<String> members = new ArrayList<>();
  private final List<RaftNode<?>> nodes = new ArrayList<>();

  @BeforeEach
  void listen() throws Exception {
    for (int i = 0; i < 3; i++) {
      transports.add(NettyTransport.insecure("127.0.0.1:0"));
      members.add("n" + i + "=" + transports.get(i).address());
    }
  }

  @AfterEach
  void close() {
    nodes.forEach(RaftNode::close);
  }

  private RaftNode<?> start(Duration electionTimeout) throws Exception {
    int i = nodes.size();
    RaftNode<?> node =
        RaftNode.builder("n" + i, new SizedResponses())
            .members(members)
            .storage(FileStorage.open(dir.resolve("n" + i)))
            .transport(transports.get(i))
            .electionTimeout(electionTimeout)
            .requestTimeout(Duration.ofMinutes(1))
            .start();
    nodes.add(node);
    return node;
  }

  private static byte[] number(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /** Has a period that does not divide the size of a part, so a misplaced part shows. */
  private static byte[] content(int size) {
    byte[] bytes = new byte[size];
    for (int i = 0; i < Math.min(size, PERIOD); i++) {
      bytes[i] = (byte) i;
    }
    for (int done = PERIOD; done < size; done *= 2) {
      System.arraycopy(bytes, 0, bytes, done, Math.min(done, size - done));
    }
    return bytes;
  }

  private static void assertContent(CompletableFuture<byte[]> future, int size) throws Exception {
    assertThat(Arrays.mismatch(response(future), content(size))).isEqualTo(-1);
  }

  private static byte[] response(CompletableFuture<byte[]> future) throws Exception {
    return Await.result(future);
  }

  /** The first node waits very long before it campaigns, so another one leads. */
  @Test
  void rp21_forwardsLargeBacklogToNewLeader() throws Exception {
    RaftNode<?> follower = start(Duration.ofSeconds(5));
    List<CompletableFuture<byte[]>> waiting = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      waiting.add(follower.proposeAtMostOnce(new byte[4 * MIB - i]));
    }
    start(Duration.ofSeconds(1));
    start(Duration.ofSeconds(1));
    for (int i = 0; i < waiting.size(); i++) {
      assertThat(response(waiting.get(i))).isEqualTo(number(4 * MIB - i));
    }
  }

  @Test
  @Tag("slow")
  void everyCallerGetsAResultAsLargeAsACommand() throws Exception {
    for (int i = 0; i < 3; i++) {
      start(Duration.ofSeconds(2));
    }
    int most = nodes.get(0).maxCommandBytes();
    for (RaftNode<?> node : nodes) {
      assertContent(node.propose(number(most)), most);
      if (node.status().role() != Role.LEADER) {
        assertThatThrownBy(() -> response(node.propose(number(most + 1))))
            .hasCauseInstanceOf(ResponseLostException.class)
            .hasMessageContaining("accepts at most");
        assertThat(node.events()).anyMatch(e -> e.kind() == NodeEvent.Kind.NO_RESULT);
      }
    }
    try (RaftClient client =
        RaftClient.builder(transports.get(0).address())
            .insecure()
            .requestTimeout(Duration.ofMinutes(1))
            .open()) {
      assertContent(client.propose(number(most)), most);
      assertContent(client.read(number(most)), most);
      List<Integer> sizes = List.of(17 * MIB + 1, 3, MIB, 5000, 5 * MIB);
      var together = sizes.stream().map(size -> client.propose(number(size))).toList();
      for (int i = 0; i < sizes.size(); i++) {
        assertContent(together.get(i), sizes.get(i));
      }
      assertThatThrownBy(() -> response(client.propose(number(most + 1))))
          .hasCauseInstanceOf(ResponseLostException.class)
          .hasMessageContaining("memory");
    }
  }

  @Test
  void rp21_deliversLargeResponses() throws Exception {
    for (int i = 0; i < 3; i++) {
      start(Duration.ofMillis(500));
    }
    response(nodes.get(0).proposeAtMostOnce(number(0)));
    for (RaftNode<?> node : nodes) {
      List<CompletableFuture<byte[]>> together = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        together.add(node.proposeAtMostOnce(number(4 * MIB - i)));
      }
      for (int i = 0; i < together.size(); i++) {
        assertThat(response(together.get(i))).hasSize(4 * MIB - i);
      }
      assertContent(node.proposeAtMostOnce(number(5 * MIB)), 5 * MIB);
    }
  }
}
