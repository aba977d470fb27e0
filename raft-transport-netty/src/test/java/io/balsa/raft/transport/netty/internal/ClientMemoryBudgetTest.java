package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStatus.Condition;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SessionKey;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.transport.netty.BadInput;
import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.RawConnection;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.ClientFrame;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** Limits on the connections and the memory that clients hold, and on the time. */
class ClientMemoryBudgetTest {
  private static final int MIB = 1 << 20;

  private final List<String> disconnected = new ArrayList<>();

  @Test
  void tr03_disconnectsLargestClientBeyondTheLimit() {
    ClientMemoryBudget memory = new ClientMemoryBudget(100, () -> {});
    ClientMemoryBudget.Share small = memory.share(why -> disconnected.add("small " + why));
    ClientMemoryBudget.Share large = memory.share(why -> disconnected.add("large " + why));
    large.add(80);
    small.add(20);
    assertThat(disconnected).isEmpty();
    small.add(1);
    assertThat(disconnected).hasSize(1);
    assertThat(disconnected.get(0)).startsWith("large ").contains("100 bytes", "80 bytes");
    large.add(-80);
    large.add(1000);
    small.add(79);
    assertThat(disconnected).as("a disconnected client holds no memory").hasSize(1);
    small.add(1);
    assertThat(disconnected).hasSize(2);
  }

  @Test
  void tr03_releasedMemoryCanBeUsedAgain() {
    ClientMemoryBudget memory = new ClientMemoryBudget(100, () -> {});
    ClientMemoryBudget.Share one = memory.share(disconnected::add);
    for (int i = 0; i < 10; i++) {
      one.add(60);
      one.add(-60);
      ClientMemoryBudget.Share other = memory.share(disconnected::add);
      other.add(100);
      other.release();
    }
    assertThat(disconnected).isEmpty();
  }

  /** A client may disconnect while the authorizer decides. */
  @Test
  void tr03_forgetsClientThatWasClosedBeforeItsAdmission() throws IOException {
    ClientMemoryBudget memory = new ClientMemoryBudget(100, () -> {});
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.close();
    Reactor reactor = Reactor.ofClient(null);
    new ClientConnection(channel, null, new Principal.Anonymous(), "c", reactor, memory);
    reactor.close(Duration.ofSeconds(10));
    assertThat(memory)
        .extracting("shares")
        .asInstanceOf(InstanceOfAssertFactories.ITERABLE)
        .isEmpty();
  }

  @Test
  void tr03_limitGrowsWithMemory() {
    assertThat(TransportLimits.clientBytes(4096L * MIB)).isEqualTo(1024L * MIB);
    assertThat(TransportLimits.clientBytes(64 * MIB)).isEqualTo(32 * MIB);
    assertThat(TransportLimits.DEFAULT.clientBytes())
        .isLessThanOrEqualTo(Runtime.getRuntime().maxMemory());
  }

  /** Returns commands unchanged. The result of a query has a mebibyte. */
  private static final class Echo implements Transport.Receiver {
    final AtomicInteger proposals = new AtomicInteger();
    private final Member self;
    volatile int responseBytes = MIB;

    Echo(TestNode node) {
      self = node.member();
      Identity identity = new Identity(TestNode.CLUSTER, node.id(), new UUID(1, 1));
      node.transport.join("served", identity, node.address(), true, this);
    }

    @Override
    public void clientRequested(
        String client, ClientRequest request, Consumer<ClientResponse> reply) {
      if (request instanceof ClientRequest.Propose p) {
        proposals.incrementAndGet();
        reply.accept(new ClientResponse.Executed(p.sequence(), p.command()));
      } else if (request instanceof ClientRequest.Read) {
        reply.accept(new ClientResponse.Value(new byte[responseBytes], 1));
      } else if (request instanceof ClientRequest.OpenSession) {
        reply.accept(new ClientResponse.Opened(1));
      } else {
        reply.accept(
            new ClientResponse.Status(self.id(), self.id(), 1, 1, Configuration.of(List.of(self))));
      }
    }

    @Override
    public void received(NodeId from, Packet packet) {}

    @Override
    public void peerIdentified(NodeId node, UUID incarnation, boolean hasLog) {}

    @Override
    public void disconnected(NodeId peer) {}
  }

  private static Refusal connect(TestNode node, int role, List<RawConnection> open)
      throws IOException {
    RawConnection client = RawConnection.with(node);
    open.add(client);
    return client
        .say(RawConnection.greeting(Hello.ofClient(role, TestNode.GROUP)))
        .answer()
        .refusal();
  }

  @Test
  void refusesResponsesThatAreTooLarge() throws IOException {
    try (TestNode node = node(MIB, Duration.ofMinutes(10));
        RaftClient client = honest(node)) {
      new Echo(node).responseBytes = TransportLimits.DEFAULT.frameBytes();
      assertThat(client.withTimeout(Duration.ofMinutes(2)).read(new byte[1]))
          .failsWithin(Duration.ofMinutes(2))
          .withThrowableThat()
          .withMessageContaining("larger than the limit");
    }
  }

  @Test
  void tr03_operatorsConnectBesideCarelessClient() throws IOException {
    List<RawConnection> open = new ArrayList<>();
    try (TestNode node = node(MIB, Duration.ofMinutes(10))) {
      for (int i = 0; i < ClientAdmission.MAX_CLIENTS / 2; i++) {
        assertThat(connect(node, Hello.CLIENT, open)).isEqualTo(Refusal.NONE);
      }
      assertThat(node.conditions()).isEmpty();
      assertThat(connect(node, Hello.CLIENT, open)).isEqualTo(Refusal.FULL);
      assertThat(node.conditions()).contains(Condition.CONNECTIONS);
      assertThat(connect(node, Hello.ADMIN, open)).isEqualTo(Refusal.NONE);
      open.remove(0).close();
      while (connect(node, Hello.CLIENT, open) == Refusal.FULL) {
        Thread.yield(); // until the node has noticed the end of the connection
      }
    } finally {
      open.forEach(RawConnection::close);
    }
  }

  private static TestNode node(long clientBytes, Duration silence) throws IOException {
    TransportLimits d = TransportLimits.DEFAULT;
    TransportLimits limits =
        new TransportLimits(
            d.frameBytes(),
            d.consensusQueueBytes(),
            d.bulkQueueBytes(),
            d.totalQueueBytes(),
            clientBytes,
            d.handshakes(),
            d.handshakesPerAddress(),
            d.connections(),
            d.connectionsPerAddress(),
            d.connectTimeout(),
            d.handshakeTimeout(),
            d.authorizerTimeout(),
            d.keepAlive(),
            silence,
            d.keyCheck(),
            d.firstRetry(),
            d.lastRetry());
    Identity identity = new Identity(TestNode.CLUSTER, new NodeId("n1"), UUID.randomUUID());
    return TestNode.at(identity, "127.0.0.1:0", limits);
  }

  private static RawConnection client(TestNode node) throws IOException {
    RawConnection client =
        RawConnection.with(node)
            .say(RawConnection.greeting(Hello.ofClient(Hello.CLIENT, "served")));
    assertThat(client.answer().isRefusal()).isFalse();
    return client;
  }

  private static RaftClient honest(TestNode node) throws IOException {
    return RaftClient.builder(node.address()).group("served").insecure().open();
  }

  /** Announces a request of the largest size, and sends all of it but a byte. */
  private static void sendAllButAByte(RawConnection client) {
    try {
      client.say(BadInput.length(4 * MIB)).say(new byte[4 * MIB - 1]);
    } catch (IOException e) {
      assertThat(e)
          .as("it may be disconnected meanwhile")
          .hasMessageMatching("(?i).*(reset|broken).*");
    }
  }

  private static void untilTheEnd(RawConnection client) {
    try {
      client.bytesUntilTheEnd();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** TR-03: nodes and other clients are not affected. */
  @Test
  void tr03_limitsIncompleteRequestsOfAllClients() throws Exception {
    List<RawConnection> holders = new ArrayList<>();
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    try (TestNode node = node(20 * MIB, Duration.ofMinutes(5));
        TestNode peer = TestNode.named("n2")) {
      Echo echo = new Echo(node);
      TestNode.connect(node, peer);
      try (RaftClient honest = honest(node)) {
        for (int i = 0; i < 6; i++) {
          RawConnection holder = client(node);
          holders.add(holder);
          sendAllButAByte(holder);
          ends.add(TestNode.inThread(() -> untilTheEnd(holder)));
          byte[] command = new byte[100_000];
          assertThat(honest.propose(command).join()).hasSize(command.length);
        }
        TestNode.until(() -> ends.stream().filter(CompletableFuture::isDone).count() >= 4);
        assertThat(node.conditions()).contains(Condition.CONNECTIONS);
        assertThat(ends).as("there is room for two").anyMatch(release -> !release.isDone());
        assertThat(echo.proposals).as("none was sent again").hasValue(6);
      }
      assertThat(peer.link.send(node.id(), TestNode.proposal(1, MIB))).isTrue();
      node.inbox.next();
      assertThat(node.inbox.losses).isEmpty();
    } finally {
      holders.forEach(RawConnection::close);
    }
  }

  /** Returns queries whose responses have a megabyte each. */
  private static byte[] reads(int count) {
    ByteArrayOutputStream requests = new ByteArrayOutputStream();
    for (int id = 1; id <= count; id++) {
      ClientRequest read = new ClientRequest.Read(new byte[1]);
      requests.writeBytes(
          ByteBufUtil.getBytes(RecordCodec.toFrame(new ClientFrame.Request(id, read))));
    }
    return requests.toByteArray();
  }

  @Test
  void tr03_limitsUnreadResponsesOfAllClients() throws Exception {
    try (TestNode node = node(4 * MIB, Duration.ofMinutes(5))) {
      new Echo(node);
      try (RawConnection client = client(node)) {
        client.say(reads(20));
        assertThat(client.bytesUntilTheEnd()).isLessThan(20 * MIB);
      }
      try (RaftClient honest = honest(node)) {
        assertThat(honest.read(new byte[1]).join()).hasSize(MIB);
      }
    }
  }

  /** Its keep-alives are not read while responses are unsent. */
  @Test
  void keepsClientThatReadsSlowly() throws Exception {
    Duration silence = Duration.ofSeconds(2);
    try (TestNode node = node(64 * MIB, silence);
        Socket socket = new Socket()) {
      new Echo(node);
      socket.setReceiveBufferSize(64 << 10);
      socket.connect(new InetSocketAddress("127.0.0.1", node.port()));
      RawConnection client =
          new RawConnection(socket)
              .say(RawConnection.greeting(Hello.ofClient(Hello.CLIENT, "served")));
      assertThat(client.answer().isRefusal()).isFalse();
      client.say(reads(16));
      InputStream in = socket.getInputStream();
      long start = System.nanoTime();
      for (int part = 0; part < 256; part++) {
        assertThat(in.readNBytes(MIB / 16)).as("part %d", part).hasSize(MIB / 16);
        client.say(new byte[4]);
        while (System.nanoTime() - start < part * 2 * silence.toNanos() / 256) {
          LockSupport.parkNanos(100_000);
        }
      }
    }
  }

  /** TR-03: the limit has room for several large commands at once. */
  @Test
  void tr03_acceptsLargestCommandsOfSeveralClients() throws Exception {
    ClientRequest command =
        new ClientRequest.Propose(new SessionKey(1, 1), 1, 1, new byte[4 * MIB]);
    byte[] request = ByteBufUtil.getBytes(RecordCodec.toFrame(new ClientFrame.Request(1, command)));
    List<RawConnection> clients = new ArrayList<>();
    try (TestNode node = node(64 * MIB, Duration.ofSeconds(30))) {
      new Echo(node);
      for (int i = 0; i < 6; i++) {
        clients.add(client(node).say(Arrays.copyOf(request, request.length - 1)));
      }
      for (RawConnection client : clients) {
        client.say(request[request.length - 1]);
        assertThat(client.frame()).hasSizeGreaterThan(4 * MIB);
      }
    } finally {
      clients.forEach(RawConnection::close);
    }
  }
}
