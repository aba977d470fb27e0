package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ClosedException;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.HandshakeIdentity;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.transport.netty.BadInput;
import io.balsa.raft.transport.netty.RawConnection;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.ClientFrame;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.internal.NodeConnection;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The events of a real connection, with a simulated clock. */
class NodeConnectionTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Member NODE = new Member(new NodeId("n1"), "127.0.0.1:1");

  private final Reactor reactor =
      new Reactor(
          "client",
          TransportLimits.DEFAULT,
          Security.none(),
          InetAddress::getAllByName,
          new Random(7));
  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger clockReads = new AtomicInteger();
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger disconnects = new AtomicInteger();

  private final class TestConnector implements LeaderConnection.Connector {
    private NodeConnection connection;

    @Override
    public void connect(String address, ResponseReceiver receiver) {
      connection.open();
    }

    @Override
    public boolean isWritable() {
      return connection.isWritable();
    }

    @Override
    public void send(long id, ClientRequest request) {
      connection.send(new ClientFrame.Request(id, request));
      sent.incrementAndGet();
    }

    @Override
    public void disconnect() {
      connection.close();
      disconnects.incrementAndGet();
    }
  }

  /** A test body that runs once the leader was found and has received a request. */
  private interface Scenario {
    void run(RawConnection client) throws Exception;
  }

  private final TestConnector connector = new TestConnector();
  private final RequestDispatcher dispatcher =
      new RequestDispatcher(
          connector, List.of(NODE.address()), false, lost -> {}, this::time, new Random(7));

  private long time() {
    clockReads.incrementAndGet();
    return now.get();
  }

  /** Performs the handshake, and reports itself as the leader. */
  private void handshake(RawConnection client) throws Exception {
    Identity identity = new Identity(TestNode.CLUSTER, NODE.id(), new UUID(5, 5));
    HandshakeIdentity sender = new HandshakeIdentity(identity, true);
    client.say(RawConnection.greeting(Welcome.accepted(1, sender)));
    TestNode.until(() -> sent.get() == 1);
    ClientResponse status =
        new ClientResponse.Status(NODE.id(), NODE.id(), 1, 1, Configuration.of(List.of(NODE)));
    client.say(ByteBufUtil.getBytes(RecordCodec.toFrame(new ClientFrame.Response(1, status))));
  }

  private void read(int bytes) {
    PendingRequest read =
        new PendingRequest(new ClientRequest.Read(new byte[bytes]), LONG.toNanos());
    reactor.call(() -> dispatcher.submit(read), LONG);
  }

  private static void drain(RawConnection client) {
    try {
      client.bytesUntilTheEnd();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void withLeader(Scenario scenario) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      HostPort address = new HostPort("127.0.0.1", server.getLocalPort());
      connector.connection =
          new NodeConnection(
              dispatcher, () -> Hello.ofClient(Hello.CLIENT, TestNode.GROUP), address, reactor);
      read(1);
      try (RawConnection client = new RawConnection(server.accept())) {
        handshake(client);
        TestNode.until(() -> sent.get() == 2);
        scenario.run(client);
      }
    } finally {
      reactor.call(() -> dispatcher.end(new ClosedException("test", null)), LONG);
      reactor.close(LONG);
    }
  }

  @Test
  void keepsLeaderThatSendsALargeResponseSlowly() throws Exception {
    withLeader(
        client -> {
          now.addAndGet(LeaderConnection.PROBE_INTERVAL.toNanos());
          reactor.call(dispatcher::onTick, LONG);
          for (int i = 0; i < 10; i++) {
            now.addAndGet(LeaderConnection.MAX_SILENCE.toNanos() - 1);
            int before = clockReads.get();
            client.say(i == 0 ? BadInput.length(1000) : new byte[1]);
            TestNode.until(() -> clockReads.get() > before);
            reactor.call(dispatcher::onTick, LONG);
          }
          assertThat(disconnects).hasValue(0);
          now.addAndGet(LeaderConnection.MAX_SILENCE.toNanos());
          reactor.call(dispatcher::onTick, LONG);
          assertThat(disconnects).as("once it is silent").hasValue(1);
        });
  }

  /** Requests are encoded only once they can be sent. The simulated clock stands still. */
  @Test
  void tr03_resumesSendingWhenConnectionIsWritable() throws Exception {
    int reads = 64; // together more than the buffers of two sockets take
    withLeader(
        client -> {
          for (int i = 0; i < reads; i++) {
            read(1 << 20);
          }
          assertThat(sent.get()).isLessThan(2 + reads);
          TestNode.inThread(() -> drain(client));
          TestNode.until(() -> sent.get() == 2 + reads);
        });
  }

  /** Otherwise, an error during the start would keep the client from connecting again. */
  @Test
  void closesConnectionThatHasNotStarted() {
    HostPort address = new HostPort("127.0.0.1", 1);
    new NodeConnection(dispatcher, () -> null, address, reactor).close();
    reactor.close(LONG);
  }

  @Test
  void errorOnAThreadForCallbacksEndsTheClient() {
    NettyClientThread thread = new NettyClientThread(reactor);
    thread
        .callbacks()
        .execute(
            () -> {
              throw new OutOfMemoryError("test");
            });
    TestNode.until(() -> !thread.isRunning());
    thread.close();
  }

  @Test
  void cl05_endsRequestOfAdministratorAfterEndOfThread() throws InterruptedException {
    NettyClientThread thread = new NettyClientThread(reactor);
    AdminConnection connection =
        new AdminConnection("127.0.0.1:1", thread, thread.connector(Hello.ADMIN, "default"));
    CountDownLatch end = new CountDownLatch(1);
    thread.whenEnded(
        () -> {
          connection.close("test");
          end.countDown();
        });
    assertThat(thread.isRunning()).isTrue();
    thread.execute(
        () -> {
          throw new NoClassDefFoundError("test");
        });
    end.await();
    assertThat(thread.isRunning()).isFalse();
    CompletableFuture<ClientResponse> response = new CompletableFuture<>();
    thread.call(() -> connection.send(new ClientRequest.Report(), false, LONG, response));
    assertThat(response).isCompletedExceptionally();
    thread.close();
  }
}
