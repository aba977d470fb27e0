package io.balsa.raft.transport.netty.codec;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * Writes and checks the headers of the frames of one connection. A header has three fields of 32
 * bits:
 *
 * <ol>
 *   <li>The <i>checksum</i> covers the frame and its position in the connection. So it also detects
 *       lost, duplicated and reordered frames.
 *   <li>The <i>tag</i> is random.
 *   <li>The <i>acknowledgement</i> repeats the tag of the latest frame of the other side. So the
 *       other side cannot acknowledge unread frames, and the frames of an earlier connection are
 *       invalid.
 * </ol>
 */
public final class FrameSequence {
  public static final int HEADER_BYTES = 12;

  /** The size of the largest frame. Each connection may hold an incomplete one. */
  public static final int MAX_BYTES = 32 << 10;

  /** The weight of unacknowledged frames at which a side stops sending data. */
  public static final int WINDOW = 4 << 20;

  /** The estimated memory of the objects around a frame, in bytes. */
  private static final int OVERHEAD = 128;

  private record Sent(int tag, int weight) {}

  private final CRC32C crc = new CRC32C();
  private final Queue<Sent> unacknowledged = new ArrayDeque<>();
  private long unacknowledgedBytes;
  private long owedBytes;
  private int sent;
  private int received;
  private boolean hasReceived;
  private int receivedTag;
  private int sentAcknowledgement;
  private int receivedAcknowledgement = ThreadLocalRandom.current().nextInt();

  /** Returns the bytes with which a frame counts towards the window. */
  public static int weight(byte[] frame) {
    return frame.length + OVERHEAD;
  }

  /** Returns the weight of the sent frames that the other side has not acknowledged. */
  public long unacknowledgedBytes() {
    return unacknowledgedBytes;
  }

  /** Returns the weight of the received frames that this side has not acknowledged. */
  public long owedBytes() {
    return owedBytes;
  }

  /**
   * Writes the header of the next frame.
   *
   * @param length the size of the frame, which begins at the start of the array
   * @param acknowledges false to keep the other side from sending more than its window
   */
  public void seal(byte[] frame, int length, boolean acknowledges) {
    if (acknowledges) {
      sentAcknowledgement = receivedTag;
      owedBytes = 0;
    }
    int tag = ThreadLocalRandom.current().nextInt();
    ByteBuffer header = ByteBuffer.wrap(frame).putInt(4, tag).putInt(8, sentAcknowledgement);
    header.putInt(0, checksum(frame, length) + sent++);
    unacknowledged.add(new Sent(tag, length + OVERHEAD));
    unacknowledgedBytes += length + OVERHEAD;
  }

  /** Checks the next frame of the other side, and processes its header. */
  public void check(byte[] frame) throws MalformedDataException {
    ByteBuffer header = ByteBuffer.wrap(frame);
    MalformedDataException.require(
        frame.length >= HEADER_BYTES
            && frame.length <= MAX_BYTES
            && header.getInt(0) == checksum(frame, frame.length) + received++,
        "wrong checksum: the network has corrupted, lost, duplicated or reordered a frame");
    int acknowledgement = header.getInt(8);
    while (hasReceived && receivedAcknowledgement != acknowledgement) {
      Sent oldest = unacknowledged.poll();
      MalformedDataException.require(oldest != null, "acknowledgement of an unknown frame");
      receivedAcknowledgement = oldest.tag;
      unacknowledgedBytes -= oldest.weight;
    }
    hasReceived = true;
    receivedTag = header.getInt(4);
    owedBytes += weight(frame);
  }

  private int checksum(byte[] frame, int length) {
    crc.reset();
    crc.update(frame, 4, length - 4);
    return (int) crc.getValue();
  }
}
