package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.BadInput;
import io.balsa.raft.transport.netty.EchoService;
import io.balsa.raft.transport.netty.RawConnection;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.FrameSequence;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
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

  @Test
  void tr03_limitGrowsWithMemory() {
    assertThat(TransportLimits.clientBytes(4096L * MIB)).isEqualTo(1024L * MIB);
    assertThat(TransportLimits.clientBytes(64 * MIB)).isEqualTo(32 * MIB);
    assertThat(TransportLimits.DEFAULT.clientBytes())
        .isLessThanOrEqualTo(Runtime.getRuntime().maxMemory());
  }

  private static Refusal connect(TestNode node, int role, List<RawConnection> open)
      throws IOException {
    RawConnection client = RawConnection.with(node);
    open.add(client);
    return client.send(Hello.ofClient(role)).answer().refusal();
  }

  @Test
  void refusesResponsesThatAreTooLarge() throws IOException {
    try (TestNode node = node(MIB, Duration.ofMinutes(10));
        RaftClient client = honest(node)) {
      new EchoService(node).resultBytes = TransportLimits.DEFAULT.messageBytes();
      assertThat(client.withTimeout(Duration.ofMinutes(2)).read(new byte[1]))
          .failsWithin(Duration.ofMinutes(2))
          .withThrowableThat()
          .withMessageContaining("larger than the limit");
    }
  }

  @Test
  void sendsNoPartsToAClientThatAnnouncesNone() throws IOException {
    try (TestNode node = node(128 * MIB, Duration.ofMinutes(10));
        RawConnection old = RawConnection.with(node)) {
      EchoService service = new EchoService(node);
      old.send(Hello.ofClient(Hello.CLIENT)).answer();
      service.resultBytes = 2 * MIB;
      assertThat(old.ask("default", new ClientRequest.Read(new byte[1])))
          .isInstanceOfSatisfying(
              ClientResponse.Value.class, read -> assertThat(read.value()).hasSize(2 * MIB));
      service.resultBytes = 17 * MIB;
      assertThat(old.ask("default", new ClientRequest.Read(new byte[1])))
          .isInstanceOf(ClientResponse.Failed.class);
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
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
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
            d.messageBytes(),
            d.consensusQueueBytes(),
            d.bulkQueueBytes(),
            d.totalQueueBytes(),
            clientBytes,
            d.handshakes(),
            d.handshakesPerAddress(),
            d.connections(),
            d.connectionsPerAddress(),
            d.connectTimeout(),
            Duration.ofHours(1),
            d.authorizerTimeout(),
            d.keepAlive(),
            silence,
            d.keyCheck(),
            d.firstRetry(),
            d.lastRetry());
    return TestNode.with("n1", limits, Security.none());
  }

  private static RawConnection client(TestNode node) throws IOException {
    RawConnection client = RawConnection.with(node).send(Hello.ofClient(Hello.CLIENT));
    assertThat(client.answer().isRefusal()).isFalse();
    return client;
  }

  private static RaftClient honest(TestNode node) throws IOException {
    return RaftClient.builder(node.address()).group("served").insecure().open();
  }

  /** Announces a request of the largest size, and sends all of it but a byte. */
  private static void sendAllButAByte(RawConnection client) {
    try {
      client.send(BadInput.length(4 * MIB)).send(new byte[4 * MIB - 1]);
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
    try (TestNode node = node(10 * MIB, Duration.ofMinutes(5));
        TestNode peer = TestNode.named("n2")) {
      EchoService echo = new EchoService(node);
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
      assertThat(peer.send(node.id(), TestNode.proposal(1, MIB))).isTrue();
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
          ByteBufUtil.getBytes(RecordCodec.encode(RawConnection.request(id, "g", read))));
    }
    return requests.toByteArray();
  }

  /** The loop's thread is busy, as if the state machine were faster. */
  @Test
  void tr03_limitsUnreadResponsesOfAllClients() throws Exception {
    try (TestNode node = node(4 * MIB, Duration.ofMinutes(5));
        RawConnection client = client(node)) {
      CompletableFuture<List<Condition>> conditions = new CompletableFuture<>();
      ClientResponse result = new ClientResponse.Executed(1, new byte[MIB]);
      node.inbox.service =
          (name, group, request, reply) -> {
            TestNode.inThread(() -> Collections.nCopies(20, result).forEach(reply)).join();
            conditions.complete(List.copyOf(node.conditions()));
          };

      client.send(reads(1));

      assertThat(conditions.join()).contains(Condition.CONNECTIONS);
      assertThat(client.bytesUntilTheEnd()).isLessThan(4 * MIB);
      new EchoService(node).resultBytes = MIB;
      try (RaftClient honest = honest(node)) {
        assertThat(honest.read(new byte[1]).join()).hasSize(MIB);
      }
    }
  }

  @Test
  void refusesLargeReadsOnlyOfAClientWithABacklog() throws Exception {
    try (TestNode node = node(8 * MIB, Duration.ofMinutes(5));
        RawConnection greedy = client(node);
        RawConnection other = client(node)) {
      new EchoService(node).resultBytes = MIB;
      greedy.send(reads(20));
      other.ask("g", new ClientRequest.GetClusterStatus()); // the node has read the others before

      assertThat(other.ask("g", new ClientRequest.Read(new byte[1])))
          .isInstanceOf(ClientResponse.Value.class);
      for (int i = 0; i < 20; i++) {
        ClientResponse response = greedy.response().response();
        assertThat(response instanceof ClientResponse.Failed failed ? failed.failure() : null)
            .isEqualTo(i < 4 ? null : Failure.BUSY);
      }
    }
  }

  @Test
  void tr03_disconnectsAClientThatSendsKeepAlivesButDoesNotRead() throws Exception {
    try (TestNode node = node(16 * MIB, Duration.ofSeconds(1));
        RawConnection client = client(node)) {
      new EchoService(node).resultBytes = MIB;
      client.send(reads(20));

      assertThatIOException()
          .isThrownBy(() -> {
            for (int i = 0; i < 1200; i++) {
              client.send(new byte[0]);
              LockSupport.parkNanos(50_000_000); // the interval of its keep-alives
            }
          });
    }
  }

  @Test
  void tr03_delaysRequestsOfAClientThatReadsLate() throws Exception {
    ClientRequest command = new ClientRequest.Propose(new SessionKey(1, 1), 1, 1, new byte[1]);
    try (TestNode node = node(64 * MIB, Duration.ofMinutes(5));
        RawConnection client = client(node);
        RaftClient other = honest(node)) {
      EchoService echo = new EchoService(node);
      echo.resultBytes = 2 * FrameSequence.WINDOW;
      client.send(reads(1));
      other.clusterStatus().join(); // the node has read the request before
      client.send(RawConnection.request(2, "g", command));
      other.clusterStatus().join();
      assertThat(echo.proposals).hasValue(0);

      client.message();
      assertThat(client.response().id()).isEqualTo(2);
    }
  }

  /** TR-03: the limit has room for several large commands at once. */
  @Test
  void tr03_acceptsLargestCommandsOfSeveralClients() throws Exception {
    ClientRequest command =
        new ClientRequest.Propose(new SessionKey(1, 1), 1, 1, new byte[4 * MIB]);
    byte[] request =
        ByteBufUtil.getBytes(RecordCodec.encode(RawConnection.request(1, "g", command)));
    List<RawConnection> clients = new ArrayList<>();
    try (TestNode node = node(64 * MIB, Duration.ofSeconds(30))) {
      new EchoService(node).resultBytes = MIB;
      for (int i = 0; i < 6; i++) {
        clients.add(client(node).send(Arrays.copyOf(request, request.length - 1)));
      }
      for (RawConnection client : clients) {
        client.send(new byte[] {request[request.length - 1]});
        assertThat(client.message()).hasSizeGreaterThan(4 * MIB);
      }
    } finally {
      clients.forEach(RawConnection::close);
    }
  }
}
