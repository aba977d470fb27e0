package io.balsa.raft.tests.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands and responses that are too large for one frame, together or alone. */
class LargePacketsTest {
  private static final int MIB = 1 << 20;

  /** A command of four bytes is a number n, and its response has n bytes. */
  private static final class SizedResponses implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return command.length == Integer.BYTES
          ? new byte[ByteBuffer.wrap(command).getInt()]
          : ByteBuffer.allocate(Integer.BYTES).putInt(command.length).array();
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
            .start();
    nodes.add(node);
    return node;
  }

  private static byte[] number(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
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
  void rp21_deliversLargeResponseOrReportsItsLoss() throws Exception {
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
      CompletableFuture<byte[]> tooLarge = node.proposeAtMostOnce(number(5 * MIB));
      if (node.status().role() == Role.LEADER) {
        assertThat(response(tooLarge)).hasSize(5 * MIB);
      } else {
        assertThatThrownBy(() -> response(tooLarge))
            .hasCauseInstanceOf(ResponseLostException.class)
            .hasMessageContaining("5242880");
        assertThat(node.events()).anyMatch(e -> e.kind() == NodeEvent.Kind.NO_RESULT);
      }
    }
  }
}
