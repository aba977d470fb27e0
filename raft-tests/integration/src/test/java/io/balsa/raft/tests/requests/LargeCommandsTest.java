package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that travel in parts. */
@Tag("slow")
class LargeCommandsTest {
  private static final int MIB = 1 << 20;
  private static final Duration LONG = Duration.ofMinutes(15);

  @TempDir private Path dir;

  /** Responds with the checksum of each command. */
  private static final class Checksums implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return checksum(command);
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  private static byte[] checksum(byte[] command) {
    CRC32C crc = new CRC32C();
    crc.update(command);
    return TestCluster.bytes(crc.getValue());
  }

  private static byte[] get(CompletableFuture<byte[]> future) throws Exception {
    return future.get(LONG.toMinutes(), TimeUnit.MINUTES);
  }

  @Test
  void executesCommandsOfOtherSessionsBetweenThePartsOfLargeOnes() throws Exception {
    List<NettyTransport> transports = new ArrayList<>();
    List<String> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      transports.add(NettyTransport.insecure("127.0.0.1:0"));
      members.add("n" + i + "=" + transports.get(i).address());
    }
    List<RaftNode<?>> nodes = new ArrayList<>();
    try {
      for (int i = 0; i < 3; i++) {
        nodes.add(
            RaftNode.builder("n" + i, new Checksums())
                .members(members)
                .storage(FileStorage.open(dir.resolve("n" + i)))
                .transport(transports.get(i))
                .requestTimeout(LONG)
                .start());
      }
      RaftNode<?> node = nodes.get(0);
      assertThat(node.maxCommandBytes()).isEqualTo(64 * MIB);
      checkSmallCommandsBeside(node, 64 * MIB);
      try (RaftClient client =
          RaftClient.builder(transports.get(1).address()).insecure().requestTimeout(LONG).open()) {
        checkSmallCommandsBeside(client, 8 * MIB);
      }
    } finally {
      nodes.forEach(RaftNode::close);
    }
  }

  /** Each small command waits for few of the parts only, which have half a MiB. */
  private static void checkSmallCommandsBeside(RaftGroup group, int size) throws Exception {
    byte[] large = new byte[size];
    new Random(1).nextBytes(large);
    byte[] expected = checksum(large);
    CompletableFuture<byte[]> response = group.openSession(LONG).join().propose(large);
    large[0]++; // the command was copied
    int small = 0;
    for (; !response.isDone(); small++) {
      byte[] command = TestCluster.bytes(small);
      assertThat(get(group.propose(command))).isEqualTo(checksum(command));
    }
    assertThat(get(response)).isEqualTo(expected);
    assertThat(small).isGreaterThan(size / (5 * MIB));
  }

  @Test
  void cl01_executesLargeCommandsOnceAcrossFailovers() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String follower = cluster.followers().get(0);
      byte[] command = ByteBuffer.allocate(3 * MIB).putLong(1).array();
      List<CompletableFuture<byte[]>> responses = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        responses.add(cluster.node(follower).withTimeout(LONG).propose(command));
      }
      String leader = cluster.leader();
      long before = cluster.node(leader).status().lastIndex();
      Await.until(
          "some parts are in the log",
          () -> cluster.node(leader).status().lastIndex() > before + 8);
      cluster.stop(leader);
      for (CompletableFuture<byte[]> response : responses) {
        get(response);
      }
      assertThat(cluster.read(follower)).isEqualTo(responses.size());
    }
  }
}
