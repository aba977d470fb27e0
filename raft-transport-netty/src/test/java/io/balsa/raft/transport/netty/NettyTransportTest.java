package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.records.RandomRecords;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.OutboundFrame;
import io.balsa.raft.transport.netty.internal.SendQueue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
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
        assertThat(a.link.send(b.id(), packet)).isTrue();
        RecordingReceiver.Received received = b.inbox.next();
        assertThat(received.from()).isEqualTo(a.id());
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
        TestNode.until(() -> a.link.send(b.id(), next));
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
      a.link.setPeers(List.of(b.member()));
      b.link.setPeers(List.of(new Member(a.id(), "127.0.0.1:" + deaf.getLocalPort())));
      for (Packet packet : List.of(TestNode.heartbeat(1), TestNode.entries(2, 1, 1_000_000))) {
        TestNode.until(() -> a.link.send(b.id(), packet));
        assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(TestNode.round(packet));
        TestNode.until(() -> b.link.send(a.id(), packet));
        assertThat(TestNode.round(a.inbox.next().packet())).isEqualTo(TestNode.round(packet));
      }
      assertThat(b.link.unreachablePeers()).hasSize(1);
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
        a.link.send(b.id(), TestNode.heartbeat(77));
        assertThat(TestNode.round(again.inbox.next().packet())).isEqualTo(77);
      }
    }
  }

  /** Two lanes each way: four connections are lost, which is told at most once for each. */
  @Test
  void reportsLossOfEachConnectionOnce() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        TestNode c = TestNode.named("n3")) {
      TestNode.connect(a, b, c);
      b.stop();
      for (int i = 0; i < 4; i++) {
        assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
        assertThat(c.inbox.nextLoss()).isEqualTo(b.id());
      }
      a.link.send(c.id(), TestNode.heartbeat(5));
      c.inbox.next();
      assertThat(a.inbox.losses).isEmpty();
      assertThat(c.inbox.losses).isEmpty();
    }
  }

  /** The requests that this node has forwarded to the peer get no response. */
  @Test
  void reportsRemovedPeers() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2");
        TestNode c = TestNode.named("n3")) {
      TestNode.connect(a, b, c);
      a.link.setPeers(List.of(c.member()));
      for (int i = 0; i < 4; i++) {
        assertThat(b.inbox.nextLoss()).isEqualTo(a.id());
      }
      assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
      TestNode.until(() -> a.link.send(c.id(), TestNode.heartbeat(2)));
    }
  }

  @Test
  void followsPeerToAnotherAddress() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      b.close();
      try (TestNode moved = TestNode.at(b.identity, "127.0.0.1:0", TestNode.LIMITS)) {
        TestNode.connect(a, moved);
        TestNode.until(() -> a.link.send(b.id(), TestNode.heartbeat(5)));
        TestNode.until(
            () -> moved.inbox.packets.stream().anyMatch(r -> TestNode.round(r.packet()) == 5));
      }
    }
  }

  @Test
  void sharesPortBetweenGroups() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      RecordingReceiver inboxA = new RecordingReceiver();
      RecordingReceiver inboxB = new RecordingReceiver();
      Transport.Link linkA =
          a.transport.join("other", a.identity, a.transport.address(), true, inboxA);
      Transport.Link linkB =
          b.transport.join("other", b.identity, b.transport.address(), true, inboxB);
      linkA.setPeers(List.of(b.member()));
      linkB.setPeers(List.of(a.member()));
      TestNode.until(() -> linkA.send(b.id(), TestNode.heartbeat(9)));
      assertThat(TestNode.round(inboxB.next().packet())).isEqualTo(9);
      assertThat(b.inbox.packets).isEmpty();
      linkA.close();
      assertThat(linkA.send(b.id(), TestNode.heartbeat(9))).isFalse();
      a.link.send(b.id(), TestNode.heartbeat(10));
      assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(10);
    }
  }

  @Test
  void rejectsSecondJoinOfAGroup() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      assertThatThrownBy(
              () ->
                  a.transport.join(
                      TestNode.GROUP, a.identity, a.transport.address(), true, a.inbox))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("already joined group " + TestNode.GROUP);
      a.link.close();
      a.transport.join(TestNode.GROUP, a.identity, a.transport.address(), true, a.inbox);
      assertThatThrownBy(
              () -> a.transport.join("", a.identity, a.transport.address(), true, a.inbox))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(
              () ->
                  a.transport.join(
                      "x".repeat(256), a.identity, a.transport.address(), true, a.inbox))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void rejectsJoinAfterClose() throws IOException {
    TestNode a = TestNode.named("n1");
    a.close();
    assertThatThrownBy(
            () -> a.transport.join("other", a.identity, a.transport.address(), true, a.inbox))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
    assertThat(a.link.send(new NodeId("n2"), TestNode.heartbeat(1))).isFalse();
    a.link.setPeers(List.of());
    a.link.close();
  }

  @Test
  void sendReturnsFalseForUnreachablePeers() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      NodeId stranger = new NodeId("n9");
      assertThat(a.link.send(stranger, TestNode.heartbeat(1))).isFalse();
      a.link.setPeers(List.of(new Member(stranger, "127.0.0.1:1")));
      assertThat(a.link.send(stranger, TestNode.heartbeat(1))).isFalse();
      assertThat(a.link.send(a.id(), TestNode.heartbeat(1))).isFalse();
    }
  }

  /** RP-21: the sender drops frames above the limit. */
  @Test
  void rp21_sendsFramesUpToTheLimit() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      long around = new OutboundFrame(0, TestNode.proposal(1, 0)).maxSize() + SendQueue.OVERHEAD;
      int largest = TestNode.LIMITS.bulkQueueBytes() - (int) around;
      // The queue may still hold a probe.
      TestNode.until(() -> a.link.send(b.id(), TestNode.proposal(1, largest)));
      Packet.Proposals received = (Packet.Proposals) b.inbox.next().packet();
      assertThat(received.proposals().get(0).command()).hasSize(largest);
      assertThat(a.link.send(b.id(), TestNode.proposal(1, largest + 1))).isFalse();
      assertThat(a.link.send(b.id(), TestNode.proposal(1, TestNode.LIMITS.frameBytes()))).isFalse();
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
        .hasMessageContaining("\"" + address + "\"");
  }

  /** SE-07: listens where it was told to and nowhere else. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the local address 127.0.0.2")
  void se07_bindsOnlyTheGivenAddress() throws IOException {
    try (NettyTransport transport = NettyTransport.insecure("127.0.0.1:0")) {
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
      RecordingReceiver inbox = new RecordingReceiver();
      Transport.Receiver throwing =
          new Transport.Receiver() {
            @Override
            public void received(NodeId from, Packet packet) {
              inbox.received(from, packet);
              throw new IllegalStateException("on purpose");
            }

            @Override
            public void peerIdentified(NodeId node, UUID incarnation, boolean hasLog) {}

            @Override
            public void disconnected(NodeId peer) {
              inbox.disconnected(peer);
              throw new IllegalStateException("on purpose");
            }
          };
      b.link.close();
      for (int i = 0; i < 4; i++) {
        assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
      }
      b.transport
          .join(TestNode.GROUP, b.identity, b.transport.address(), true, throwing)
          .setPeers(List.of(a.member()));
      TestNode.until(() -> a.link.send(b.id(), TestNode.heartbeat(1)));
      inbox.next();
      a.link.send(b.id(), TestNode.heartbeat(2));
      assertThat(TestNode.round(inbox.next().packet())).isEqualTo(2);
      a.stop();
      inbox.nextLoss();
      inbox.nextLoss();
    }
  }
}
