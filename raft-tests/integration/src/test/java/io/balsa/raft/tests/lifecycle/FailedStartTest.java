package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StorageException;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.ForwardingRunner;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A failed start releases everything, so that the node can start in the same process once the cause
 * is gone.
 */
class FailedStartTest {
  @TempDir Path dir;

  private RaftNode<?> start(String address) throws IOException {
    return RaftNode.builder("n1", new Counter())
        .members("n1=" + address)
        .storage(FileStorage.open(dir.resolve("n1")))
        .transport(NettyTransport.insecure(address))
        .start();
  }

  @Test
  void st15_usedPortReleasesDirectory() throws IOException {
    String address;
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = "127.0.0.1:" + other.getLocalPort();
      assertThatIOException()
          .isThrownBy(() -> start(address))
          .withMessageContaining(address.split(":")[1])
          .withCauseInstanceOf(BindException.class);
      assertThat(dir.resolve("n1")).doesNotExist();
    }
    try (RaftNode<?> node = start(address)) {
      Await.until("it leads", () -> node.status().commitIndex() > 0);
      assertThatIOException()
          .isThrownBy(() -> start(address))
          .withMessageContaining(address.split(":")[1])
          .withCauseInstanceOf(BindException.class);
    }
    start(address).close();
  }

  @Test
  void st15_lockedDirectoryReleasesPort() throws IOException {
    String address = freeAddress();
    String next = freeAddress();
    try (RaftNode<?> node = start(address)) {
      Await.until("it leads", () -> node.status().commitIndex() > 0);
      for (int i = 0; i < 2; i++) {
        assertThatExceptionOfType(StorageException.class)
            .isThrownBy(() -> start(next))
            .withMessageContaining(dir.resolve("n1").toString());
      }
    }
    NettyTransport.insecure(next).close();
  }

  /** Uses up the threads of the machine. */
  private static Environment withThreads(int number) {
    AtomicInteger left = new AtomicInteger(number);
    return ForwardingEnvironment.withRunners((name, real) ->
        new ForwardingRunner(real) {
          @Override
          public void start(Runnable poll) {
            if (left.getAndDecrement() <= 0) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            super.start(poll);
          }
        });
  }

  @Test
  void startWithoutFreeThreadsLeavesNoThread() throws IOException {
    for (int threads = 0; threads < 5; threads++) {
      RaftNode.Builder<?> builder =
          RaftNode.builder("few", new Counter())
              .members("few=memory:1")
              .storage(FileStorage.open(dir.resolve("few")))
              .transport(new MemoryNetwork().transport())
              .environment(withThreads(threads));
      assertThatThrownBy(builder::start).isInstanceOf(OutOfMemoryError.class);
      assertThat(Thread.getAllStackTraces().keySet())
          .as("after %d", threads)
          .noneMatch(thread -> thread.getName().startsWith("balsa-") && isOf("few", thread));
    }
  }

  /** Otherwise, the node would run without connections, and never fail. */
  @Test
  void nodeDoesNotStartOnATransportThatAnErrorHasEnded() throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    AtomicInteger polls = new AtomicInteger();
    Runner runner =
        PacketTransport.of(transport).runner(Environment.system(), "test", Duration.ofDays(1));
    runner.start(() -> {
      if (polls.incrementAndGet() == 1) {
        throw new NoClassDefFoundError("test");
      }
    });
    Await.until("the event loop has ended", () -> polls.get() > 2);
    runner.stop();
    RaftNode.Builder<?> builder =
        RaftNode.builder("late", new Counter())
            .members("late=" + transport.address())
            .storage(FileStorage.open(dir.resolve("late")))
            .transport(transport);
    assertThatThrownBy(builder::start).hasMessageContaining("an error has ended the transport");
  }

  private static boolean isOf(String node, Thread thread) {
    return thread.getName().contains("-" + node + "-");
  }

  @Test
  void interruptedThreadClosesNode() throws IOException {
    RaftNode<?> node = start(freeAddress());
    Await.until("it leads", () -> node.status().commitIndex() > 0);
    CompletableFuture<byte[]> response = node.propose(TestCluster.bytes(7));
    Thread.currentThread().interrupt();
    node.close();
    assertThat(Thread.interrupted()).isTrue();
    // Only a thread that is completing a future may outlast close.
    assertThat(threadsOfNode()).allMatch(name -> name.contains("callbacks"));
    Await.until("all threads have ended", () -> threadsOfNode().isEmpty());
    assertThat(response).isDone();
  }

  private static List<String> threadsOfNode() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("balsa-default-n1"))
        .toList();
  }

  private static String freeAddress() throws IOException {
    return "127.0.0.1:" + FreePorts.find(1).get(0);
  }
}
