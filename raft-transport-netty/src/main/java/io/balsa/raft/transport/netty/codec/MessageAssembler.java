package io.balsa.raft.transport.netty.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Cuts the data of frames into messages. Allocates memory only for bytes that have arrived. */
public final class MessageAssembler {
  private static final byte[] EMPTY = {};

  /** Processes a message, which is valid only during the call. */
  public interface Receiver {
    void onMessage(ByteBuf message) throws MalformedDataException;
  }

  private int maxBytes = TransportLimits.HANDSHAKE_BYTES;
  private int keptBytes;

  /** The beginning of a message, of which {@code size} bytes have arrived. */
  private byte[] rest = EMPTY;

  private int size;

  /** The length of that message, or 0 if it is not known yet. */
  private int length;

  /**
   * Sets the limits for the next messages.
   *
   * @param messageBytes their maximum length
   * @param bufferBytes the largest buffer that is kept for the next message, to save garbage
   */
  public void limit(int messageBytes, int bufferBytes) {
    maxBytes = messageBytes;
    keptBytes = bufferBytes;
  }

  /** Returns the memory of the incomplete message, in bytes. */
  public int heldBytes() {
    return rest.length;
  }

  /** Adds the data of a frame, and passes on the messages that are complete. */
  public void add(byte[] frame, Receiver receiver) throws MalformedDataException {
    ByteBuffer in = append(frame);
    while (hasMessage(in)) {
      int start = in.position() + OutboundPacket.LENGTH_BYTES;
      in.position(start + length);
      receiver.onMessage(Unpooled.wrappedBuffer(in.array(), start, length));
    }
    size = in.remaining();
    if (in.position() > 0) {
      if (size > rest.length || rest.length > keptBytes) {
        rest = size == 0 ? EMPTY : new byte[size];
      }
      System.arraycopy(in.array(), in.position(), rest, 0, size);
    }
  }

  private ByteBuffer append(byte[] frame) {
    int more = frame.length - FrameSequence.HEADER_BYTES;
    if (size == 0) {
      return ByteBuffer.wrap(frame, FrameSequence.HEADER_BYTES, more);
    } else if (size + more > rest.length) {
      int enough = Math.min(4 * size, length + FrameSequence.MAX_BYTES);
      rest = Arrays.copyOf(rest, Math.max(size + more, enough));
    }
    System.arraycopy(frame, FrameSequence.HEADER_BYTES, rest, size, more);
    return ByteBuffer.wrap(rest, 0, size + more);
  }

  private boolean hasMessage(ByteBuffer in) throws MalformedDataException {
    int available = in.remaining() - OutboundPacket.LENGTH_BYTES;
    length = available < 0 ? 0 : in.getInt(in.position());
    if (length < 0 || length > maxBytes) {
      throw new MalformedDataException(
          "message must have at most " + maxBytes + " bytes: " + length);
    }
    return available >= length;
  }
}
