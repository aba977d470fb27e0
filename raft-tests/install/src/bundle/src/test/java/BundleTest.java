import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.google.protobuf.Int64Value;
import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.micrometer.RaftMetrics;
import io.balsa.raft.protobuf.ProtobufCodec;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.MemoryCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.InputStream;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses each artifact of the BOM. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BundleTest {
  private static final byte[] COMMAND = {42};

  static class Echo implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @Test
  void nodeRunsWithFilesSocketsAndMetrics(@TempDir Path directory) throws Exception {
    String address;
    try (ServerSocket free = new ServerSocket(0)) {
      address = "localhost:" + free.getLocalPort();
    }
    try (RaftNode<Echo> node =
        RaftNode.builder("n1", new Echo())
            .members("n1=" + address)
            .storage(FileStorage.open(directory))
            .transport(NettyTransport.insecure(address))
            .start()) {
      new RaftMetrics(node).bindTo(new SimpleMeterRegistry());
      node.ready().join();
      assertArrayEquals(COMMAND, node.propose(COMMAND).join());
    }
  }

  @Test
  void testKitRunsCluster() {
    try (MemoryCluster<Echo> cluster = MemoryCluster.start(Echo::new)) {
      assertArrayEquals(COMMAND, cluster.leader().propose(COMMAND).join());
    }
  }

  @Test
  void starterAndLocksLoad() throws Exception {
    assertNotNull(Class.forName("io.balsa.raft.spring.BalsaAutoConfiguration"));
    assertNotNull(Class.forName("io.balsa.raft.coordination.Coordination"));
  }

  @Test
  void codecFindsJackson() {
    assertArrayEquals("Long 7".getBytes(), JsonCodec.of(Long.class, Void.class).encode(7L));
  }

  @Test
  void codecFindsProtobuf() {
    Int64Value seven = Int64Value.of(7);
    assertArrayEquals(seven.toByteArray(), ProtobufCodec.of(seven, seven).encode(seven));
  }
}
