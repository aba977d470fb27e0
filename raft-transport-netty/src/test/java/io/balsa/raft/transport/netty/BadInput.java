package io.balsa.raft.transport.netty;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Malformed input, and the first messages of connections. */
public final class BadInput {
  private BadInput() {}

  static Stream<Arguments> garbage() {
    byte[] magic = RawConnection.MAGIC;
    return Stream.of(
        Arguments.of("HTTP", ascii("GET / HTTP/1.0\r\nHost: x\r\n\r\n")),
        Arguments.of("HTTP/2", ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")),
        Arguments.of("SSH", ascii("SSH-2.0-OpenSSH_9.6\r\n")),
        Arguments.of("TLS hello", hex("16030100c4010000c00303" + "00".repeat(190))),
        Arguments.of("SMB", hex("00000085ff534d4272000000001853c8")),
        Arguments.of("Redis", ascii("*1\r\n$4\r\nPING\r\n")),
        Arguments.of("zeros", new byte[1000]),
        Arguments.of("ones", hex("ff".repeat(1000))),
        Arguments.of("almost magic", hex("8942414c53410d0a")),
        Arguments.of("magic twice", join(magic, magic)),
        Arguments.of("length -1", join(magic, hex("ffffffff"))),
        Arguments.of("length 2^31-1", join(magic, hex("7fffffff"))),
        Arguments.of(
            "length over the limit", join(magic, length(TransportLimits.HANDSHAKE_BYTES + 1))),
        Arguments.of("length 0", join(magic, hex("00000000"))),
        Arguments.of(
            "no protobuf", RawConnection.greeting(RawConnection.framed(ascii("hello there")))),
        Arguments.of("no checksum", join(magic, RawConnection.framed(new byte[40]))),
        Arguments.of(
            "message over the limit",
            RawConnection.greeting(length(TransportLimits.HANDSHAKE_BYTES + 1))),
        Arguments.of(
            "a packet first",
            RawConnection.greeting(PacketBytes.withLength(0, TestNode.heartbeat(1)))),
        Arguments.of(
            "nested groups", RawConnection.greeting(RawConnection.framed(hex("0b".repeat(4000))))));
  }

  public static Hello hello(String from, String to) {
    return hello(1, Hello.PEER, Lane.CONSENSUS, from, to);
  }

  static Hello hello(int version, int role, Lane lane, String from, String to) {
    return new Hello(version, version, role, lane, new NodeId(to), "h:1", new NodeId(from), 1);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  static byte[] hex(String text) {
    return HexFormat.of().parseHex(text);
  }

  public static byte[] length(int length) {
    return ByteBuffer.allocate(4).putInt(length).array();
  }

  static byte[] join(byte[] first, byte[] second) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(first);
    out.writeBytes(second);
    return out.toByteArray();
  }
}
