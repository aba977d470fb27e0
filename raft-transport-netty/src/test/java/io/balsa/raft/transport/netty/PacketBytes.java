package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.transport.netty.codec.MalformedDataException;
import io.balsa.raft.transport.netty.codec.OutboundPacket;
import io.balsa.raft.transport.netty.codec.PacketDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Packets to bytes and back by the production codec. */
public final class PacketBytes {
  private PacketBytes() {}

  /** The frame with its length in front. */
  static byte[] withLength(long channel, Packet packet) {
    List<OutboundPacket> frame = List.of(new OutboundPacket(channel, packet));
    ByteBuf bytes =
        OutboundPacket.encode(frame, ByteBuffer.allocate(OutboundPacket.maxSize(frame)));
    try {
      return ByteBufUtil.getBytes(bytes);
    } finally {
      bytes.release();
    }
  }

  public static byte[] of(long channel, Packet packet) {
    byte[] bytes = withLength(channel, packet);
    int length = ByteBuffer.wrap(bytes).getInt();
    if (length != bytes.length - OutboundPacket.LENGTH_BYTES) {
      throw new AssertionError("length " + length + " of " + bytes.length);
    }
    return Arrays.copyOfRange(bytes, OutboundPacket.LENGTH_BYTES, bytes.length);
  }

  public static PacketDecoder.Decoded decode(byte[] frame) throws MalformedDataException {
    return PacketDecoder.decode(Unpooled.wrappedBuffer(frame));
  }

  public static PacketDecoder.Decoded decodeDirect(byte[] frame) throws MalformedDataException {
    ByteBuffer direct = ByteBuffer.allocateDirect(frame.length);
    direct.put(frame).flip();
    return PacketDecoder.decode(Unpooled.wrappedBuffer(direct));
  }
}
