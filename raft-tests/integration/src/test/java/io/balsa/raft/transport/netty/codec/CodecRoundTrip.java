package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.internal.protocol.Packet;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntConsumer;

/** Encodes a packet as a frame and decodes it. */
public final class CodecRoundTrip {
  /** A connection also uses its buffer again. */
  private static final ThreadLocal<ByteBuffer> BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocate(512 << 10));

  private CodecRoundTrip() {}

  /** Encodes and decodes a packet. */
  public static Packet of(Packet packet) {
    return of(packet, size -> {});
  }

  /** Encodes and decodes a packet, and reports its size with the length field. */
  public static Packet of(Packet packet, IntConsumer size) {
    List<OutboundPacket> frames = List.of(new OutboundPacket(0, packet));
    ByteBuf frame = OutboundPacket.encode(frames, BUFFER.get());
    try {
      size.accept(frame.readableBytes());
      return PacketDecoder.decode(frame.skipBytes(OutboundPacket.LENGTH_BYTES)).packet();
    } catch (MalformedDataException e) {
      throw new AssertionError(e);
    } finally {
      frame.release();
    }
  }
}
