package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Network;
import io.balsa.raft.transport.netty.codec.FrameSequence;
import io.balsa.raft.transport.netty.internal.NameLookup;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections that drop bytes, stall, are slow or lead nowhere. */
@Tag("slow")
class FaultyLinkTest {

  /** Connects two nodes, with a relay between the first and the second. */
  private static void connect(TestNode from, FaultyLink relay, TestNode to) {
    from.transport.setPeers(List.of(new Member(to.id(), relay.address())));
    to.transport.setPeers(List.of(from.member()));
    from.awaitRouteTo(to.id());
    to.awaitRouteTo(from.id());
  }

  @Test
  void tr01_stalledPeerDoesNotDelayOthers() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        TestNode c = TestNode.named("n3");
        FaultyLink relay = FaultyLink.to(b)) {
      Member black = new Member(new NodeId("n9"), "192.0.2.1:7000");
      a.transport.setPeers(List.of(new Member(b.id(), relay.address()), c.member(), black));
      b.transport.setPeers(List.of(a.member()));
      c.transport.setPeers(List.of(a.member()));
      a.awaitRouteTo(b.id());
      a.awaitRouteTo(c.id());
      c.awaitInbound(a);
      relay.set(FaultyLink.Mode.STALL);
      boolean isFull = false;
      for (int round = 1; round <= 300; round++) {
        Packet data = TestNode.entries(round, 1, 100_000);
        isFull |= !a.send(b.id(), data);
        a.send(black.id(), data);
        assertThat(a.send(c.id(), data)).isTrue();
        assertThat(TestNode.round(c.inbox.next().packet())).isEqualTo(round);
      }
      assertThat(isFull).isTrue();
    }
  }

  @Test
  void tr01_blockedNameLookupDoesNotDelayOthers() throws IOException {
    CountDownLatch never = new CountDownLatch(1);
    NameLookup.Resolver resolver =
        host -> {
          if (host.equals("hangs")) {
            try {
              never.await();
            } catch (InterruptedException e) {
              throw new UnknownHostException(host);
            }
          }
          return InetAddress.getAllByName(host);
        };
    try (TestNode b = TestNode.named("n2");
        TestNode a =
            new TestNode(
                "n1",
                TcpTransport.open("127.0.0.1:0", TestNode.LIMITS, Security.none(), resolver))) {
      Member localhost = new Member(b.id(), "localhost:" + b.port());
      a.transport.setPeers(List.of(new Member(new NodeId("n9"), "hangs:7000"), localhost));
      b.awaitInbound(a);
      TestNode.until(() -> a.send(b.id(), TestNode.heartbeat(3)));
      assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(3);
    }
    never.countDown();
  }

  /** A name such as localhost can have several addresses, but a node listens on only one. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneAttemptTriesAllAddressesOfAName(boolean usesTls) throws IOException {
    InetAddress[] both = {InetAddress.getByName("::1"), InetAddress.getByName("127.0.0.1")};
    Tls tls = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1")).tls();
    Security security = usesTls ? Security.tls(tls, new LogLines().logger()) : Security.none();
    try (TestNode b = usesTls ? SecureNodes.named("n2") : TestNode.named("n2");
        TcpTransport a =
            TcpTransport.open("127.0.0.1:0", TestNode.LIMITS, security, host -> both)) {
      for (int i = 0; i < 20; i++) { // the order of the addresses is random
        Attempt attempt = new Attempt();
        a.reactor.execute(
            () -> attempt.connection = a.network.connect("both:" + b.port(), attempt));
        assertThat(attempt.end).succeedsWithin(Duration.ofMinutes(2)).isEqualTo("opened");
      }
    }
  }

  private static final class Attempt implements Network.Listener {
    final CompletableFuture<String> end = new CompletableFuture<>();
    Network.Connection connection;

    @Override
    public void opened() {
      end.complete("opened");
      connection.close();
    }

    @Override
    public void received(byte[] frame) {}

    @Override
    public void closed(Throwable failure) {
      end.complete("closed: " + failure);
    }
  }

  /** The name server may return the former address of a node. */
  @Test
  void reasonContainsTheAddressOfAHostName() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      a.transport.setPeers(List.of(new Member(new NodeId("n9"), "localhost:1")));
      TestNode.until(() ->
          a.transport.unreachablePeers().stream()
              .anyMatch(peer -> peer.reason().contains("connection refused at 127.0.0.1")));
    }
  }

  /** TR-02: even when data has filled all buffers. */
  @Test
  void tr02_heartbeatsOvertakeData() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        FaultyLink relay = FaultyLink.to(b)) {
      connect(a, relay, b);
      relay.limit(1_000_000);
      int sent = 0;
      while (a.send(b.id(), TestNode.entries(1000 + sent, 1, 200_000))) {
        sent++;
      }
      for (int round = 1; round <= 20; round++) {
        assertThat(a.send(b.id(), TestNode.heartbeat(round))).isTrue();
        while (TestNode.round(b.inbox.next().packet()) != round) {
          sent--;
        }
      }
      assertThat(sent).as("data that is still on its way").isPositive();
    }
  }

  /** TR-03: {@code send} returns false when a queue is full. */
  @Test
  void tr03_queuesAreBounded() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        FaultyLink relay = FaultyLink.to(b)) {
      connect(a, relay, b);
      relay.set(FaultyLink.Mode.STALL);

      int bound = TestNode.LIMITS.bulkQueueBytes() + 2 * FrameSequence.WINDOW;
      long taken = 0;
      long end = System.nanoTime() + Duration.ofMillis(700).toNanos();
      while (System.nanoTime() < end) {
        taken += a.send(b.id(), TestNode.entries(1, 1, 100_000)) ? 100_000 : 0;
        assertThat(taken).isLessThan(bound);
      }
      long control = 0;
      while (a.send(b.id(), TestNode.heartbeat(control))) {
        control++;
        assertThat(control * 16)
            .isLessThan(TestNode.LIMITS.consensusQueueBytes() + 2 * FrameSequence.WINDOW);
      }
    }
  }

  @Test
  void rp12_fullLaneDrainsWhenPeerReadsAgain() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        FaultyLink relay = FaultyLink.to(b)) {
      connect(a, relay, b);
      for (int time = 0; time < 3; time++) {
        relay.set(FaultyLink.Mode.STALL);
        int sent = 0;
        for (int refused = 0; refused < 20; ) {
          boolean taken = a.send(b.id(), TestNode.entries(sent + 1, 1, 100_000));
          sent += taken ? 1 : 0;
          refused += taken ? 0 : 1;
        }
        relay.set(FaultyLink.Mode.PASS);
        for (int round = 1; round <= sent; round++) {
          assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(round);
        }
      }
      assertThat(a.inbox.losses).isEmpty();
    }
  }

  /** TR-04: both ends notice it. */
  @Test
  void tr04_closesSilentConnections() throws IOException {
    try (TestNode a = TestNode.quick("n1");
        TestNode b = TestNode.quick("n2");
        FaultyLink relay = FaultyLink.to(b)) {
      a.transport.setPeers(List.of(new Member(b.id(), relay.address())));
      a.awaitInbound(b);
      b.awaitInbound(a);
      relay.set(FaultyLink.Mode.SWALLOW);
      assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
      assertThat(b.inbox.nextLoss()).isEqualTo(a.id());

      relay.set(FaultyLink.Mode.PASS);
      TestNode.until(() -> a.send(b.id(), TestNode.heartbeat(2)) && !b.inbox.packets.isEmpty());
    }
  }

  @Test
  void tr04_keepsIdleAndSlowConnections() throws IOException {
    try (TestNode a = TestNode.quick("n1");
        TestNode b = TestNode.quick("n2");
        FaultyLink relay = FaultyLink.to(b)) {
      connect(a, relay, b);
      relay.limit(500_000);
      long sent = 0;
      while (a.send(b.id(), TestNode.entries(++sent, 1, 100_000))) {
        assertThat(sent).isLessThan(500);
      }
      long end = System.nanoTime() + 2 * TestNode.QUICK.silence().toNanos();
      TestNode.until(() -> System.nanoTime() > end);
      assertThat(a.inbox.losses).isEmpty();
      assertThat(b.inbox.losses).isEmpty();
    }
  }

  /** As after the death of a process. A node tolerates a silent connection for an hour. */
  @Test
  void reportsResetConnectionAtOnce() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        FaultyLink relay = FaultyLink.to(b)) {
      connect(a, relay, b);
      relay.cut();
      assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
      assertThat(b.inbox.nextLoss()).isEqualTo(a.id());
    }
  }

  /** TR-15: a peer may move to another address and keep its name. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the local address 127.0.0.3")
  void tr15_resolvesNameForEachAttempt() throws IOException {
    AtomicInteger lookups = new AtomicInteger();
    NameLookup.Resolver resolver =
        host ->
            new InetAddress[] {
              InetAddress.getByName(lookups.incrementAndGet() <= 6 ? "127.0.0.3" : "127.0.0.1")
            };
    try (TestNode b = TestNode.named("n2");
        TestNode a =
            new TestNode(
                "n1",
                TcpTransport.open("127.0.0.1:0", TestNode.LIMITS, Security.none(), resolver))) {
      a.transport.setPeers(List.of(new Member(b.id(), "moves:" + b.port())));
      b.awaitInbound(a);
      TestNode.until(() -> a.send(b.id(), TestNode.heartbeat(3)));
      assertThat(lookups.get()).isGreaterThan(6);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"fe80::1%no-such0", "fe80::1%", "fe80::1%99999999999"})
  void tr15_unknownZoneDoesNotDelayOthers(String host) throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n3")) {
      Member lost = new Member(new NodeId("n2"), "[" + host + "]:7000");
      a.transport.setPeers(List.of(lost, b.member()));
      b.transport.setPeers(List.of(lost, a.member()));
      a.awaitRouteTo(b.id());
      b.awaitRouteTo(a.id());
      a.transport.setPeers(List.of(new Member(lost.id(), b.address()), b.member()));
      assertThat(a.send(b.id(), TestNode.heartbeat(1))).isTrue();
    }
  }

  @Test
  void tr15_rejectsUnknownZoneAtOnce() {
    NameLookup names = new NameLookup(InetAddress::getAllByName, "names");
    assertThat(names.lookUp("fe80::1%no-such0"))
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(UnknownHostException.class);
    assertThat(names.lookUp("fe80::1")).isCompleted();
    names.close();
  }

  @Test
  void backsOffBetweenAttemptsToConnect() throws IOException {
    try (ServerSocket server = new ServerSocket();
        TestNode a = TestNode.named("n1")) {
      server.bind(new InetSocketAddress("127.0.0.1", 0));
      String address = "127.0.0.1:" + server.getLocalPort();
      a.transport.setPeers(List.of(new Member(new NodeId("n2"), address)));
      long start = System.nanoTime();
      for (int i = 0; i < 40; i++) {
        try (Socket caller = server.accept()) {
          assertThat(caller.isConnected()).isTrue();
        }
      }
      // 20 attempts for each lane: pauses of 10, 20, 40, 80, then 100 ms, or half of that.
      assertThat(System.nanoTime() - start).isGreaterThan(Duration.ofMillis(800).toNanos());
    }
  }

  /** CM-18: another node has taken over the address of a peer. */
  @Test
  void cm18_doesNotConnectToAnotherNodeAtTheAddress() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      a.transport.setPeers(List.of(new Member(new NodeId("n4"), b.address())));
      TestNode.until(() -> a.transport.unreachablePeers().toString().contains("node n2"));
      assertThat(a.inbox.connections).isEmpty();
      assertThat(b.inbox.connections).isEmpty();
    }
  }
}
