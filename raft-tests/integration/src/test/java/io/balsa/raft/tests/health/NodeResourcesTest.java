package io.balsa.raft.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.status.NodeMetrics;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeResourcesTest {
  /** Blocks each command until the test releases it. */
  private static final class Blocking extends TestCluster.Counter {
    private final CountDownLatch released = new CountDownLatch(1);

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      try {
        released.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return super.apply(context, command);
    }
  }

  @TempDir Path directory;

  @Test
  void showsWhatTheNodeUses() throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    Blocking machine = new Blocking();
    try (RaftNode<?> node =
            RaftNode.builder("n1", machine)
                .members("n1=" + transport.address())
                .storage(FileStorage.open(directory))
                .transport(transport)
                .start();
        RaftAdmin client = RaftAdmin.connectInsecure(transport.address(), "default")) {
      client.status().join();
      Session session = node.openSession(Duration.ofMinutes(1)).join();
      Await.until("the log was inspected", () -> node.metrics().logBytes() > 0);
      NodeMetrics idle = node.metrics();
      assertThat(idle.freeDiskBytes()).isPositive();
      assertThat(idle.logSegments()).isPositive();
      assertThat(idle.sessions()).isEqualTo(1);
      assertThat(idle.clients()).isEqualTo(1);
      assertThat(idle.sendQueueBytes()).isEmpty();
      assertThat(idle.certificateExpiry()).isNull();
      NodeMetrics remote = client.metrics().join();
      assertThat(remote.sessions()).isEqualTo(1);
      assertThat(remote.certificateExpiry()).isNull();
      CompletableFuture<byte[]> result = session.propose(TestCluster.bytes(1));
      Await.until("a thread is busy", () -> node.metrics().busyThreads() == 1);
      machine.released.countDown();
      result.join();
      Await.until("no thread is busy", () -> node.metrics().busyThreads() == 0);
    }
  }
}
