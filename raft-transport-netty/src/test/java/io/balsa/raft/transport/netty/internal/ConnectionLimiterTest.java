package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.HostPort;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.BadInput;
import io.balsa.raft.transport.netty.KeyDirectory;
import io.balsa.raft.transport.netty.LogLines;
import io.balsa.raft.transport.netty.RawConnection;
import io.balsa.raft.transport.netty.RecordingReceiver;
import io.balsa.raft.transport.netty.SecureNodes;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits on the number of connections, and running out of file descriptors. */
class ConnectionLimiterTest {
  /** A process with a node that runs out of file descriptors for a while. */
  static final class Exhausted {
    private Exhausted() {}

    public static void main(String[] args) throws IOException {
      TestNode node = TestNode.named("n1");
      // It stays open, because a failed attempt to connect would free a descriptor.
      TestNode n2 = TestNode.named("n2");
      // Loading a class takes a descriptor for a moment, so all must be loaded by now.
      TestNode.connect(node, n2);
      try (RawConnection stranger = RawConnection.with(node)) {
        stranger.say((byte) 0);
        stranger.bytesUntilTheEnd();
      }
      new RecentProblems(System::nanoTime).report(Condition.CONNECTIONS, "");
      List<FileChannel> files = new ArrayList<>();
      try {
        while (files.size() < 10_000) {
          files.add(FileChannel.open(Path.of("/dev/null")));
        }
      } catch (IOException e) {
        System.out.println(node.port());
      }
      System.in.read();
      for (FileChannel file : files) {
        file.close();
      }
      System.in.read();
      node.close();
      n2.close();
    }
  }

  /** TR-12: connections wait meanwhile, without CPU load. */
  @Tag("slow")
  @Test
  @EnabledOnOs(OS.LINUX)
  void tr12_acceptsConnectionsAgainAfterRunningOutOfDescriptors() throws Exception {
    Path log = Files.createTempFile(Path.of("target"), "exhausted-", ".log");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String command =
        "ulimit -n 150; exec \"$0\" -XX:-MaxFDLimit -Dorg.slf4j.simpleLogger.defaultLogLevel=warn"
            + " -Xlog:disable -cp \"$1\" \"$2\"";
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                command,
                java,
                System.getProperty("java.class.path"),
                Exhausted.class.getName())
            .redirectError(log.toFile())
            .start();
    try {
      String port = process.inputReader().readLine();
      assertThat(port).as(Files.readString(log)).isNotNull();
      try (RawConnection waiting = RawConnection.with(Integer.parseInt(port))) {
        waiting.send(BadInput.hello("n3", "n1"));
        long cpu = process.info().totalCpuDuration().orElseThrow().toMillis();
        TestNode.until(() -> text(log).contains("cannot accept connections"));
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        assertThat(waiting.answer().refusal()).isEqualTo(Refusal.NONE);
        long used = process.info().totalCpuDuration().orElseThrow().toMillis() - cpu;
        assertThat(used).as("ms of CPU time").isLessThan(5_000);
        assertThat(text(log).lines().filter(l -> l.contains("cannot accept connections")))
            .hasSizeLessThan(11);
      }
    } finally {
      process.destroyForcibly().waitFor(2, TimeUnit.MINUTES);
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Collects the log lines about a node. */
  private static final class Port implements AutoCloseable {
    final LogLines lines = new LogLines();

    final Reactor reactor = new Reactor("port", TestNode.QUICK);
    final NettyNetwork network;
    final InetSocketAddress address;

    Port(boolean tls) throws IOException {
      KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
      Security security = tls ? Security.tls(keys.tls(), lines.logger()) : Security.none();
      network =
          new NettyNetwork(
              reactor, security, InetAddress::getAllByName, new HostPort("127.0.0.1", 0));
      var context = new TransportContext(reactor, network, security.rules(), lines.logger());
      var process =
          new LocalProcess(
              context, new ProcessId(new NodeId("n1"), 1), "g", new RecordingReceiver());
      network.listen(new ConnectionLimiter(context, () -> process)::accept);
      address = (InetSocketAddress) network.server().localAddress();
    }

    /** Earlier connections are closed by now, and this line shows that lines are collected. */
    void assertLogsOnlyAnotherProtocol() throws IOException {
      try (RawConnection other = RawConnection.with(address.getPort())) {
        other.say("GET / HTTP/1.0".getBytes(StandardCharsets.US_ASCII)).bytesUntilTheEnd();
      }
      reactor.call(() -> {}, Duration.ofMinutes(2));
      assertThat(lines).singleElement().asString().startsWith("warn ");
      assertThat(reactor.problems()).as("after a stranger").isEmpty();
    }

    @Override
    public void close() {
      reactor.close(Duration.ofSeconds(5));
    }
  }

  /** A load balancer tests whether the port is open, in one of three ways. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void logsNothingAboutProbes(boolean tls) throws IOException {
    try (Port port = new Port(tls)) {
      for (int i = 0; i < 20; i++) {
        try (Socket probe = new Socket(port.address.getAddress(), port.address.getPort())) {
          probe.setSoLinger(i % 2 == 0, 0);
        }
      }
      try (RawConnection silent = RawConnection.with(port.address.getPort())) {
        assertThat(silent.bytesUntilTheEnd()).isZero();
      }
      port.assertLogsOnlyAnotherProtocol();
    }
  }

  /** A process that ends with unread data resets its connections. */
  @Test
  void logsNothingAboutNodesThatStop() throws IOException {
    try (Port port = new Port(false)) {

      for (int i = 0; i < 10; i++) {
        try (Socket socket = new Socket(port.address.getAddress(), port.address.getPort())) {
          RawConnection node = new RawConnection(socket);
          node.send(BadInput.hello("n2", "n1"));
          assertThat(node.answer().refusal()).isEqualTo(Refusal.NONE);
          socket.setSoLinger(i % 2 == 0, 0);
        }
      }
      port.assertLogsOnlyAnotherProtocol();
    }
  }

  @Test
  void tr12_reportsThatItCannotAcceptConnections() throws IOException {
    try (Port port = new Port(false)) {
      port.reactor.call(
          () ->
              port.network
                  .server()
                  .pipeline()
                  .fireExceptionCaught(new IOException("Too many open files")),
          Duration.ofMinutes(2));
      assertThat(port.reactor.problems.current())
          .extracting(Problem::condition)
          .containsExactly(Condition.CONNECTIONS);
    }
  }

  /** TR-08: strangers hold all places for handshakes, and would keep them for an hour. */
  @Test
  void tr08_oldestUnfinishedHandshakeMakesRoomForNodes() throws IOException {
    List<RawConnection> strangers = new ArrayList<>();
    try (TestNode n1 = SecureNodes.named("n1");
        TestNode n2 = SecureNodes.named("n2")) {
      for (int i = 0; i < SecureNodes.LIMITS.handshakes() + 2; i++) {
        strangers.add(RawConnection.with(n1));
      }
      TestNode.connect(n1, n2);
      assertThat(strangers.get(0).bytesUntilTheEnd()).isZero();
    } finally {
      strangers.forEach(RawConnection::close);
    }
  }

  /** TR-08: this limit also covers completed handshakes. */
  @Test
  void tr08_limitsConnectionsPerAddress() throws IOException {
    try (TestNode host = host(20, 8)) {
      assertThatOnlyEightFit(host);
    }
  }

  @Test
  void tr08_limitsConnectionsInTotal() throws IOException {
    try (TestNode host = host(8, 20)) {
      assertThatOnlyEightFit(host);
    }
  }

  private static TestNode host(int total, int perAddress) throws IOException {
    TransportLimits q = TestNode.LIMITS;
    TransportLimits few =
        new TransportLimits(
            q.messageBytes(),
            q.consensusQueueBytes(),
            q.bulkQueueBytes(),
            q.totalQueueBytes(),
            q.clientBytes(),
            q.handshakes(),
            q.handshakesPerAddress(),
            total,
            perAddress,
            q.connectTimeout(),
            q.handshakeTimeout(),
            q.authorizerTimeout(),
            q.keepAlive(),
            q.silence(),
            q.keyCheck(),
            q.firstRetry(),
            q.lastRetry());
    return TestNode.with("host", few, Security.none());
  }

  private static void assertThatOnlyEightFit(TestNode host) throws IOException {
    List<RawConnection> connections = new ArrayList<>();
    try {
      for (int i = 0; i < 8; i++) {
        connections.add(connected(host, i));
      }
      TestNode.until(() -> {
        try (RawConnection one = RawConnection.with(host)) {
          assertThat(one.bytesUntilTheEnd()).isZero();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        return host.conditions().contains(Condition.CONNECTIONS);
      });
      connections.get(0).say(BadInput.length(0)).bytesUntilTheEnd();
      connections.add(connected(host, 9));
    } finally {
      connections.forEach(RawConnection::close);
    }
  }

  private static RawConnection connected(TestNode host, int number) throws IOException {
    RawConnection connection = RawConnection.with(host);
    connection.send(BadInput.hello("connection" + number, "host"));
    assertThat(connection.answer().refusal()).isEqualTo(Refusal.NONE);
    return connection;
  }
}
