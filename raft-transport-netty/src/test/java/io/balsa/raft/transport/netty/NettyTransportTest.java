package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.HostPort;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.OutboundPacket;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.internal.SendQueue;
import io.balsa.raft.transport.netty.records.RandomRecords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The transport between well-behaved nodes. */
class NettyTransportTest {

  @Test
  void deliversAllTypesOfPacketsUnchanged() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      for (Packet packet : RandomRecords.each(Packet.class, 3)) {
        assertThat(a.transport.send(b.process, 77, packet)).isTrue();
        RecordingReceiver.Received received = b.inbox.next();
        assertThat(received.process()).isEqualTo(a.process);
        assertThat(received.channel()).isEqualTo(77);
        assertThat(RandomRecords.text(received.packet())).isEqualTo(RandomRecords.text(packet));
      }
    }
  }

  @Test
  void keepsOrderWithinALane() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      for (int round = 1; round <= 5000; round++) {
        Packet next = TestNode.entries(round, 3, 50);
        TestNode.until(() -> a.send(b.id(), next));
      }
      for (int round = 1; round <= 5000; round++) {
        assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(round);
      }
    }
  }

  /** CM-20: a firewall blocks one direction, or the members' list has an outdated address. */
  @Test
  void cm20_sendsOnTheConnectionsOfAPeerThatCannotBeReached() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      a.transport.setPeers(List.of(b.member()));
      b.transport.setPeers(List.of(new Member(a.id(), "127.0.0.1:" + deaf.getLocalPort())));
      TestNode.until(() -> b.inbox.latest(a.id()) != null);
      for (Packet packet : List.of(TestNode.heartbeat(1), TestNode.entries(2, 1, 1_000_000))) {
        TestNode.until(() -> a.send(b.id(), packet));
        assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(TestNode.round(packet));
        TestNode.until(() -> b.send(a.id(), packet));
        assertThat(TestNode.round(a.inbox.next().packet())).isEqualTo(TestNode.round(packet));
      }
      assertThat(b.transport.unreachablePeers()).hasSize(1);
    }
  }

  @Test
  void reconnectsToRestartedPeer() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      b.close();
      assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
      try (TestNode again = TestNode.at("n2", b.address())) {
        TestNode.connect(a, again);
        a.send(b.id(), TestNode.heartbeat(77));
        assertThat(TestNode.round(again.inbox.next().packet())).isEqualTo(77);
      }
    }
  }

  /** The requests that were forwarded on a lost connection get no response. */
  @Test
  void reportsTheLossOfAConnectionAndContinuesOnTheOthers() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      a.send(b.id(), TestNode.entries(1, 1, 500_000));
      a.transport.setPeers(List.of());
      assertThat(TestNode.round(b.inbox.next().packet())).as("queued before").isEqualTo(1);
      for (int lane = 0; lane < 2; lane++) {
        assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
        assertThat(b.inbox.nextLoss()).isEqualTo(a.id());
      }
      TestNode.until(() -> a.send(b.id(), TestNode.heartbeat(2)));
      assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(2);

      b.transport.setPeers(List.of());
      TestNode.until(() -> a.inbox.connected.isEmpty() && b.inbox.connected.isEmpty());
    }
  }

  @Test
  void keepsProcessesWithTheSameIdApart() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode original = TestNode.named("n2");
        TestNode copy = TestNode.named("n2")) {
      a.transport.setPeers(List.of(original.member(), copy.member()));
      for (TestNode other : List.of(original, copy)) {
        TestNode.until(() ->
            a.inbox.connected.contains(other.process) && other.send(a.id(), TestNode.heartbeat(1)));
        assertThat(a.inbox.next().process()).isEqualTo(other.process);
        a.transport.send(other.process, 0, TestNode.heartbeat(other.process.number()));
        assertThat(TestNode.round(other.inbox.next().packet())).isEqualTo(other.process.number());
      }
      assertThat(a.inbox.losses).isEmpty();
    }
  }

  /** Otherwise, the connections to the two addresses would replace each other for ever. */
  @Test
  void staysConnectedToTwoAddressesOfOneProcess() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        FaultyLink relay = FaultyLink.to(b)) {
      TestNode.connect(a, b);
      Member relayed = new Member(b.id(), relay.address());
      a.transport.setPeers(List.of(b.member(), relayed));
      relay.awaitConnections(2);
      for (int round = 1; round <= 1000; round++) { // the handshakes end meanwhile
        assertThat(a.send(b.id(), TestNode.heartbeat(round))).isTrue();
        assertThat(b.inbox.losses).isEmpty();
        b.inbox.next();
      }
    }
  }

  @Test
  void followsPeerToAnotherAddress() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      b.close();
      try (TestNode moved = TestNode.named("n2")) {
        TestNode.connect(a, moved);
        TestNode.until(() -> a.send(b.id(), TestNode.heartbeat(5)));
        TestNode.until(
            () -> moved.inbox.packets.stream().anyMatch(r -> TestNode.round(r.packet()) == 5));
      }
    }
  }

  @Test
  void startsOnlyOnceAndNotAfterClose() throws IOException {
    TcpTransport closed = TcpTransport.insecure("127.0.0.1:0");
    closed.close();
    try (TestNode a = TestNode.named("n1")) {
      for (TcpTransport transport : List.of(a.transport, closed)) {
        assertThatThrownBy(() -> transport.start(a.process, TestNode.GROUP, a.inbox))
            .isInstanceOf(IllegalStateException.class);
      }
    }
  }

  @Test
  void refusesConnectionsBeforeItsStart() throws IOException {
    try (TcpTransport transport = TcpTransport.insecure("127.0.0.1:0");
        RawConnection peer = RawConnection.with(HostPort.parse(transport.address()).port())) {
      assertThat(peer.send(BadInput.hello("n2", "n1")).answer().refusal())
          .isEqualTo(Refusal.STARTING);
    }
  }

  @Test
  void sendReturnsFalseForUnreachablePeers() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      NodeId stranger = new NodeId("n9");
      assertThat(a.transport.send(new ProcessId(stranger, 1), 0, TestNode.heartbeat(1))).isFalse();
      a.transport.setPeers(List.of(new Member(stranger, "127.0.0.1:1")));
      assertThat(a.transport.send(new ProcessId(stranger, 1), 0, TestNode.heartbeat(1))).isFalse();
      assertThat(a.transport.send(a.process, 0, TestNode.heartbeat(1))).isFalse();
    }
  }

  /** RP-21: the sender drops frames above the limit. */
  @Test
  void rp21_sendsFramesUpToTheLimit() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      long around = new OutboundPacket(0, TestNode.proposal(1, 0)).maxSize() + SendQueue.OVERHEAD;
      int largest = TestNode.LIMITS.bulkQueueBytes() - (int) around;

      TestNode.until(() -> a.send(b.id(), TestNode.proposal(1, largest)));
      Packet.Proposals received = (Packet.Proposals) b.inbox.next().packet();
      assertThat(received.proposals().get(0).command()).hasSize(largest);
      assertThat(a.send(b.id(), TestNode.proposal(1, largest + 1))).isFalse();
      assertThat(a.send(b.id(), TestNode.proposal(1, TestNode.LIMITS.messageBytes()))).isFalse();
    }
  }

  @Test
  void namesPortInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThatThrownBy(() -> NettyTransport.insecure("127.0.0.1:" + taken.getLocalPort()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(Integer.toString(taken.getLocalPort()));
    }
  }

  @Test
  void namesUnknownHost() {
    assertThatThrownBy(() -> NettyTransport.insecure("no-such-host.invalid:7000"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("unknown host: no-such-host.invalid");
    assertThatThrownBy(() -> NettyTransport.insecure("192.0.2.1:7000"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("192.0.2.1:7000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ":",
        "7000",
        ":7000",
        "host",
        "host:",
        "host:x",
        "host:-1",
        "host:65536",
        "host:123456",
        "::1:7000",
        " :7000",
        "a b:7000",
        "[]:7000"
      })
  void rejectsInvalidAddresses(String address) {
    assertThatThrownBy(() -> NettyTransport.insecure(address))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(address.strip() + "\"");
  }

  /** SE-07: listens where it was told to and nowhere else. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the local address 127.0.0.2")
  void se07_bindsOnlyTheGivenAddress() throws IOException {
    try (TcpTransport transport = TcpTransport.insecure("127.0.0.1:0")) {
      int port = HostPort.parse(transport.address()).port();
      try (ServerSocket elsewhere = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2"))) {
        assertThat(elsewhere.isBound()).isTrue();
      }
    }
  }

  /** Otherwise, all nodes would fail when such a member is added, and again after each start. */
  @Test
  void canConnectToTheAddressOfEachMember() {
    SplittableRandom random = new SplittableRandom(1);
    int members = 0;
    while (members < 10_000) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(1, 8), '!', '~').forEach(text::appendCodePoint);
      String address = text + ":" + random.nextInt(0, 100_000);
      try {
        members += new Member(new NodeId("n1"), address).priority() + 1;
      } catch (IllegalArgumentException e) {
        continue;
      }
      assertThatCode(() -> HostPort.parse(address)).doesNotThrowAnyException();
    }
  }

  @Test
  void survivesReceiverThatThrows() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      b.inbox.onPacket =
          packet -> {
            throw new IllegalStateException("on purpose");
          };
      for (int round = 1; round <= 2; round++) {
        a.send(b.id(), TestNode.heartbeat(round));
        assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(round);
      }
      assertThat(b.inbox.losses).isEmpty();
    }
  }
}
