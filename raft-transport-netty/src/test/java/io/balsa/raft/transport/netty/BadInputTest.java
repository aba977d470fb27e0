package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * TR-05: malformed input closes the connection that it came on, and affects no other. After each
 * test, two nodes still have the connections they had before.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BadInputTest {
  private final List<RawConnection> toClose = new ArrayList<>();
  private TestNode n1;
  private TestNode n2;

  @BeforeAll
  void start() throws IOException {
    n1 = TestNode.named("n1");
    n2 = TestNode.named("n2");
    TestNode.connect(n1, n2);
  }

  @AfterAll
  void stop() {
    n1.close();
    n2.close();
    toClose.forEach(RawConnection::close);
  }

  @AfterEach
  void assertOthersUnaffected() {
    n1.inbox.packets.removeIf(r -> !r.from().equals(n2.id()));
    assertThat(n1.send(n2.id(), TestNode.heartbeat(1))).isTrue();
    assertThat(n1.send(n2.id(), TestNode.proposal(1, 100))).isTrue();
    assertThat(n2.send(n1.id(), TestNode.heartbeat(2))).isTrue();
    assertThat(n2.send(n1.id(), TestNode.proposal(2, 100))).isTrue();
    for (int i = 0; i < 2; i++) {
      assertThat(n1.inbox.next().from()).isEqualTo(n2.id());
      assertThat(n2.inbox.next().from()).isEqualTo(n1.id());
    }
    assertThat(n1.inbox.losses).doesNotContain(n2.id());
    assertThat(n2.inbox.losses).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.balsa.raft.transport.netty.BadInput#garbage")
  void tr05_closesConnectionAfter(String what, byte[] bytes) throws IOException {
    try (RawConnection stranger = RawConnection.with(n1)) {
      stranger.say(bytes);
      assertThat(stranger.bytesUntilTheEnd()).isZero();
    }
  }

  @Test
  void tr05_closesConnectionAfterRandomBytes() throws IOException {
    Random random = new Random(5);
    for (int i = 0; i < 100; i++) {
      byte[] bytes = new byte[1 + random.nextInt(200)];
      random.nextBytes(bytes);
      byte[] said = i % 2 == 0 ? bytes : RawConnection.greeting(RawConnection.framed(bytes));
      try (RawConnection stranger = RawConnection.with(n1)) {
        stranger.say(said);
        assertThat(stranger.bytesUntilTheEnd()).isZero();
      }
    }
  }

  @Test
  void tr05_closesHalfClosedConnection() throws IOException {
    try (RawConnection stranger = RawConnection.with(n1)) {
      stranger.closeOutput();
      assertThat(stranger.bytesUntilTheEnd()).isZero();
    }
  }

  /** TR-08: the time for the whole handshake is limited, even if bytes keep coming. */
  @Test
  void tr08_closesUnfinishedHandshakesInTime() throws IOException {
    List<RawConnection> strangers = new ArrayList<>();
    try (TestNode quick = TestNode.quick("n1")) {
      for (int length : new int[] {1, 7, 8, 11, 12, 40}) {
        RawConnection stranger = RawConnection.with(quick);
        strangers.add(stranger);
        stranger.say(
            Arrays.copyOf(
                RawConnection.greeting(RawConnection.bytes(BadInput.hello("n2", "n1"))), length));
      }
      for (RawConnection stranger : strangers) {
        assertThat(stranger.bytesUntilTheEnd()).isZero();
      }
    } finally {
      strangers.forEach(RawConnection::close);
    }
  }

  /**
   * TR-08: the limit is 6 from one address. The two nodes do not count, since their handshakes are
   * complete.
   */
  @Test
  void tr08_limitsUnfinishedHandshakes() throws IOException {
    List<RawConnection> flood = new ArrayList<>();
    try {
      for (int i = 0; i < 7; i++) {
        flood.add(RawConnection.with(n1));
      }
      assertThat(flood.get(0).bytesUntilTheEnd()).isZero();
    } finally {
      flood.forEach(RawConnection::close);
    }
    try (RawConnection next = RawConnection.with(n1)) {
      next.send(BadInput.hello("nobody", "n1"));
      assertThat(next.answer().refusal()).isEqualTo(Refusal.NONE);
    }
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        Arguments.of(Refusal.VERSION, BadInput.hello(2, Hello.PEER, Lane.BULK, "n2", "n1")),
        Arguments.of(Refusal.ROLE, BadInput.hello(1, 4, Lane.BULK, "n2", "n1")),
        Arguments.of(Refusal.ROLE, BadInput.hello(1, Hello.PEER, Lane.UNKNOWN, "n2", "n1")),
        Arguments.of(Refusal.OTHER_NODE, BadInput.hello("n2", "n3")),
        Arguments.of(Refusal.OTHER_NODE, BadInput.hello("n1", "n1")));
  }

  /** CM-18, TR-10, TR-15. */
  @ParameterizedTest
  @MethodSource("refusals")
  void cm18_refusesWithReason(Refusal refusal, Hello hello) throws IOException {
    try (RawConnection stranger = RawConnection.with(n1)) {
      Welcome answer = stranger.send(hello).answer();
      assertThat(answer.refusal()).isEqualTo(refusal);
      assertThat(answer.reason()).isNotEmpty();
      assertThat(stranger.bytesUntilTheEnd()).isZero();
    }
  }

  /** Opens a lane of a third node, whose end does not affect n1 and n2. */
  private RawConnection third(TestNode host, Lane lane) throws IOException {
    RawConnection third = RawConnection.with(host);
    toClose.add(third);
    third.send(BadInput.hello(1, Hello.PEER, lane, "third", host.id().value()));
    assertThat(third.answer().refusal()).isEqualTo(Refusal.NONE);
    return third;
  }

  private RawConnection third(TestNode host) throws IOException {
    return third(host, Lane.CONSENSUS);
  }

  /** Starts a node that needs one more connection of the third node. */
  private TestNode hostOfThirdNode() throws IOException {
    TestNode host = TestNode.named("host");
    third(host, Lane.BULK);
    return host;
  }

  static Stream<Arguments> badFrames() {
    return Stream.of(
        Arguments.of("over the limit", BadInput.length(TestNode.LIMITS.messageBytes() + 1)),
        Arguments.of("of length -1", BadInput.hex("ffffffff")),
        Arguments.of(
            "of rubbish",
            BadInput.join(
                RawConnection.framed(BadInput.ascii("rubbish")),
                PacketBytes.withLength(0, TestNode.heartbeat(2)))),
        Arguments.of("without a packet", RawConnection.framed(BadInput.hex("0801"))),
        Arguments.of(
            "of groups 100,000 deep", RawConnection.framed(BadInput.hex("0b".repeat(100_000)))),
        Arguments.of(
            "of groups deep in a message", RawConnection.framed(BadInput.hex("1202" + "0b0b"))),
        Arguments.of(
            "of two packets", RawConnection.framed(BadInput.hex("120452020801".repeat(2)))),
        Arguments.of(
            "with an unknown message in the reserved field of a packet",
            RawConnection.framed(BadInput.hex("1a06" + "0a04" + "0a02" + "7a00"))),
        Arguments.of("without a snapshot id", RawConnection.framed(BadInput.hex("1a023a00"))));
  }

  @ParameterizedTest(name = "a frame {0}")
  @MethodSource("badFrames")
  void tr05_closesPeerAfterFrame(String what, byte[] frame) throws IOException {
    try (TestNode host = hostOfThirdNode();
        RawConnection third = third(host)) {
      third.send(BadInput.join(PacketBytes.withLength(0, TestNode.heartbeat(1)), frame));
      third.bytesUntilTheEnd();
      assertThat(host.inbox.nextLoss()).isEqualTo(new NodeId("third"));
      assertThat(TestNode.round(host.inbox.next().packet())).isEqualTo(1);
      assertThat(host.inbox.packets).as("after %s", what).isEmpty();
    }
  }

  /** TR-06: the frame could be a new type of packet of a later version. */
  @Test
  void tr06_skipsFrameOfMillionUnknownFields() throws IOException {
    try (TestNode host = hostOfThirdNode();
        RawConnection third = third(host)) {
      third.send(RawConnection.framed(BadInput.hex("7801".repeat(1_000_000))));
      third.send(PacketBytes.withLength(0, TestNode.heartbeat(6)));
      assertThat(TestNode.round(host.inbox.next().packet())).isEqualTo(6);
    }
  }

  @Test
  void readsFramesAndMessagesByteByByte() throws IOException {
    try (TestNode host = hostOfThirdNode();
        RawConnection third = third(host)) {
      for (byte data : PacketBytes.withLength(0, TestNode.entries(5, 2, 20))) {
        for (byte b : third.nextFrame(new byte[] {data})) {
          third.say(b);
        }
      }
      assertThat(TestNode.round(host.inbox.next().packet())).isEqualTo(5);
    }
  }

  @Test
  void readsManyMessagesOfOneFrame() throws IOException {
    try (TestNode host = hostOfThirdNode();
        RawConnection third = third(host)) {
      byte[] all = {};
      for (int round = 1; round <= 100; round++) {
        all = BadInput.join(all, PacketBytes.withLength(0, TestNode.heartbeat(round)));
      }
      third.send(all);
      for (int round = 1; round <= 100; round++) {
        assertThat(TestNode.round(host.inbox.next().packet())).isEqualTo(round);
      }
    }
  }

  /** TR-11: another connection never continues a partial frame. */
  @Test
  void tr11_dropsOnlyThePartialFrameOfABrokenConnection() throws IOException {
    byte[] frame = PacketBytes.withLength(0, TestNode.entries(5, 1, 5));
    try (TestNode host = hostOfThirdNode()) {
      for (int length = 1; length < frame.length; length++) {
        try (RawConnection third = third(host)) {
          third.send(Arrays.copyOf(frame, length));
        }
        assertThat(host.inbox.nextLoss()).isEqualTo(new NodeId("third"));
        try (RawConnection third = third(host)) {
          third.send(frame);
          assertThat(TestNode.round(host.inbox.next().packet())).isEqualTo(5);
        }
        host.inbox.nextLoss();
      }
      assertThat(host.inbox.packets).isEmpty();
    }
  }

  /** TR-11: a peer may have lost its connection without this node noticing. */
  @Test
  void tr11_newConnectionReplacesOldOne() throws IOException {
    try (TestNode host = hostOfThirdNode();
        RawConnection older = third(host);
        RawConnection newer = third(host)) {
      assertThat(host.inbox.nextLoss()).isEqualTo(new NodeId("third"));
      older.bytesUntilTheEnd();
      newer.send(PacketBytes.withLength(0, TestNode.heartbeat(4)));
      assertThat(TestNode.round(host.inbox.next().packet())).isEqualTo(4);
      assertThat(host.inbox.losses).isEmpty();
    }
  }
}
