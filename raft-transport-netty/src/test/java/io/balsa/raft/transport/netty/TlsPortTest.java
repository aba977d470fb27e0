package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.certificates.Authority;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Input without valid TLS at a port with TLS. Meanwhile two healthy nodes exchange packets and lose
 * none.
 */
@Tag("slow")
class TlsPortTest {
  private static TestNode n1;
  private static TestNode n2;
  private static long round;

  @BeforeAll
  static void start() throws IOException {
    n1 = SecureNodes.named("n1");
    n2 = SecureNodes.named("n2");
    TestNode.connect(n1, n2);
  }

  @AfterAll
  static void stop() {
    n1.close();
    n2.close();
  }

  @AfterEach
  void assertOthersUnaffected() {
    assertThat(n1.send(n2.id(), TestNode.heartbeat(++round))).isTrue();
    assertThat(n2.send(n1.id(), TestNode.entries(round, 1, 1000))).isTrue();
    assertThat(TestNode.round(n1.inbox.next().packet())).isEqualTo(round);
    assertThat(TestNode.round(n2.inbox.next().packet())).isEqualTo(round);
    assertThat(n1.inbox.losses).isEmpty();
    assertThat(n2.inbox.losses).isEmpty();
  }

  static java.util.stream.Stream<Arguments> garbage() {
    return BadInput.garbage().filter(a -> !a.get()[0].equals("TLS hello"));
  }

  /** TR-05, TR-07, TR-09: the only reply is a TLS alert. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("garbage")
  void tr09_closesConnectionAfter(String what, byte[] bytes) throws IOException {
    try (RawConnection stranger = RawConnection.with(n1)) {
      stranger.say(bytes);
      stranger.closeOutput();
      assertThat(stranger.bytesUntilTheEnd()).as(what).isLessThan(20);
    }
  }

  @Test
  void tr09_closesPlaintextConnection() throws IOException {
    n1.inbox.connections.clear();
    try (RawConnection stranger = RawConnection.with(n1)) {
      stranger.send(BadInput.hello("n3", "n1"));
      assertThat(stranger.bytesUntilTheEnd()).isLessThan(20);
      assertThat(n1.inbox.connections).isEmpty();
    }
  }

  /** Returns the first message of a valid TLS handshake. */
  static byte[] clientHello() {
    try {
      Authority authority = SecureNodes.AUTHORITY;
      SSLEngine engine =
          SecureNodes.context(KeyDirectory.of(authority, KeyDirectory.node("n2")))
              .createSSLEngine();
      engine.setUseClientMode(true);
      engine.setEnabledProtocols(new String[] {"TLSv1.3"});
      ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), out);
      return Arrays.copyOf(out.array(), out.position());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void tr07_partialTlsHandshakeAffectsNoOtherConnection() throws IOException {
    byte[] hello = clientHello();
    for (int length = 1; length < hello.length; length++) {
      try (RawConnection stranger = RawConnection.with(n1)) {
        stranger.say(Arrays.copyOf(hello, length));
        stranger.closeOutput();
        stranger.bytesUntilTheEnd();
      }
      if (length % 20 == 0) {
        assertOthersUnaffected();
      }
    }
  }

  /** SE-09. */
  @Test
  @Timeout(86_400)
  void se09_corruptTlsHandshakeAffectsNoOtherConnection() throws IOException {
    long seconds = Long.getLong("balsa.fuzz.seconds", 0);
    long end = System.nanoTime() + seconds * 1_000_000_000L;
    byte[] hello = clientHello();
    for (long seed = 0; seed < 200 || (seconds > 0 && System.nanoTime() < end); seed++) {
      byte[] corrupted = corrupted(hello, new Random(seed));
      try (RawConnection stranger = RawConnection.with(n1)) {
        stranger.say(corrupted);
        stranger.closeOutput();
        stranger.bytesUntilTheEnd();
      }
      if (seed % 20 == 0) {
        assertOthersUnaffected();
      }
    }
  }

  private static byte[] corrupted(byte[] hello, Random random) {
    byte[] bytes = hello.clone();
    for (int i = random.nextInt(4); i >= 0; i--) {
      int place = random.nextInt(random.nextBoolean() ? 60 : bytes.length);
      bytes[place] = (byte) random.nextInt(256);
    }
    return random.nextInt(4) == 0 ? BadInput.join(bytes, bytes) : bytes;
  }

  /** TR-07: the length in the record is 16 MiB. */
  @Test
  void tr07_rejectsTlsMessageOf16MebibytesAtOnce() throws IOException {
    List<RawConnection> strangers = new ArrayList<>();
    try {
      for (int i = 0; i < 5; i++) {
        RawConnection stranger = RawConnection.with(n1);
        strangers.add(stranger);
        stranger.say(BadInput.hex("1603010004" + "01ffffff"));
      }
      for (RawConnection stranger : strangers) {
        assertThat(stranger.bytesUntilTheEnd()).isLessThan(20);
      }
    } finally {
      strangers.forEach(RawConnection::close);
    }
  }

  /** TR-05: the checks of {@link BadInputTest} also apply after a valid TLS handshake. */
  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"length 2^31-1", "no protobuf", "a packet first"})
  void tr05_closesTlsConnectionAfter(String what) throws IOException {
    byte[] bytes =
        BadInput.garbage()
            .filter(a -> a.get()[0].equals(what))
            .map(a -> (byte[]) a.get()[1])
            .findAny()
            .orElseThrow();
    try (RawConnection stranger = SecureNodes.connect(n1, KeyDirectory.node("n3"))) {
      stranger.say(bytes);
      assertThat(stranger.bytesUntilTheEnd()).isZero();
    }
  }

  /** TR-08: one time limit covers TLS and the protocol's handshake. */
  @Test
  void tr08_closesUnfinishedTlsHandshakesInTime() throws IOException {
    byte[] hello = clientHello();
    Tls keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1")).tls();
    try (TestNode host =
            TestNode.with(
                "n1",
                SecureNodes.limits(Duration.ofSeconds(5), Duration.ofHours(1)),
                Security.tls(keys, new LogLines().logger()));
        RawConnection silent = RawConnection.with(host);
        RawConnection half = RawConnection.with(host);
        RawConnection first = RawConnection.with(host);
        RawConnection secure = SecureNodes.connect(host, KeyDirectory.node("n3"))) {
      half.say(Arrays.copyOf(hello, 100));
      first.say(hello);
      secure.say(RawConnection.MAGIC);
      assertThat(silent.bytesUntilTheEnd()).isLessThan(20);
      assertThat(half.bytesUntilTheEnd()).isLessThan(20);
      assertThat(first.bytesUntilTheEnd()).isPositive();
      assertThat(secure.bytesUntilTheEnd()).isZero();
    }
  }
}
